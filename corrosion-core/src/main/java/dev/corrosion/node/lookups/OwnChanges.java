package dev.corrosion.node.lookups;

import dev.corrosion.CorrosionException;
import dev.corrosion.crdt.TouchedRow;
import dev.corrosion.crdt.TouchedRow.Kind;
import dev.corrosion.internal.DiskWait;
import dev.corrosion.ledger.ActorVersions;
import dev.corrosion.node.runtime.NodeContext;
import dev.corrosion.sql.SqlValues;
import dev.corrosion.store.Database;
import dev.corrosion.store.sqlite.PreparedStatements;
import dev.corrosion.subscription.CommitWatcher;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The latest writes of this node to some tables. They are recorded before a follower starts, since its source may lack them. Thread-safe. */
final class OwnChanges implements CommitWatcher {

    /** About 4000 rows of a large transaction, or 1000 rows with their values. */
    private static final long MAX_BYTES = 2 << 20;

    private static final int COLUMN_BYTES = 64;

    private final NodeContext context;
    private final List<String> tables;
    private final Deque<TouchedRow> rows = new ArrayDeque<>();
    private long bytes;
    private long forgotten;

    /** @param tables in lower case */
    OwnChanges(NodeContext context, List<String> tables) {
        this.context = context;
        this.tables = tables;
    }

    @Override
    public boolean observes(String table) {
        return tables.contains(table);
    }

    @Override
    public synchronized void committed(List<TouchedRow> written, Set<String> wholeTables) {
        for (TouchedRow row : written) {
            if (row.actor().equals(context.self()) && observes(row.table().name())) {
                rows.addLast(row.values().isEmpty() ? row.withoutValues() : row);
                bytes += bytes(row);
                while (bytes > MAX_BYTES) {
                    forgotten = rows.getFirst().version();
                    bytes -= bytes(rows.removeFirst());
                }
            }
        }
    }

    private static long bytes(TouchedRow row) {
        return TouchedRow.BYTES + row.valueBytes() + (long) row.values().size() * COLUMN_BYTES;
    }

    /** Returns the last version that has changed the tables, or 0. */
    synchronized long version() {
        return rows.isEmpty() ? 0 : rows.getLast().version();
    }

    /** Returns the last version of which rows were dropped, or 0. */
    synchronized long forgotten() {
        return forgotten;
    }

    /** Returns the rows from the first one that a source lacks, oldest first. */
    synchronized List<TouchedRow> missingIn(ActorVersions ofSource) {
        return rows.stream().dropWhile(row -> ofSource.contains(row.version())).toList();
    }

    /** Reads the values that a large transaction has not passed on. If the disk fails, its rows wait until the source has them. */
    List<TouchedRow> withValues(List<TouchedRow> changes) {
        if (changes.stream().allMatch(OwnChanges::hasValues)) {
            return changes;
        }
        Database database = context.database();
        try {
            CompletableFuture<List<TouchedRow>> all = new CompletableFuture<>();
            Runnable read = () -> all.complete(database.readReserved(null, connection -> read(connection, changes)));
            if (database.unlessStalled(DiskWait.WRITE, read).isEmpty()) {
                return all.join();
            }
        } catch (CorrosionException e) {
            context.host()
                    .incidents()
                    .report("lookups", "lookups failed to read changes of this node: " + e.getMessage());
        }
        return changes.stream().filter(OwnChanges::hasValues).toList();
    }

    private static List<TouchedRow> read(Connection connection, List<TouchedRow> changes) throws SQLException {
        List<TouchedRow> all = new ArrayList<>();
        try (PreparedStatements statements = new PreparedStatements(connection)) {
            for (TouchedRow change : changes) {
                all.add(hasValues(change) ? change : read(statements, change));
            }
        }
        return all;
    }

    private static boolean hasValues(TouchedRow row) {
        return row.kind() == Kind.GONE
                || row.values()
                        .keySet()
                        .containsAll(
                                row.kind() == Kind.UPDATED
                                        ? row.columns()
                                        : row.table().columns());
    }

    private static TouchedRow read(PreparedStatements statements, TouchedRow row) throws SQLException {
        TableSql table = TableSql.of(row.table());
        try (ResultSet found =
                statements.bound(table.select() + table.whereKey(), row.key()).executeQuery()) {
            Kind kind = found.next() ? row.kind() : Kind.GONE;
            Map<String, @Nullable Object> values = new HashMap<>();
            for (int i = 0; kind != Kind.GONE && i < table.columns().size(); i++) {
                values.put(table.columns().get(i), SqlValues.read(found, i + 1));
            }
            return new TouchedRow(row.table(), row.key(), kind, row.columns(), values, row.actor(), row.version());
        }
    }
}
