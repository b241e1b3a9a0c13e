package dev.corrosion.transport.identity;

import dev.corrosion.der.Der;
import dev.corrosion.der.DerElement;
import java.io.ByteArrayInputStream;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import javax.security.auth.x500.X500Principal;

/** Creates X.509 certificates (RFC 5280), signed with ECDSA and SHA-256. */
public final class Certificates {

    private static final Instant AUTHORITY_NOT_BEFORE = Instant.parse("2020-01-01T00:00:00Z");

    /** "No well-defined expiration date", RFC 5280 section 4.1.2.5. */
    private static final Instant AUTHORITY_NOT_AFTER = Instant.parse("9999-12-31T23:59:59Z");

    /** X.509 version 3, which is encoded as 2. */
    private static final BigInteger VERSION_3 = BigInteger.TWO;

    private static final byte[] ECDSA_WITH_SHA256 = Der.sequence(Der.oid("1.2.840.10045.4.3.2"));

    private static final String COMMON_NAME = "2.5.4.3";
    private static final String SUBJECT_KEY = "2.5.29.14";
    private static final String AUTHORITY_KEY = "2.5.29.35";
    private static final String KEY_USAGE = "2.5.29.15";
    private static final String ALTERNATIVE_NAME = "2.5.29.17";
    private static final String BASIC_CONSTRAINTS = "2.5.29.19";
    private static final String EXTENDED_KEY_USAGE = "2.5.29.37";
    private static final String SERVER_AUTH = "1.3.6.1.5.5.7.3.1";
    private static final String CLIENT_AUTH = "1.3.6.1.5.5.7.3.2";

    /** Bit numbers of the key usage. */
    private static final int DIGITAL_SIGNATURE = 0;

    private static final int CERTIFICATE_SIGN = 5;
    private static final int REVOCATION_LIST_SIGN = 6;

    /** Context-specific tags from RFC 5280. */
    private static final int VERSION_FIELD = 0;

    private static final int EXTENSIONS_FIELD = 3;
    private static final int URI_NAME = 6;

    private static final int SERIAL_BITS = 126;

    private Certificates() {}

