package dev.corrosion.http;

import dev.corrosion.CorrosionException;
import dev.corrosion.Statement;
import dev.corrosion.internal.Sha256;
import dev.corrosion.sql.ParameterNumbers;
import dev.corrosion.sql.SqlToken;
import dev.corrosion.sql.SqlTokenizer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Computes the header {@code corro-query-hash}: 16 hexadecimal digits that are equal on all nodes, and remain so, for queries that
 * differ only in whitespace, comments and upper or lower case and have the same parameters. Fly.io's Corrosion computes another
 * hash.
 */
final class QueryHash {

    private static final int BYTES = 8;

    private QueryHash() {}

    /** @param query a valid query; its parameters may be positional, numbered or named */
    static String of(Statement query) {
        try {
            MessageDigest digest = Sha256.newDigest();
            List<SqlToken> tokens = SqlTokenizer.tokenize(query.sql());
            ParameterNumbers numbers = ParameterNumbers.ofStatement(tokens);
            int previous = 0;
            for (int i = 0; i < tokens.size(); i++) {
                SqlToken token = tokens.get(i);
                if (numbers.at(i) > 0) {
                    // Hashes must stay, and in them a "?" follows the previous parameter, even if that is not the
                    // highest.
                    previous = token.is("?") ? previous + 1 : numbers.at(i);
                    add(digest, "?" + previous);
                } else if (token.kind() != SqlToken.Kind.SEMICOLON) {
                    boolean word = token.kind() == SqlToken.Kind.WORD;
                    add(digest, word ? token.text().toLowerCase(Locale.ROOT) : token.text());
                }
            }
            query.parameters().forEach(value -> add(digest, text(value)));
            numbers.names().forEach(name -> add(digest, text(query.named().get(ParameterNumbers.name(name)))));
            return HexFormat.of().formatHex(digest.digest(), 0, BYTES);
        } catch (CorrosionException e) {
            throw new ApiException(ApiException.BAD_REQUEST, String.valueOf(e.getMessage()), e);
        }
    }

    private static String text(@Nullable Object value) {
        if (value == null) {
            return "null";
        }
        String text = value instanceof byte[] bytes ? Arrays.toString(bytes) : value.toString();
        return value.getClass().getSimpleName() + ":" + text;
    }

    private static void add(MessageDigest digest, String part) {
        digest.update(part.getBytes(StandardCharsets.UTF_8));
        digest.update((byte) 0);
    }
}
