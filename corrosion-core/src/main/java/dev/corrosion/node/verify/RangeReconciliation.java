package dev.corrosion.node.verify;

import dev.corrosion.crdt.RowKey;
import dev.corrosion.crdt.compare.ComparedTable;
import dev.corrosion.crdt.compare.KeyRange;
import dev.corrosion.crdt.compare.RowDigest;
import dev.corrosion.crdt.compare.RowPage;
import dev.corrosion.crdt.compare.RowReader;
import dev.corrosion.ledger.Fingerprint;
import dev.corrosion.ledger.Horizon;
import dev.corrosion.protocol.ProtocolException;
import dev.corrosion.protocol.sync.TableScope;
import dev.corrosion.protocol.sync.VerifyFound;
import dev.corrosion.protocol.sync.VerifyRanges;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds differing rows by range-based set reconciliation (Meyer, arXiv 2212.13567): reads all tables in key order, a
 * bounded number of rows at a time, and divides the ranges that differ on the peer. The first ranges are the steps of
 * the scan and not the whole table, whose hash would span two points in time; each step is read on both sides within
 * one exchange, so concurrent writes affect few of them. Does no I/O except on the given connection. For one thread at
 * a time.
 */
final class RangeReconciliation {

    /** Ranges of one request. */
    static final int MAX_RANGES = 64;

    /**
     * Range to be compared.
     *
     * @param first whether its rows have not been counted yet
     * @param theirs the peer's last answer about it, if any
     */
    private record Work(TableProgress table, KeyRange keys, boolean first, VerifyFound.@Nullable Part theirs) {}

    /** Range that was read and sent to the peer. */
    private record Asked(
            TableProgress table,
            KeyRange keys,
            boolean first,
            TableScope scope,
            Map<String, Long> declarations,
            long keySchema,
            List<RowDigest> rows) {}

    private final BiConsumer<TableProgress, RowKey> differing;
    private final Deque<Work> work = new ArrayDeque<>();
    private List<Asked> asked = List.of();
    private long bytes;

    /** @param differing receives the differing rows */
    RangeReconciliation(List<TableProgress> tables, BiConsumer<TableProgress, RowKey> differing) {
        this.differing = differing;
        tables.forEach(table -> work.add(new Work(table, KeyRange.ALL, true, null)));
    }

    boolean isDone() {
        return work.isEmpty();
    }

    /** Skips everything that has not been scanned yet. */
    void stop() {
        work.forEach(left -> left.table().stopped());
        work.clear();
    }

    /** Returns the bytes read by the last step. */
    long bytes() {
        return bytes;
    }

    /** Reads the next rows. Returns the ranges to send to the peer; empty if they are known to be equal. */
    List<VerifyRanges.Range> next(Connection connection, Horizon horizon) throws SQLException {
        Map<String, @Nullable ComparedTable> tables = new HashMap<>();
        List<Asked> pieces = new ArrayList<>();
        int rows = 0;
        bytes = 0;
        for (int i = 0; i < MAX_RANGES && rows < VerifyRound.MAX_ROWS && bytes < VerifyRound.MAX_BYTES; i++) {
            Work next = work.poll();
            if (next == null) {
                break;
            }
            String name = next.table().name();
            if (!tables.containsKey(name)) {
                tables.put(name, ComparedTable.read(connection, name));
            }
            ComparedTable table = tables.get(name);
            if (table == null) {
                next.table().skip("the table was dropped");
            }
            if (table == null || next.table().isSkipped()) {
                continue;
            }
            ComparedTable narrowed = VerifyScopes.narrowed(table, next.table().columns());
            RowPage page = new RowReader(connection, narrowed)
                    .page(next.keys(), horizon, VerifyRound.MAX_ROWS - rows, VerifyRound.MAX_BYTES - bytes);
            rows += page.rows().size();
            bytes += page.bytes();
            if (!page.whole()) {
                work.push(new Work(
                        next.table(), new KeyRange(page.read(), next.keys().upTo()), next.first(), null));
            }
            if (next.first()) {
                next.table().compared(page.rows().size());
            }
            if (!isSame(next.theirs(), page)) {
                pieces.add(new Asked(
                        next.table(),
                        new KeyRange(next.keys().after(), page.read()),
                        next.first(),
                        VerifyScopes.of(narrowed, next.table().columns()),
                        table.declarations(),
                        table.keySchema(),
                        page.rows()));
            }
        }
        asked = pieces;
        return pieces.stream().map(RangeReconciliation::question).toList();
    }

    private static boolean isSame(VerifyFound.@Nullable Part theirs, RowPage page) {
        return theirs != null
                && page.whole()
                && theirs.rows() == page.rows().size()
                && theirs.sum().equals(page.sum());
    }

    private static VerifyRanges.Range question(Asked piece) {
        return new VerifyRanges.Range(piece.scope(), piece.keys(), piece.rows().size(), RowPage.sum(piece.rows()));
    }

    /** Handles the peer's answers to the last request. */
    void answered(List<VerifyFound.Answer> answers) {
        if (answers.size() != asked.size()) {
            throw new ProtocolException(answers.size() + " answers to " + asked.size() + " questions");
        }
        for (int i = answers.size() - 1; i >= 0; i--) { // in reverse order, so that the first range is continued first
            answered(asked.get(i), answers.get(i));
        }
        asked = List.of();
    }

    private void answered(Asked piece, VerifyFound.Answer answer) {
        TableProgress table = piece.table();
        if (answer instanceof VerifyFound.NoTable) {
            table.skip("the other node has no such table");
        } else if (answer instanceof VerifyFound.OtherSchema other) {
            if (table.narrow(piece.scope(), piece.keySchema(), piece.declarations(), other)) {
                if (piece.first()) {
                    table.compared(-piece.rows().size());
                }
                work.push(new Work(table, piece.keys(), piece.first(), null));
            }
        } else if (answer instanceof VerifyFound.Parts parts) {
            divide(piece, parts);
        } else if (answer instanceof VerifyFound.Rows rows) {
            compare(piece, rows.rows());
        }
    }

    private void divide(Asked piece, VerifyFound.Parts parts) {
        RowKey after = piece.keys().after();
        List<Work> divided = new ArrayList<>();
        for (int i = 0; i < parts.parts().size(); i++) {
            VerifyFound.Part part = parts.parts().get(i);
            boolean unread = parts.rest() && i == parts.parts().size() - 1;
            divided.add(new Work(piece.table(), new KeyRange(after, part.upTo()), false, unread ? null : part));
            after = part.upTo();
        }
        if (!after.equals(piece.keys().upTo()) || (divided.size() == 1 && !parts.rest())) {
            throw new ProtocolException("received parts that do not belong to the range");
        }
        for (int i = divided.size() - 1; i >= 0; i--) {
            work.push(divided.get(i));
        }
    }

    private void compare(Asked piece, List<RowDigest> theirs) {
        Map<RowKey, Fingerprint> there = new HashMap<>();
        theirs.forEach(row -> there.put(row.key(), row.fingerprint()));
        Set<RowKey> seen = new HashSet<>();
        for (RowDigest row : piece.rows()) {
            seen.add(row.key());
            if (!row.fingerprint().equals(there.get(row.key()))) {
                differing.accept(piece.table(), row.key());
            }
        }
        for (RowDigest row : theirs) {
            if (!seen.contains(row.key())) {
                differing.accept(piece.table(), row.key());
            }
        }
    }
}
