package dev.corrosion.http;

import dev.corrosion.internal.access.Caller;
import dev.corrosion.internal.access.Token;
import java.util.Set;

/**
 * Secret that authenticates clients of the HTTP API, with the operations and tables it grants access to.
 *
 * @param name name of the token in error messages; the secret never appears there
 * @param secret sent as {@code Authorization: Bearer <secret>}; at least {@link #MIN_SECRET} printable ASCII characters without
 *     spaces
 * @param scopes permitted operations; at least one
 * @param tables tables to which the token is restricted, compared case-insensitively; empty for all tables
 */
public record AccessToken(String name, String secret, Set<Scope> scopes, Set<String> tables) {

    /** Minimum length of a secret in characters. 16 characters of base64 have 96 bits. */
    public static final int MIN_SECRET = Token.MIN_SECRET;

    /** Permitted operations. */
    public enum Scope {
        /** Queries, subscriptions, updates, table statistics and health. */
        READ,
        /** Transactions. */
        WRITE,
        /**
         * Everything of {@link #READ}, and transactions that change neither the table {@code config} nor {@code traffic_rules}. It
         * does not permit operations of the node, such as reloading the schema.
         */
        APPLICATION
    }

    public AccessToken {
        tables = new Token(name, secret, internal(scopes), tables).tables();
        scopes = Set.copyOf(scopes);
    }

    Caller caller() {
        return new Caller(name, internal(scopes), tables);
    }

    static Set<dev.corrosion.internal.access.Scope> internal(Set<Scope> scopes) {
        return dev.corrosion.internal.access.Scope.convert(scopes, dev.corrosion.internal.access.Scope.class);
    }

    /** Omits the secret. */
    @Override
    public String toString() {
        return "AccessToken[name=" + name + ", scopes=" + scopes + ", tables=" + tables + "]";
    }
}
