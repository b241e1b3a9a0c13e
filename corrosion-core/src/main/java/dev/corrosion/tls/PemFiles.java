package dev.corrosion.tls;

import dev.corrosion.CertificateSource;
import dev.corrosion.CorrosionException;
import dev.corrosion.internal.FileMode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.PrivateKey;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.Set;

/**
 * Reads and writes the PEM files (RFC 7468) of a directory. Never overwrites a file; private keys are only readable by
 * their owner.
 */
final class PemFiles {

    static final String AUTHORITY = "ca.crt";
    static final String AUTHORITY_KEY = "ca.key";
    static final String NODE = "node.crt";
    static final String NODE_KEY = "node.key";

    private static final int LINE = 64;

    private PemFiles() {}

    /**
     * Checks that none of these files exists.
     *
     * @throws UsageException if one exists
     */
    static void requireNone(Path directory, String... names) {
        for (String name : names) {
            if (Files.exists(directory.resolve(name))) {
                throw new UsageException(directory.resolve(name)
                        + " already exists and is not overwritten: choose another directory or move the file");
            }
        }
    }

    static void write(Path directory, String name, X509Certificate certificate) {
        try {
            create(directory, name, "CERTIFICATE", certificate.getEncoded(), "rw-r--r--");
        } catch (CertificateEncodingException e) {
            throw new UsageException("cannot write a certificate: " + e.getMessage(), e);
        }
    }

    static void write(Path directory, String name, PrivateKey key) {
        create(directory, name, "PRIVATE KEY", key.getEncoded(), "rw-------");
    }

    private static void create(Path directory, String name, String type, byte[] content, String permissions) {
        Path file = directory.resolve(name);
        String text = "-----BEGIN " + type + "-----\n"
                + Base64.getMimeEncoder(LINE, new byte[] {'\n'}).encodeToString(content) + "\n-----END " + type
                + "-----\n";
        try {
            Files.createDirectories(directory);
            // Creates the file with its permissions, so that the key is never readable by others.
            FileAttribute<?>[] attributes =
                    FileMode.attributes(directory, PosixFilePermissions.fromString(permissions));
            try (var channel = Files.newByteChannel(
                    file, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE), attributes)) {
                channel.write(StandardCharsets.US_ASCII.encode(text));
            }
        } catch (IOException e) {
            throw new UsageException("cannot write " + file + ": " + e, e);
        }
    }

    static Authority authority(Path directory) {
        try {
            var read = CertificateSource.files(
                            directory.resolve(AUTHORITY),
                            directory.resolve(AUTHORITY_KEY),
                            directory.resolve(AUTHORITY))
                    .load();
            return new Authority(read.chain().get(0), read.privateKey());
        } catch (CorrosionException e) {
            throw new UsageException(
                    e.getMessage() + ". Set --ca to a directory that was created by the command ca", e);
        }
    }
}
