package dev.corrosion.node.time;

import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.crdt.ReplicatedTable;
import dev.corrosion.crdt.Sql;
import dev.corrosion.crdt.TableOptions;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.store.sqlite.Statements;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The statements for a table whose rows expire. All of them use the index on {@code expiry}.
 *
 * @param key the columns of its key, for SQL
 * @param expiry see {@link TableOptions#expiry}
 */
record ExpiringTable(String name, String key, String expiry) {

    /** Rows of one transaction: few enough to be pushed, and not to delay other writes. */
    static final int BATCH = 250;

    /**
     * What the table holds.
     *
     * @param oldest the row that has expired first, with that time; null if none has expired
     * @param invalid whether a row has a value that is not a time
     */
    record Survey(ExpiringTable table, @Nullable Row oldest, boolean invalid) {}

    static Optional<ExpiringTable> of(ReplicatedTable table) {
        String key = Sql.names(table.key());
        return Optional.ofNullable(table.options().expiry())
                .map(expiry -> new ExpiringTable(table.name(), key, expiry));
    }

    /** @param before seconds since 1970 */
    Survey survey(Connection connection, long before) throws SQLException {
        List<Row> oldest =
                Statements.query(connection, Statement.of("SELECT " + key + ", " + expiry + expired(1), before));
        List<Row> invalid = Statements.query(
                connection, Statement.of("SELECT 1" + from() + expiry + " > ? LIMIT 1", TableOptions.MAX_EXPIRY));
        return new Survey(this, oldest.isEmpty() ? null : oldest.get(0), !invalid.isEmpty());
    }

    /** Deletes the oldest rows first, so that other nodes see the progress. */
    Statement deleteBatch(long before) {
        return Statement.of("DELETE" + from() + "(" + key + ") IN (SELECT " + key + expired(BATCH) + ")", before);
    }

    private String expired(int limit) {
        return from() + expiry + " < ? ORDER BY " + expiry + " LIMIT " + limit;
    }

    private String from() {
        return " FROM " + SqlNames.quote(name) + " WHERE ";
    }
}
