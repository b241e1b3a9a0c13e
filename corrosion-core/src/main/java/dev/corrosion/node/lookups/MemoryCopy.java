package dev.corrosion.node.lookups;

import dev.corrosion.CorrosionException;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.crdt.TouchedRow;
import dev.corrosion.protocol.ProtocolException;
import dev.corrosion.protocol.Wire;
import dev.corrosion.protocol.message.Message;
import dev.corrosion.protocol.sync.LookupMessage;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.store.sqlite.ConnectionFactory;
import dev.corrosion.store.sqlite.PreparedStatements;
import dev.corrosion.store.sqlite.SqlErrors;
import dev.corrosion.store.sqlite.Statements;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The rows of a source, in a SQLite database in memory that has the columns of the own tables. Not thread-safe. */
final class MemoryCopy implements AutoCloseable {

    /** Pages of 4 KiB: twice the largest answer. */
    private static final long MAX_PAGES = 2 * SourceAnswer.MAX_BYTES / 4096;

    private final Connection connection = ConnectionFactory.openInMemory();
    private final List<TableSql> tables;
    final ChangedKeys changed;

    MemoryCopy(List<TableSql> tables) throws SQLException {
        this.tables = tables;
        this.changed = new ChangedKeys(tables.stream().map(TableSql::name).toList(), () -> {});
        try {
            PlainSql.execute(connection, "PRAGMA max_page_count = " + MAX_PAGES);
            PlainSql.execute(connection, tables.stream().map(TableSql::create).toList());
        } catch (SQLException e) {
            connection.close();
            throw e;
        }
    }

    /** Applies the frames of an answer as a whole or not at all. */
    LookupMessage.End apply(List<byte[]> frames) throws SQLException {
        PlainSql.execute(connection, "BEGIN");
        try (PreparedStatements statements = new PreparedStatements(connection)) {
            for (byte[] frame : frames) {
                Message message = Wire.decode(frame);
                if (message instanceof LookupMessage.Rows rows) {
                    apply(rows, statements);
                } else if (message instanceof LookupMessage.End end) {
                    PlainSql.execute(connection, "COMMIT");
                    return end;
                }
            }
            throw new ProtocolException("the answer has no end");
        } catch (SQLException | RuntimeException e) {
            PlainSql.rollBackAfter(connection, e);
            throw e;
        }
    }

    private void apply(LookupMessage.Rows rows, PreparedStatements statements) throws SQLException {
        TableSql table = tables.stream()
                .filter(own ->
                        own.name().equals(rows.table()) && Collections.indexOfSubList(rows.columns(), own.key()) == 0)
                .findFirst()
                .orElseThrow(() -> new ProtocolException("it has sent another table, or one with another primary key"));
        if (rows.replaces()) {
            statements.update(table.delete());
            changed.add(table.name(), null);
        }
        for (List<@Nullable Object> key : rows.deleted()) {
            statements.bound(table.delete() + table.whereKey(), key).executeUpdate();
            changed.add(table.name(), key);
        }
        // Another release may have more columns, or fewer.
        int[] positions =
                table.columns().stream().mapToInt(rows.columns()::indexOf).toArray();
        String replace = table.replace();
        for (List<@Nullable Object> row : rows.written()) {
            List<@Nullable Object> values = new ArrayList<>(positions.length);
            for (int position : positions) {
                values.add(position < 0 ? null : row.get(position));
            }
            statements.bound(replace, values).executeUpdate();
            changed.add(table.name(), values.subList(0, table.key().size()));
        }
    }

    /** Runs a task while the copy has some writes of this node, too. These must have their values. */
    void with(List<TouchedRow> writes, Runnable task) throws SQLException {
        PlainSql.execute(connection, "BEGIN");
        try (PreparedStatements statements = new PreparedStatements(connection)) {
            for (TouchedRow write : writes) {
                repeat(write, statements);
            }
            task.run();
        } catch (SQLException | RuntimeException e) {
            PlainSql.rollBackAfter(connection, e);
            throw e;
        }
        PlainSql.execute(connection, "ROLLBACK");
    }

    /** An update leaves the other columns alone, since they may have later changes of other nodes. */
    private static void repeat(TouchedRow write, PreparedStatements statements) throws SQLException {
        TableSql table = TableSql.of(write.table());
        List<@Nullable Object> values = new ArrayList<>(write.key());
        if (write.kind() == TouchedRow.Kind.GONE) {
            statements.bound(table.delete() + table.whereKey(), values).executeUpdate();
        } else if (write.kind() == TouchedRow.Kind.UPDATED) {
            values.add(0, null);
            for (String column : write.columns()) {
                values.set(0, write.values().get(column));
                statements.bound(table.update(column), values).executeUpdate();
            }
        } else {
            write.table().columns().forEach(column -> values.add(write.values().get(column)));
            statements.bound(table.replace(), values).executeUpdate();
        }
    }

    List<Row> query(Statement statement) {
        try {
            return Statements.query(connection, statement);
        } catch (SQLException e) {
            throw new CorrosionException(SqlErrors.explain(e), e);
        }
    }

    @Override
    public void close() {
        try {
            connection.close();
        } catch (SQLException e) {
            throw new CorrosionException(SqlErrors.explain(e), e);
        }
    }
}
