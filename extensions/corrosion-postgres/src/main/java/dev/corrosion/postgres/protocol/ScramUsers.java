package dev.corrosion.postgres.protocol;

import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Users with their passwords. Of an unknown user, the salt and the keys are made up, so that a client cannot tell it from a wrong
 * password. Several users may have the same name. Immutable and thread-safe.
 *
 * @param <T> what is known about a user
 */
public final class ScramUsers<T> {

    /** As many as PostgreSQL has. Tokens are random, so more would not protect them better. */
    static final int ITERATIONS = 4096;

    private static final int SALT_BYTES = 16;
    private static final int SECRET_BYTES = 32;

    /** User with the keys of its password. */
    record Entry<T>(T user, ScramKeys keys) {}

    private final byte[] secret = new byte[SECRET_BYTES];
    private final Map<String, List<Entry<T>>> users = new HashMap<>();

    public ScramUsers(List<T> users, Function<T, String> name, Function<T, String> password) {
        new SecureRandom().nextBytes(secret);
        for (T user : users) {
            String key = name.apply(user);
            this.users
                    .computeIfAbsent(key, unused -> new ArrayList<>())
                    .add(new Entry<>(user, ScramKeys.of(password.apply(user), salt(key), ITERATIONS)));
        }
    }

    /** Returns the salt of a user, which is always the same, whether the user exists or not. */
    byte[] salt(String name) {
        return Arrays.copyOf(ScramKeys.hmac(secret, "salt of " + name), SALT_BYTES);
    }

    List<Entry<T>> of(String name) {
        return users.getOrDefault(name, List.of());
    }

    /** Returns keys that no password has, which cost an unknown user the same time. */
    ScramKeys unknown() {
        return new ScramKeys(secret, secret);
    }
}
