package dev.corrosion.internal.access;

import dev.corrosion.CorrosionException;
import dev.corrosion.Statement;
import dev.corrosion.internal.access.RefusedException.Reason;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.sql.SqlToken;
import dev.corrosion.sql.SqlTokenizer;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Query whose parameters are ordered by the indexes that SQLite assigns to them: for named parameters, the order of their first
 * occurrence. JDBC does not support named parameters.
 */
public final class BoundQuery {

    private final String sql;
    private final List<@Nullable Object> values;

    private BoundQuery(String sql, List<@Nullable Object> values) {
        this.sql = sql;
        this.values = values;
    }

    /**
     * Matches the values of a statement with its parameters.
     *
     * @throws RefusedException if the values do not match the parameters of the statement
     */
    public static BoundQuery of(Statement statement) {
        List<SqlToken> parameters;
        try {
            parameters = SqlTokenizer.tokenize(statement.sql()).stream()
                    .filter(token -> token.kind() == SqlToken.Kind.PARAMETER)
                    .toList();
        } catch (CorrosionException e) {
            throw new RefusedException(Reason.INVALID, String.valueOf(e.getMessage()), e);
        }
        boolean positional = parameters.stream().anyMatch(token -> token.text().startsWith("?"));
        boolean named = parameters.stream().anyMatch(token -> !token.text().startsWith("?"));
        if (positional && named) {
            throw RefusedException.invalid("a statement must not mix positional and named parameters");
        }
        return new BoundQuery(
                statement.sql(), named ? named(statement, parameters) : positional(statement, parameters));
    }

    private static List<@Nullable Object> positional(Statement statement, List<SqlToken> parameters) {
        if (!statement.named().isEmpty()) {
            throw RefusedException.invalid("the statement has no named parameters, but values are given for "
                    + statement.named().keySet());
        }
        int highest = 0;
        for (SqlToken parameter : parameters) {
            highest = Math.max(highest, parameter.text().length() == 1 ? highest + 1 : number(parameter));
        }
        int given = statement.parameters().size();
        if (given != highest) {
            throw RefusedException.invalid(
                    "the statement has " + highest + " parameters, but " + given + " values are given");
        }
        return statement.parameters();
    }

    private static int number(SqlToken parameter) {
        try {
            return Integer.parseInt(parameter.text().substring(1));
        } catch (NumberFormatException e) {
            throw new RefusedException(Reason.INVALID, "invalid parameter: " + parameter.text(), e);
        }
    }

    private static List<@Nullable Object> named(Statement statement, List<SqlToken> parameters) {
        if (!statement.parameters().isEmpty()) {
            throw RefusedException.invalid("the statement has named parameters, but the values are given by position");
        }
        List<@Nullable Object> values = new ArrayList<>();
        Set<String> texts = new LinkedHashSet<>();
        Set<String> used = new LinkedHashSet<>();
        for (SqlToken parameter : parameters) {
            if (texts.add(parameter.text())) {
                String name = parameter.text().substring(1);
                if (!statement.named().containsKey(name)) {
                    throw RefusedException.invalid("parameter " + parameter.text() + " has no value");
                }
                values.add(statement.named().get(name));
                used.add(name);
            }
        }
        for (String name : statement.named().keySet()) {
            if (!used.contains(name)) {
                throw RefusedException.invalid("the statement has no parameter :" + name);
            }
        }
        return values;
    }

    /** Prepares the query with a prefix before its SQL, and binds the values. */
    public PreparedStatement prepare(Connection connection, String prefix) throws SQLException {
        PreparedStatement prepared = connection.prepareStatement(prefix + sql);
        PlainSql.bind(prepared, values.toArray());
        return prepared;
    }
}
