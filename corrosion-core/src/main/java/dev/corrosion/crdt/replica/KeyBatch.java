package dev.corrosion.crdt.replica;

import dev.corrosion.crdt.Sql;
import dev.corrosion.sql.SqlValues;
import dev.corrosion.store.sqlite.PreparedStatements;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Primary keys that one query looks up together, each with a number. The driver takes longer to begin a query than SQLite
 * takes to find a row.
 */
final class KeyBatch {

    /** Keys of a batch. The number is fixed, so that one prepared statement serves all batches of a table. */
    static final int SIZE = 32;

    private final List<@Nullable Object> parameters = new ArrayList<>();

    /** Returns the batch as a subquery. Its {@code column1} is the number, and the further columns are the key. */
    static String sql(int keyColumns) {
        String row = "(" + Sql.placeholders(1 + keyColumns) + ")";
        return "(VALUES " + String.join(", ", Collections.nCopies(SIZE, row)) + ")";
    }

    void add(long number, List<@Nullable Object> key) {
        parameters.add(number);
        parameters.addAll(key);
    }

    /** Runs a query over a full batch. The caller closes the result. */
    ResultSet query(PreparedStatements statements, String sql) throws SQLException {
        PreparedStatement query = statements.get(sql);
        SqlValues.bindAll(query, 1, parameters);
        return query.executeQuery();
    }
}
