package dev.corrosion.transport.identity;

import dev.corrosion.internal.NodeLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.Arrays;
import java.util.Optional;
import java.util.Set;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Keeps the key that was derived from the cluster secret, because deriving it takes a second of processor time at each start.
 * The file is encrypted with the secret (AES-256-GCM) and readable by its owner only. It helps nobody who does not know the
 * secret, except to guess a weak one faster than with a certificate. It may be deleted at any time.
 */
final class DerivedKeyFile {

    private static final NodeLog log = new NodeLog(DerivedKeyFile.class);

    /** Enough to slow guesses down, and few enough not to delay the start. */
    private static final int ITERATIONS = 10_000;

    private static final byte FORMAT = 1;
    private static final int SALT_BYTES = 16;
    private static final int NONCE_BYTES = 12;
    private static final int KEY_BITS = 256;
    private static final int TAG_BITS = 128;
    private static final int MAX_BYTES = 4096;

    private final Path file;

    DerivedKeyFile(Path file) {
        this.file = file;
    }

    boolean isMissing() {
        return Files.notExists(file);
    }

    /** Returns the key; empty if the file is missing, damaged or belongs to another secret. */
    Optional<KeyPair> read(String secret) {
        try {
            if (Files.size(file) > MAX_BYTES) {
                return Optional.empty();
            }
            ByteBuffer content = ByteBuffer.wrap(Files.readAllBytes(file));
            if (content.remaining() <= 1 + SALT_BYTES + NONCE_BYTES || content.get() != FORMAT) {
                return Optional.empty();
            }
            byte[] salt = new byte[SALT_BYTES];
            byte[] nonce = new byte[NONCE_BYTES];
            content.get(salt).get(nonce);
            byte[] encrypted = new byte[content.remaining()];
            content.get(encrypted);
            byte[] plain = cipher(Cipher.DECRYPT_MODE, secret, salt, nonce).doFinal(encrypted);
            KeyPair keys = decode(ByteBuffer.wrap(plain));
            Arrays.fill(plain, (byte) 0);
            return Optional.of(keys);
        } catch (NoSuchFileException | AEADBadTagException e) {
            return Optional.empty();
        } catch (IOException | GeneralSecurityException | RuntimeException e) {
            log.debug("Cannot use the key in {}: {}", file, e.toString());
            return Optional.empty();
        }
    }

    /** Replaces the file. Without it, the next start only takes longer. */
    void write(String secret, KeyPair keys) {
        SecureRandom random = new SecureRandom();
        byte[] salt = new byte[SALT_BYTES];
        byte[] nonce = new byte[NONCE_BYTES];
        random.nextBytes(salt);
        random.nextBytes(nonce);
        byte[] plain = encode(keys);
        try {
            byte[] encrypted = cipher(Cipher.ENCRYPT_MODE, secret, salt, nonce).doFinal(plain);
            byte[] content = ByteBuffer.allocate(1 + SALT_BYTES + NONCE_BYTES + encrypted.length)
                    .put(FORMAT)
                    .put(salt)
                    .put(nonce)
                    .put(encrypted)
                    .array();
            Path partial = Files.createTempFile(file.getParent(), file.getFileName() + "-", null, ownerOnly());
            try {
                Files.write(partial, content);
                Files.move(partial, file, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.ATOMIC_MOVE);
            } finally {
                Files.deleteIfExists(partial);
            }
        } catch (IOException | GeneralSecurityException | RuntimeException e) {
            log.debug("Cannot keep the key in {}: {}", file, e.toString());
        } finally {
            Arrays.fill(plain, (byte) 0);
        }
    }

    private FileAttribute<?>[] ownerOnly() {
        return file.getFileSystem().supportedFileAttributeViews().contains("posix")
                ? new FileAttribute<?>[] {
                    PosixFilePermissions.asFileAttribute(
                            Set.of(PosixFilePermission.OWNER_READ, PosixFilePermission.OWNER_WRITE))
                }
                : new FileAttribute<?>[0];
    }

    private static Cipher cipher(int mode, String secret, byte[] salt, byte[] nonce) throws GeneralSecurityException {
        byte[] key = SecretKeys.stretch(secret, salt, ITERATIONS, KEY_BITS);
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(mode, new SecretKeySpec(key, "AES"), new GCMParameterSpec(TAG_BITS, nonce));
        cipher.updateAAD("corrosion/1 derived key".getBytes(StandardCharsets.US_ASCII));
        return cipher;
    }

    private static byte[] encode(KeyPair keys) {
        byte[] publicKey = keys.getPublic().getEncoded();
        byte[] privateKey = keys.getPrivate().getEncoded();
        return ByteBuffer.allocate(Short.BYTES + publicKey.length + privateKey.length)
                .putShort((short) publicKey.length)
                .put(publicKey)
                .put(privateKey)
                .array();
    }

    private static KeyPair decode(ByteBuffer plain) throws GeneralSecurityException {
        byte[] publicKey = new byte[plain.getShort()];
        plain.get(publicKey);
        byte[] privateKey = new byte[plain.remaining()];
        plain.get(privateKey);
        KeyFactory keys = KeyFactory.getInstance("EC");
        return new KeyPair(
                keys.generatePublic(new X509EncodedKeySpec(publicKey)),
                keys.generatePrivate(new PKCS8EncodedKeySpec(privateKey)));
    }
}
