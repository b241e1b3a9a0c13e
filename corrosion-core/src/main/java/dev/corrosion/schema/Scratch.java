package dev.corrosion.schema;

import static dev.corrosion.sql.SqlNames.quote;

import dev.corrosion.internal.NodeLog;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.store.sqlite.NativeLibrary;
import dev.corrosion.store.sqlite.SqlErrors;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collection;
import java.util.List;
import org.sqlite.SQLiteConfig;

/** Tests statements in an empty in-memory database. */
final class Scratch {

    private static final NodeLog log = new NodeLog(Scratch.class);

    private Scratch() {}

    /**
     * Returns whether the alterations are possible.
     *
     * @param present statements that create the table and its indexes in their current form
     */
    static boolean takes(List<String> present, Collection<String> alterations) throws SQLException {
        if (alterations.isEmpty()) {
            return true;
        }
        try (Connection scratch = open()) {
            PlainSql.execute(scratch, present);
            try {
                PlainSql.execute(scratch, alterations);
                return true;
            } catch (SQLException e) {
                log.debug("The table must be rebuilt: {}", SqlErrors.reason(e));
                return false;
            }
        }
    }

    /**
     * Returns the value of a new column in existing rows, as a literal.
     *
     * @param definition definition of the column as in CREATE TABLE
     * @throws SQLException if it could differ between nodes
     */
    static String defaultLiteral(String column, String definition) throws SQLException {
        try (Connection scratch = open()) {
            // Without a rowid, because SQLite adds no column with that name to a table that has one.
            String other = SqlNames.same(column, "x") ? "y" : "x";
            PlainSql.execute(scratch, "CREATE TABLE scratch (" + other + " INTEGER PRIMARY KEY) WITHOUT ROWID");
            PlainSql.execute(scratch, "INSERT INTO scratch VALUES (0)");
            PlainSql.execute(scratch, "ALTER TABLE scratch ADD COLUMN " + definition);
            return PlainSql.texts(scratch, "SELECT quote(" + quote(column) + ") FROM scratch")
                    .get(0);
        }
    }

    /** Executes a statement if it is possible. */
    static void attempt(Connection scratch, String sql) {
        try {
            PlainSql.execute(scratch, sql);
        } catch (SQLException e) {
            log.debug("The object is left out of a trial: {}", SqlErrors.reason(e));
        }
    }

    static Connection open() throws SQLException {
        return NativeLibrary.connect(new SQLiteConfig(), ":memory:");
    }
}
