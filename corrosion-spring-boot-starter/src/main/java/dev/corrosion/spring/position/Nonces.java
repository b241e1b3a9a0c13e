package dev.corrosion.spring.position;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import javax.crypto.Cipher;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Unpredictable bytes for nonces: the times of their use, encrypted as one chain with a random key. {@code SecureRandom} would read a
 * file for each nonce, on the event loops of the application. The times keep the restored copies of a checkpoint apart. Thread-safe.
 */
final class Nonces {

    static final int BYTES = 16;

    private final Cipher chain;

    static Nonces random() {
        byte[] key = new byte[BYTES];
        new SecureRandom().nextBytes(key);
        return new Nonces(key);
    }

    Nonces(byte[] key) {
        try {
            chain = Cipher.getInstance("AES/CBC/NoPadding");
            chain.init(Cipher.ENCRYPT_MODE, new SecretKeySpec(key, "AES"), new IvParameterSpec(new byte[BYTES]));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("each JDK has AES-CBC", e);
        }
    }

    synchronized byte[] next(long nanos) {
        return chain.update(ByteBuffer.allocate(BYTES).putLong(nanos).array());
    }
}