    /** Returns a random EC P-256 key. */
    public static KeyPair newKey() throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec(SecretKeys.CURVE), new SecureRandom());
        return generator.generateKeyPair();
    }

    public static BigInteger newSerial() {
        return new BigInteger(SERIAL_BITS, new SecureRandom()).add(BigInteger.ONE);
    }

    /**
     * Contents of a certificate.
     *
     * @param uri alternative name; empty for none
     */
    public record Leaf(
            X500Principal subject,
            String uri,
            PublicKey publicKey,
            BigInteger serial,
            Instant notBefore,
            Instant notAfter) {}

    /** Creates a self-signed certificate of an authority, which may only issue certificates of nodes. */
    static X509Certificate authority(X500Principal subject, KeyPair key) throws GeneralSecurityException {
        Leaf self = new Leaf(subject, "", key.getPublic(), BigInteger.ONE, AUTHORITY_NOT_BEFORE, AUTHORITY_NOT_AFTER);
        return signed(
                self,
                subject,
                key.getPrivate(),
                critical(BASIC_CONSTRAINTS, Der.sequence(Der.yes(), Der.integer(BigInteger.ZERO))),
                critical(KEY_USAGE, Der.namedBits(CERTIFICATE_SIGN)));
    }

    static X509Certificate leaf(Leaf leaf, X500Principal issuer, PrivateKey issuerKey) throws GeneralSecurityException {
        return signed(
                leaf,
                issuer,
                issuerKey,
                critical(BASIC_CONSTRAINTS, Der.sequence()),
                critical(KEY_USAGE, Der.namedBits(DIGITAL_SIGNATURE)),
                extension(EXTENDED_KEY_USAGE, Der.sequence(Der.oid(CLIENT_AUTH), Der.oid(SERVER_AUTH))),
                extension(ALTERNATIVE_NAME, Der.sequence(Der.implicitText(URI_NAME, leaf.uri()))));
    }

    /** Returns the distinguished name with only a common name, which may contain any character. */
    public static X500Principal named(String commonName) {
        return new X500Principal(Der.sequence(Der.set(Der.sequence(Der.oid(COMMON_NAME), Der.text(commonName)))));
    }

    /** Creates the self-signed certificate of an authority for people, which may also sign revocation lists. */
    public static X509Certificate authority(Leaf self, PrivateKey key) throws GeneralSecurityException {
        return signed(
                self,
                self.subject(),
                key,
                extension(SUBJECT_KEY, Der.octets(identifier(self.publicKey()))),
                critical(BASIC_CONSTRAINTS, Der.sequence(Der.yes(), Der.integer(BigInteger.ZERO))),
                critical(KEY_USAGE, Der.namedBits(CERTIFICATE_SIGN, REVOCATION_LIST_SIGN)));
    }

    /** Creates the certificate of a node with any number of URIs as alternative names. */
    public static X509Certificate leaf(Leaf leaf, List<String> uris, X509Certificate issuer, PrivateKey issuerKey)
            throws GeneralSecurityException {
        List<byte[]> extensions = new ArrayList<>(List.of(
                extension(SUBJECT_KEY, Der.octets(identifier(leaf.publicKey()))),
                critical(BASIC_CONSTRAINTS, Der.sequence()),
                critical(KEY_USAGE, Der.namedBits(DIGITAL_SIGNATURE)),
                extension(EXTENDED_KEY_USAGE, Der.sequence(Der.oid(CLIENT_AUTH), Der.oid(SERVER_AUTH))),
                extension(AUTHORITY_KEY, Der.sequence(Der.implicit(0, identifier(issuer.getPublicKey()))))));
        if (!uris.isEmpty()) {
            byte[][] names =
                    uris.stream().map(uri -> Der.implicitText(URI_NAME, uri)).toArray(byte[][]::new);
            extensions.add(extension(ALTERNATIVE_NAME, Der.sequence(names)));
        }
        return signed(leaf, issuer.getSubjectX500Principal(), issuerKey, extensions.toArray(byte[][]::new));
    }

    /** Returns the key identifier, by the first method of RFC 5280 section 4.2.1.2. */
    private static byte[] identifier(PublicKey key) throws GeneralSecurityException {
        byte[] bits = DerElement.sequence(key.getEncoded()).get(1).content();
        // The first byte is the number of unused bits.
        return MessageDigest.getInstance("SHA-1").digest(Arrays.copyOfRange(bits, 1, bits.length));
    }

    private static X509Certificate signed(Leaf leaf, X500Principal issuer, PrivateKey issuerKey, byte[]... extensions)
            throws GeneralSecurityException {
        byte[] content = Der.sequence(
                Der.explicit(VERSION_FIELD, Der.integer(VERSION_3)),
                Der.integer(leaf.serial()),
                ECDSA_WITH_SHA256,
                issuer.getEncoded(),
                Der.sequence(Der.time(leaf.notBefore()), Der.time(leaf.notAfter())),
                leaf.subject().getEncoded(),
                leaf.publicKey().getEncoded(),
                Der.explicit(EXTENSIONS_FIELD, Der.sequence(extensions)));
        byte[] certificate = Der.sequence(content, ECDSA_WITH_SHA256, Der.bits(sign(content, issuerKey)));
        return (X509Certificate)
                CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(certificate));
    }

    private static byte[] critical(String oid, byte[] value) {
        return Der.sequence(Der.oid(oid), Der.yes(), Der.octets(value));
    }

    private static byte[] extension(String oid, byte[] value) {
        return Der.sequence(Der.oid(oid), Der.octets(value));
    }

    private static byte[] sign(byte[] content, PrivateKey key) throws GeneralSecurityException {
        Signature signature = Signature.getInstance("SHA256withECDSA");
        signature.initSign(key);
        signature.update(content);
        return signature.sign();
    }
}
