package dev.corrosion.transport.identity;

import dev.corrosion.CorrosionException;
import dev.corrosion.Secrets;
import dev.corrosion.internal.BoundedMap;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.spec.ECParameterSpec;
import java.util.Arrays;
import java.util.Map;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * Derives the authority's key from a secret.
 *
 * <p>PBKDF2 with HMAC-SHA-512 (RFC 8018) returns 384 bits, which are reduced to a P-256 scalar by the method of FIPS
 * 186-5 A.2.1 (extra random bits). The derivation is slow because nodes send their certificate to every client, and
 * with a certificate secrets can be tried offline. The salt is fixed, since all nodes must derive the same key and have
 * only the secret in common. Nobody can guess a {@linkplain Secrets#isRandomKey random key}, so one iteration is enough for it.
 */
final class SecretKeys {

    static final String CURVE = "secp256r1";

    /** OWASP recommends at least 210 000 iterations for PBKDF2-HMAC-SHA512. */
    static final int ITERATIONS = 310_000;

    private static final int DERIVED_BITS = 384;
    private static final String SALT = "corrosion/1 cluster authority";

    private static final String RANDOM_KEY_SALT = "corrosion/1 cluster authority of a random key";

    private static final int MAX_RECENT = 4;

    /** Results of the last derivations by secret, since several nodes in one process usually share their secret. */
    private static final Map<String, KeyPair> RECENT = BoundedMap.fifo(MAX_RECENT);

    private SecretKeys() {}

    /** @param file keeps the key for the next start; null to derive it each time */
    static KeyPair fromSecret(String secret, @Nullable DerivedKeyFile file) {
        return recent(secret, Secrets.isRandomKey(secret) ? null : file);
    }

    private static KeyPair recent(String secret, @Nullable DerivedKeyFile file) {
        synchronized (RECENT) {
            KeyPair known = RECENT.remove(secret);
            KeyPair keys = known == null ? readOrDerive(secret, file) : known;
            // The first start of an application derives the key before there is a data directory.
            if (known != null && file != null && file.isMissing()) {
                file.write(secret, keys);
            }
            RECENT.put(secret, keys);
            return keys;
        }
    }

    private static KeyPair readOrDerive(String secret, @Nullable DerivedKeyFile file) {
        if (Secrets.isRandomKey(secret)) {
            return fromRandomKey(secret);
        }
        if (file == null) {
            return derive(secret, SALT, ITERATIONS);
        }
        return file.read(secret).orElseGet(() -> {
            KeyPair derived = derive(secret, SALT, ITERATIONS);
            file.write(secret, derived);
            return derived;
        });
    }

    static KeyPair fromRandomKey(String key) {
        return derive(key, RANDOM_KEY_SALT, 1);
    }

    private static KeyPair derive(String secret, String salt, int iterations) {
        byte[] bits = stretch(secret, salt.getBytes(StandardCharsets.US_ASCII), iterations, DERIVED_BITS);
        try {
            ECParameterSpec curve = EcKeys.curve(CURVE);
            BigInteger range = curve.getOrder().subtract(BigInteger.ONE);
            return EcKeys.pair(new BigInteger(1, bits).mod(range).add(BigInteger.ONE), curve);
        } catch (GeneralSecurityException e) {
            throw new CorrosionException(
                    "this Java runtime cannot create the key of the cluster (EC, " + CURVE + "): " + e.getMessage(), e);
        } finally {
            Arrays.fill(bits, (byte) 0);
        }
    }

    static byte[] stretch(String secret, byte[] salt, int iterations, int bits) {
        PBEKeySpec spec = new PBEKeySpec(secret.toCharArray(), salt, iterations, bits);
        try {
            return SecretKeyFactory.getInstance("PBKDF2WithHmacSHA512")
                    .generateSecret(spec)
                    .getEncoded();
        } catch (GeneralSecurityException e) {
            throw new CorrosionException(
                    "this Java runtime cannot derive keys from the cluster secret (PBKDF2WithHmacSHA512): "
                            + e.getMessage(),
                    e);
        } finally {
            spec.clearPassword();
        }
    }
}
