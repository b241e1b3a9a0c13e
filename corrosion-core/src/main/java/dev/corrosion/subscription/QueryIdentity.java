package dev.corrosion.subscription;

import dev.corrosion.query.Evaluation;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.SqlToken;
import dev.corrosion.sql.SqlToken.Kind;
import dev.corrosion.sql.SqlTokenizer;
import dev.corrosion.subscription.journal.PackedValues;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Identity of a query: equal if the tokens are equal, regardless of whitespace, comments and, outside of quotes, upper
 * and lower case, and if the parameter values and the column names, which may contain original text, are equal.
 *
 * @param packed tokens, values and names
 * @param durable whether the query is durable; durable and other queries are never shared
 */
record QueryIdentity(ByteBuffer packed, boolean durable) {

    static QueryIdentity of(Evaluation evaluation, boolean durable) {
        String text = SqlTokenizer.tokenize(evaluation.sql()).stream()
                .map(QueryIdentity::normal)
                .collect(Collectors.joining(" "));
        byte[] packed = PackedValues.pack(List.of(
                text,
                PackedValues.pack(evaluation.parameters()),
                PackedValues.pack(evaluation.analysis().columns())));
        return new QueryIdentity(ByteBuffer.wrap(packed).asReadOnlyBuffer(), durable);
    }

    private static String normal(SqlToken token) {
        return token.kind() == Kind.WORD ? SqlNames.lower(token.text()) : token.text();
    }

    byte[] bytes() {
        byte[] bytes = new byte[packed.remaining()];
        packed.duplicate().get(bytes);
        return bytes;
    }
}
