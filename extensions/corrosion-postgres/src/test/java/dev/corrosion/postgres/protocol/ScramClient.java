package dev.corrosion.postgres.protocol;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

/** What a client calculates with SCRAM-SHA-256. */
final class ScramClient {

    private ScramClient() {}

    static byte[] proof(String password, byte[] salt, String exchange) {
        try {
            byte[] salted = SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
                    .generateSecret(new PBEKeySpec(password.toCharArray(), salt, 4096, 256))
                    .getEncoded();
            byte[] clientKey = ScramKeys.hmac(salted, "Client Key");
            byte[] storedKey = MessageDigest.getInstance("SHA-256").digest(clientKey);
            byte[] signature = ScramKeys.hmac(storedKey, exchange);
            for (int i = 0; i < clientKey.length; i++) {
                clientKey[i] ^= signature[i];
            }
            return clientKey;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }
}
