package dev.corrosion;

import dev.corrosion.der.Der;
import dev.corrosion.der.DerElement;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads PEM files (RFC 7468). */
final class Pem {

    /** Larger than any key or chain; a wrong path may lead to a larger file. */
    private static final long MAX_BYTES = 1 << 20;

    private static final Pattern BLOCK =
            Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----(.*?)-----END \\1-----", Pattern.DOTALL);

    private static final Pattern BEGIN = Pattern.compile("-----BEGIN [A-Z0-9 ]+-----");

    private static final byte[] VERSION = Der.integer(BigInteger.ZERO);
    private static final byte[] ELLIPTIC = Der.oid("1.2.840.10045.2.1");
    private static final byte[] RSA = Der.oid("1.2.840.113549.1.1.1");
    private static final int CURVE_FIELD = 0xA0;

    private record Block(String label, String text) {

        byte[] bytes() {
            return Base64.getMimeDecoder().decode(text);
        }
    }

    private Pem() {}

    static List<X509Certificate> certificates(Path file) {
        List<X509Certificate> found = new ArrayList<>();
        try {
            CertificateFactory factory = CertificateFactory.getInstance("X.509");
            for (Block block : blocks(file)) {
                if (block.label().equals("CERTIFICATE")) {
                    found.add((X509Certificate) factory.generateCertificate(new ByteArrayInputStream(block.bytes())));
                }
            }
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw unreadable(file, e);
        }
        if (found.isEmpty()) {
            throw new CorrosionException(
                    "there is no certificate in " + file + ": it must be a PEM file with -----BEGIN CERTIFICATE-----");
        }
        return found;
    }

    static PrivateKey privateKey(Path file) {
        for (Block block : blocks(file)) {
            if (block.label().startsWith("ENCRYPTED") || block.text().contains("ENCRYPTED")) {
                throw new CorrosionException("the private key in " + file
                        + " is encrypted: write it without a passphrase (`openssl pkey -in KEY -out PLAIN`) and let only"
                        + " the node's user read it");
            }
            if (block.label().endsWith("PRIVATE KEY")) {
                try {
                    return key(block);
                } catch (GeneralSecurityException | IllegalArgumentException e) {
                    throw unreadable(file, e);
                }
            }
        }
        throw new CorrosionException(
                "there is no private key in " + file + ": it must be a PEM file with -----BEGIN PRIVATE KEY-----");
    }

    /** Converts the older formats of OpenSSL to PKCS #8 (RFC 5958), the only one that Java reads. */
    private static PrivateKey key(Block block) throws GeneralSecurityException {
        byte[] key = block.bytes();
        byte[] encoded =
                switch (block.label()) {
                    case "EC PRIVATE KEY" -> Der.sequence(VERSION, Der.sequence(ELLIPTIC, curve(key)), Der.octets(key));
                    case "RSA PRIVATE KEY" -> Der.sequence(VERSION, Der.sequence(RSA, Der.none()), Der.octets(key));
                    default -> key;
                };
        List<DerElement> algorithm = DerElement.sequence(field(DerElement.sequence(encoded), 1));
        boolean elliptic = Arrays.equals(field(algorithm, 0), ELLIPTIC);
        return KeyFactory.getInstance(elliptic ? "EC" : "RSA").generatePrivate(new PKCS8EncodedKeySpec(encoded));
    }

    private static byte[] field(List<DerElement> elements, int index) {
        if (index >= elements.size()) {
            throw new IllegalArgumentException("the key is not complete");
        }
        return elements.get(index).encoded();
    }

    /** Returns the curve of a key in the format of RFC 5915, which has it in the field 0. */
    private static byte[] curve(byte[] key) {
        return DerElement.sequence(key).stream()
                .filter(element -> element.tag() == CURVE_FIELD)
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("the key does not name its curve"))
                .content();
    }

    private static List<Block> blocks(Path file) {
        try {
            if (Files.size(file) > MAX_BYTES) {
                throw new CorrosionException(file + " has more than " + MAX_BYTES + " bytes: is it a PEM file?");
            }
            // One character per byte, because the text around the PEM blocks may have any encoding. UTF-16 adds only
            // zeros.
            String text = TextFile.withLineEnds(
                    Files.readString(file, StandardCharsets.ISO_8859_1).replace("\0", ""));
            Matcher matcher = BLOCK.matcher(text);
            List<Block> blocks = new ArrayList<>();
            while (matcher.find()) {
                blocks.add(new Block(matcher.group(1), matcher.group(2)));
            }
            if (BEGIN.matcher(text).results().count() != blocks.size()) {
                throw new CorrosionException(
                        file + " is not complete: after a line with -----BEGIN, that with -----END is"
                                + " missing. Copy the whole file again");
            }
            return blocks;
        } catch (IOException e) {
            throw unreadable(file, e);
        }
    }

    private static CorrosionException unreadable(Path file, Exception cause) {
        String why =
                cause instanceof NoSuchFileException ? "the file does not exist" : String.valueOf(cause.getMessage());
        return new CorrosionException(file + " cannot be read: " + why, cause);
    }
}
