package dev.corrosion.postgres.protocol;

import dev.corrosion.internal.Sha256;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import javax.crypto.Mac;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/** What a server needs to check a password with SCRAM-SHA-256 (RFC 5802), without the password itself. */
@SuppressWarnings("ArrayRecordComponent") // never compared
record ScramKeys(byte[] storedKey, byte[] serverKey) {

    private static final String HMAC = "HmacSHA256";
    private static final int KEY_BITS = 256;

    /** @param password printable ASCII characters, so that it needs no normalization */
    static ScramKeys of(String password, byte[] salt, int iterations) {
        PBEKeySpec spec = new PBEKeySpec(password.toCharArray(), salt, iterations, KEY_BITS);
        try {
            byte[] salted = SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
                    .generateSecret(spec)
                    .getEncoded();
            return new ScramKeys(Sha256.newDigest().digest(hmac(salted, "Client Key")), hmac(salted, "Server Key"));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("PBKDF2WithHmacSHA256 is not available", e);
        } finally {
            spec.clearPassword();
        }
    }

    /** Whether the client knows the password. */
    boolean accepts(byte[] proof, String exchange) {
        byte[] signature = hmac(storedKey, exchange);
        if (proof.length != signature.length) {
            return false;
        }
        byte[] clientKey = new byte[proof.length];
        for (int i = 0; i < proof.length; i++) {
            clientKey[i] = (byte) (proof[i] ^ signature[i]);
        }
        return MessageDigest.isEqual(Sha256.newDigest().digest(clientKey), storedKey);
    }

    /** Proves to the client that the server knows the password, too. */
    byte[] signature(String exchange) {
        return hmac(serverKey, exchange);
    }

    static byte[] hmac(byte[] key, String text) {
        try {
            Mac mac = Mac.getInstance(HMAC);
            mac.init(new SecretKeySpec(key, HMAC));
            return mac.doFinal(text.getBytes(StandardCharsets.UTF_8));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(HMAC + " is not available", e);
        }
    }
}
