package dev.corrosion.internal.access;

import dev.corrosion.Secrets;
import dev.corrosion.sql.SqlNames;
import java.util.Set;
import java.util.stream.Collectors;

/** Entry of {@code corrosion.http.tokens}: a secret, and the permissions of the {@link Caller} who knows it. */
public record AccessToken(String name, String secret, Set<Scope> scopes, Set<String> tables) {

    /** Minimum length of a secret in characters. */
    public static final int MIN_SECRET = 16;

    public AccessToken {
        if (name.isBlank()) {
            throw new IllegalArgumentException("the name of a token must not be blank");
        }
        secret = Secrets.require(secret, "corrosion.http.tokens");
        if (secret.length() < MIN_SECRET || secret.chars().anyMatch(c -> c <= ' ' || c > '~')) {
            throw new IllegalArgumentException("the secret of token " + name + " must have at least " + MIN_SECRET
                    + " printable ASCII characters without spaces: generate one with `openssl rand -base64 32`");
        }
        if (scopes.isEmpty()) {
            throw new IllegalArgumentException(
                    "token " + name + " has no scopes: set application, or read, write or both");
        }
        scopes = Set.copyOf(scopes);
        tables = tables.stream().map(SqlNames::lower).collect(Collectors.toUnmodifiableSet());
    }

    public Caller caller() {
        return new Caller(name, scopes, tables);
    }

    /** Omits the secret. */
    @Override
    public String toString() {
        return "AccessToken[name=" + name + ", scopes=" + scopes + ", tables=" + tables + "]";
    }
}
