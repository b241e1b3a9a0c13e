package dev.corrosion.sql.binding;

import dev.corrosion.CorrosionException;
import dev.corrosion.Statement;
import dev.corrosion.sql.SqlValues;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Statement of a user that has passed all checks: it is a single statement, it is permitted, and its parameters match.
 *
 * @param sql text with every parameter as {@code ?n}, since the driver does not support names
 * @param verb first keyword, in upper case
 * @param values value of {@code ?n} at index n - 1
 */
public record ParsedStatement(String sql, String verb, List<@Nullable Object> values) {

    private static final Set<String> WRITES = Set.of("INSERT", "UPDATE", "DELETE", "REPLACE", "WITH");
    private static final Set<String> QUERIES = Set.of("SELECT", "VALUES", "WITH", "EXPLAIN");

    /** Checks and binds a statement that runs once. */
    public static ParsedStatement parse(Statement statement) {
        boolean simple = ParameterBinder.areSimple(statement.parameters())
                && statement.named().isEmpty();
        Statement bound = simple ? statement : ParameterBinder.STANDARD.bind(statement);
        return StatementTemplate.of(bound.sql()).with(bound);
    }

    public void requireWrite() {
        if (!WRITES.contains(verb)) {
            throw new CorrosionException(verb + " does not write data: use INSERT, UPDATE, DELETE or REPLACE."
                    + " Define tables and indexes in the schema; each write already runs in a transaction");
        }
    }

    public void requireQuery() {
        if (!QUERIES.contains(verb)) {
            throw new CorrosionException(verb + " is not a query: use SELECT, VALUES, WITH ... SELECT or EXPLAIN");
        }
    }

    public void bind(PreparedStatement prepared) throws SQLException {
        SqlValues.bindAll(prepared, 1, values);
    }
}
