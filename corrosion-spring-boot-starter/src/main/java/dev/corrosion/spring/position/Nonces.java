package dev.corrosion.spring.position;

import java.security.GeneralSecurityException;
import javax.crypto.Cipher;
import javax.crypto.KeyGenerator;

/**
 * Random bytes for nonces: the key stream of AES in counter mode with a random key. {@code SecureRandom} would read a file for each
 * nonce, on the event loops of the application. Thread-safe.
 */
final class Nonces {

    private static final byte[] BLOCK = new byte[16];

    private final Cipher stream;

    Nonces() {
        try {
            stream = Cipher.getInstance("AES/CTR/NoPadding");
            stream.init(Cipher.ENCRYPT_MODE, KeyGenerator.getInstance("AES").generateKey());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("each JDK has AES in counter mode", e);
        }
    }

    /** Returns 16 bytes. */
    synchronized byte[] next() {
        return stream.update(BLOCK);
    }
}
