package dev.corrosion.crdt.replica;

import dev.corrosion.sql.PlainSql;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.TableColumn;
import dev.corrosion.store.sqlite.SqlErrors;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Collectors;

/** Computes stored generated columns again if they may call {@code upper} or {@code lower}. Each node has its own values of them. */
final class StoredLetters {

    private static final String TABLES = "SELECT name FROM sqlite_schema WHERE type = 'table' AND sql LIKE '%STORED%'"
            + " AND (sql LIKE '%upper%' OR sql LIKE '%lower%')";

    private StoredLetters() {}

    /** Runs in a transaction, before the triggers that record are installed. */
    static void refresh(Connection connection) throws SQLException {
        for (String table : PlainSql.texts(connection, TABLES)) {
            List<TableColumn> columns = TableColumn.read(connection, table);
            if (columns.stream().noneMatch(TableColumn::stored)) {
                continue;
            }
            PlainSql.execute(
                    connection, List.of("SAVEPOINT __corrosion_letters", "PRAGMA ignore_check_constraints = ON"));
            try {
                refresh(connection, table, columns);
            } catch (SQLException e) {
                if (!SqlErrors.isCausedByRow(e)) {
                    throw e;
                }
                // A table that is not replicated may be UNIQUE in these values, or use a function of another program.
                PlainSql.execute(connection, "ROLLBACK TO __corrosion_letters");
            } finally {
                PlainSql.execute(connection, "PRAGMA ignore_check_constraints = OFF");
            }
            PlainSql.execute(connection, "RELEASE __corrosion_letters");
        }
    }

    private static void refresh(Connection connection, String table, List<TableColumn> columns) throws SQLException {
        String triggers = " FROM sqlite_schema WHERE type = 'trigger' AND tbl_name = " + SqlNames.literal(table)
                + " COLLATE NOCASE ORDER BY rowid";
        List<String> definitions = PlainSql.texts(connection, "SELECT sql" + triggers);
        for (String trigger : PlainSql.texts(connection, "SELECT name" + triggers)) {
            PlainSql.execute(connection, "DROP TRIGGER main." + SqlNames.quote(trigger));
        }
        // SQLite maintains the indexes of a generated column only if a column that it reads is set.
        List<String> names = columns.stream()
                .filter(column -> !column.generated())
                .map(column -> SqlNames.quote(column.name()))
                .toList();
        PlainSql.execute(
                connection,
                "UPDATE OR ABORT " + SqlNames.quote(table) + " SET "
                        + names.stream().map(name -> name + " = " + name).collect(Collectors.joining(", ")));
        PlainSql.execute(connection, definitions);
    }
}
