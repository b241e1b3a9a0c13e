package dev.corrosion.cli.backup;

import dev.corrosion.Row;
import dev.corrosion.cli.data.TableShape;
import dev.corrosion.cli.data.TableShape.Column;
import dev.corrosion.crdt.PackedKey;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.store.sqlite.NativeLibrary;
import dev.corrosion.store.sqlite.SqlErrors;
import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteConfig;

/** An empty copy of a table in memory, which tells a dry run what the node would refuse, without a write to the node. */
final class TrialTable implements AutoCloseable {

    private final Connection connection;
    private final TableShape table;
    private final Set<ByteBuffer> hidden;
    private boolean created;

    /** @param hidden packed keys of the rows that the node hides */
    TrialTable(TableShape table, Set<ByteBuffer> hidden) throws SQLException {
        this.connection = NativeLibrary.connect(new SQLiteConfig(), ":memory:");
        this.table = table;
        this.hidden = hidden;
    }

    /** Runs the CREATE TABLE. Returns false if that needs a function that only the node has; nothing is refused then. */
    boolean create(String definition) {
        try {
            PlainSql.execute(connection, definition);
            created = true;
        } catch (SQLException e) {
            created = false;
        }
        return created;
    }

    /** Returns why the node would refuse a row with these values; null if it would take it. */
    @Nullable String refusal(Map<Column, @Nullable Object> values) {
        if (!created) {
            return null;
        }
        try {
            try {
                return insert(values);
            } finally {
                PlainSql.execute(connection, "DELETE FROM " + SqlNames.quote(table.name()));
            }
        } catch (SQLException e) {
            // A default may need a function that only the node has.
            return SqlErrors.isCausedByRow(e) && !SqlErrors.reason(e).contains("unknown function")
                    ? SqlErrors.reason(e)
                    : null;
        }
    }

    private @Nullable String insert(Map<Column, @Nullable Object> values) throws SQLException {
        String sql = table.upsert(List.copyOf(values.keySet())) + " RETURNING " + TableShape.names(table.key());
        List<Row> keys =
                PlainSql.list(connection, sql, PlainSql::row, values.values().toArray());
        if (keys.isEmpty()) {
            return "an ON CONFLICT clause of the table ignores it";
        }
        return hidden.contains(ByteBuffer.wrap(PackedKey.pack(keys.get(0).values())))
                ? "the node hides a row with its key"
                : null;
    }

    @Override
    public void close() throws SQLException {
        connection.close();
    }
}
