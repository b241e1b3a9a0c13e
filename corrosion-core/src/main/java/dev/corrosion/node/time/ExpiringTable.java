package dev.corrosion.node.time;

import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.crdt.ReplicatedTable;
import dev.corrosion.crdt.Sql;
import dev.corrosion.crdt.TableOptions;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.UncheckedWrites;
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
     * @param hasDueRows whether the time of a row is over, even if the row must not be deleted yet
     */
    record Survey(ExpiringTable table, @Nullable Row oldest, boolean invalid, boolean hasDueRows) {}

    static Optional<ExpiringTable> of(ReplicatedTable table) {
        String key = Sql.names(table.key());
        return Optional.ofNullable(table.options().expiry())
                .map(expiry -> new ExpiringTable(table.name(), key, expiry));
    }

    /**
     * @param before the second since 1970 before which rows count as expired
     * @param now the present second
     */
    Survey survey(Connection connection, long before, long now) throws SQLException {
        String select = "SELECT " + key + ", " + expiry + expired(1);
        boolean hasDueRows =
                !Statements.query(connection, Statement.of(select, now)).isEmpty();
        List<Row> oldest = hasDueRows ? Statements.query(connection, Statement.of(select, before)) : List.of();
        List<Row> invalid = Statements.query(
                connection, Statement.of("SELECT 1" + from() + expiry + " > ? LIMIT 1", TableOptions.MAX_EXPIRY));
        return new Survey(this, oldest.isEmpty() ? null : oldest.get(0), !invalid.isEmpty(), hasDueRows);
    }

    /** Deletes the oldest rows first, so that other nodes see the progress. */
    Statement deleteBatch(long before) {
        return Statement.of(
                UncheckedWrites.mark("DELETE" + from() + "(" + key + ") IN (SELECT " + key + expired(BATCH) + ")"),
                before);
    }

    private String expired(int limit) {
        return from() + expiry + " < ? ORDER BY " + expiry + " LIMIT " + limit;
    }

    private String from() {
        return " FROM " + SqlNames.quote(name) + " WHERE ";
    }
}
