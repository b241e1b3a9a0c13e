package dev.corrosion.node.lookups;

import dev.corrosion.CorrosionException;
import dev.corrosion.crdt.Change;
import dev.corrosion.protocol.Wire;
import dev.corrosion.protocol.sync.LookupMessage;
import dev.corrosion.sql.SqlValues;
import dev.corrosion.store.sqlite.PreparedStatements;
import dev.corrosion.transport.ExchangeResponder;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Reads the rows of one answer into frames, and sends them. Only the compressed frames stay in memory. */
final class SourceAnswer {

    /** Size of the values in one answer. */
    static final long MAX_BYTES = 64L << 20;

    private static final int FRAME_BYTES = 256 << 10;

    private final List<byte[]> frames = new ArrayList<>();
    private final List<List<@Nullable Object>> written = new ArrayList<>();
    private final List<List<@Nullable Object>> deleted = new ArrayList<>();
    private boolean replaces;
    private long bytes;
    private long framedBytes;

    /** @param keys null for all rows */
    void read(PreparedStatements statements, TableSql table, @Nullable List<List<@Nullable Object>> keys)
            throws SQLException {
        replaces = keys == null;
        int width = table.columns().size();
        if (keys == null) {
            statements.forEach(table.select(), row -> add(table, written, SqlValues.readAll(row, 1, width)));
        } else {
            String select = table.select() + table.whereKey();
            for (List<@Nullable Object> key : keys) {
                try (ResultSet row = statements.bound(select, key).executeQuery()) {
                    if (row.next()) {
                        add(table, written, SqlValues.readAll(row, 1, width));
                    } else {
                        add(table, deleted, key);
                    }
                }
            }
        }
        endFrame(table);
    }

    private void add(TableSql table, List<List<@Nullable Object>> rows, List<@Nullable Object> row) {
        rows.add(row);
        for (Object value : row) {
            bytes += 1 + Change.valueBytes(value);
        }
        if (bytes > MAX_BYTES) {
            throw new CorrosionException(
                    "the rows exceed " + (MAX_BYTES >> 20) + " MiB; delete some of " + table.name());
        } else if (bytes - framedBytes >= FRAME_BYTES) {
            endFrame(table);
        }
    }

    private void endFrame(TableSql table) {
        if (replaces || bytes > framedBytes) {
            add(new LookupMessage.Rows(table.name(), table.columns(), replaces, written, deleted));
            replaces = false;
            framedBytes = bytes;
            written.clear();
            deleted.clear();
        }
    }

    private void add(LookupMessage message) {
        frames.add(Wire.payload(message).complete());
    }

    /** Completes when the frames are sent, or the follower no longer waits. */
    CompletableFuture<?> send(byte[] end, ExchangeResponder responder) {
        CompletableFuture<Void> sent = CompletableFuture.completedFuture(null);
        for (byte[] frame : frames) {
            sent = sent.thenCompose(room -> responder.send(frame));
        }
        return sent.whenComplete((room, failure) -> {
            if (failure == null) {
                responder.sendLast(end);
            } else {
                responder.fail();
            }
        });
    }
}
