package dev.corrosion.internal.access;

import dev.corrosion.CorrosionException;
import dev.corrosion.Statement;
import dev.corrosion.internal.access.RefusedException.Reason;
import dev.corrosion.sql.CachedSql;
import dev.corrosion.sql.ParameterNumbers;
import dev.corrosion.sql.PlainSql;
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

    private static final CachedSql.Reader<ParameterNumbers, RuntimeException> NUMBERS =
            text -> ParameterNumbers.ofSqlite(text.tokens());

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
        ParameterNumbers numbers;
        try {
            numbers = CachedSql.of(statement.sql()).get(NUMBERS);
        } catch (CorrosionException e) {
            throw new RefusedException(Reason.INVALID, String.valueOf(e.getMessage()), e);
        }
        if (numbers.mixed()) {
            throw RefusedException.invalid("a statement must not mix positional and named parameters");
        }
        return new BoundQuery(
                statement.sql(),
                numbers.names().isEmpty() ? positional(statement, numbers.count()) : named(statement, numbers.names()));
    }

    private static List<@Nullable Object> positional(Statement statement, int count) {
        if (!statement.named().isEmpty()) {
            throw RefusedException.invalid("the statement has no named parameters, but values are given for "
                    + statement.named().keySet());
        }
        int given = statement.parameters().size();
        if (given != count) {
            throw RefusedException.invalid(
                    "the statement has " + count + " parameters, but " + given + " values are given");
        }
        return statement.parameters();
    }

    private static List<@Nullable Object> named(Statement statement, List<String> parameters) {
        if (!statement.parameters().isEmpty()) {
            throw RefusedException.invalid("the statement has named parameters, but the values are given by position");
        }
        List<@Nullable Object> values = new ArrayList<>();
        Set<String> unused = new LinkedHashSet<>(statement.named().keySet());
        for (String parameter : parameters) {
            String name = ParameterNumbers.name(parameter);
            if (!statement.named().containsKey(name)) {
                throw RefusedException.invalid("parameter " + parameter + " has no value");
            }
            values.add(statement.named().get(name));
            unused.remove(name);
        }
        for (String name : unused) {
            throw RefusedException.invalid("the statement has no parameter :" + name);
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
