package dev.corrosion.protocol;

import dev.corrosion.crdt.RowKey;
import dev.corrosion.crdt.RowState;
import dev.corrosion.crdt.SiteStamp;
import dev.corrosion.crdt.compare.KeyRange;
import dev.corrosion.crdt.compare.RowDigest;
import dev.corrosion.ledger.Fingerprint;
import dev.corrosion.protocol.sync.TableScope;
import dev.corrosion.protocol.sync.VerifyFound;
import dev.corrosion.protocol.sync.VerifyMessage;
import dev.corrosion.protocol.sync.VerifyRanges;
import dev.corrosion.protocol.sync.VerifyRepair;
import dev.corrosion.protocol.sync.VerifyRows;
import dev.corrosion.protocol.sync.VerifyStates;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Encodes and decodes the messages of verification. */
final class VerifyCodec {

    private static final int EQUAL = 0;
    private static final int PARTS = 1;
    private static final int ALL_ROWS = 2;
    private static final int OTHER_SCHEMA = 3;
    private static final int NO_TABLE = 4;

    private static final int PRESENT = 1;
    private static final int REGULAR = 2;

    private VerifyCodec() {}

    static void write(ByteWriter out, VerifyMessage message) {
        if (message instanceof VerifyRanges request) {
            out.type(MessageType.VERIFY_RANGES);
            SyncCodec.writeFingerprint(out, request.horizon());
            out.list(request.ranges(), range -> {
                writeScope(out, range.scope());
                out.blob(range.keys().after().packed());
                out.blob(range.keys().upTo().packed());
                out.varint(range.rows());
                SyncCodec.writeFingerprint(out, range.sum());
            });
        } else if (message instanceof VerifyFound found) {
            out.type(MessageType.VERIFY_FOUND);
            out.list(found.answers(), answer -> writeAnswer(out, answer));
        } else if (message instanceof VerifyRows request) {
            out.type(MessageType.VERIFY_ROWS);
            SyncCodec.writeFingerprint(out, request.horizon());
            writeScope(out, request.scope());
            out.list(request.keys(), key -> out.blob(key.packed()));
        } else if (message instanceof VerifyStates states) {
            out.type(MessageType.VERIFY_STATES);
            SyncCodec.writeHolds(out, states.holds());
            writeRows(out, states.rows());
        } else if (message instanceof VerifyRepair repair) {
            out.type(MessageType.VERIFY_REPAIR);
            SyncCodec.writeFingerprint(out, repair.horizon());
            writeScope(out, repair.scope());
            SyncCodec.writeHolds(out, repair.holds());
            writeRows(out, repair.rows());
        }
    }

    static VerifyMessage read(MessageType type, ByteReader in) {
        return switch (type) {
            case VERIFY_RANGES -> new VerifyRanges(SyncCodec.readFingerprint(in), list(in, 4, VerifyCodec::readRange));
            case VERIFY_FOUND -> new VerifyFound(list(in, 1, VerifyCodec::readAnswer));
            case VERIFY_ROWS ->
                new VerifyRows(SyncCodec.readFingerprint(in), readScope(in), list(in, 1, VerifyCodec::readKey));
            case VERIFY_STATES -> new VerifyStates(SyncCodec.readHolds(in), list(in, 1, VerifyCodec::readRow));
            case VERIFY_REPAIR ->
                new VerifyRepair(
                        SyncCodec.readFingerprint(in),
                        readScope(in),
                        SyncCodec.readHolds(in),
                        list(in, 1, VerifyCodec::readRow));
            default -> throw new IllegalStateException("no codec for " + type);
        };
    }

    private static <T> List<T> list(ByteReader in, int minBytes, Function<ByteReader, T> each) {
        int count = in.count(minBytes);
        VerifyMessage.requireBounded(count);
        return in.repeat(count, () -> each.apply(in));
    }

    private static void writeScope(ByteWriter out, TableScope scope) {
        out.text(scope.table());
        out.fixed64(scope.schema());
        List<String> columns = scope.columns();
        out.bool(columns != null);
        if (columns != null) {
            out.list(columns, out::text);
        }
    }

    private static TableScope readScope(ByteReader in) {
        String table = in.text();
        long schema = in.fixed64();
        List<String> columns = in.bool() ? in.repeat(columnCount(in, 1), in::text) : null;
        return new TableScope(table, schema, columns);
    }

    private static int columnCount(ByteReader in, int minBytes) {
        int count = in.count(minBytes);
        if (count > TableScope.MAX_COLUMNS) {
            throw new ProtocolException(count + " columns, but at most " + TableScope.MAX_COLUMNS + " are possible");
        }
        return count;
    }

    private static RowKey readKey(ByteReader in) {
        return new RowKey(in.blob());
    }

    private static VerifyRanges.Range readRange(ByteReader in) {
        return new VerifyRanges.Range(
                readScope(in), new KeyRange(readKey(in), readKey(in)), in.number(), SyncCodec.readFingerprint(in));
    }

    private static void writeAnswer(ByteWriter out, VerifyFound.Answer answer) {
        if (answer instanceof VerifyFound.Equal) {
            out.u8(EQUAL);
        } else if (answer instanceof VerifyFound.Parts parts) {
            out.u8(PARTS);
            out.list(parts.parts(), part -> {
                out.blob(part.upTo().packed());
                out.varint(part.rows());
                SyncCodec.writeFingerprint(out, part.sum());
            });
            out.bool(parts.rest());
        } else if (answer instanceof VerifyFound.Rows rows) {
            out.u8(ALL_ROWS);
            out.list(rows.rows(), row -> {
                out.blob(row.key().packed());
                SyncCodec.writeFingerprint(out, row.fingerprint());
            });
        } else if (answer instanceof VerifyFound.OtherSchema schema) {
            out.u8(OTHER_SCHEMA);
            out.fixed64(schema.key());
            out.map(schema.columns(), (column, declared) -> {
                out.text(column);
                out.fixed64(declared);
            });
        } else {
            out.u8(NO_TABLE);
        }
    }

    private static VerifyFound.Answer readAnswer(ByteReader in) {
        int kind = in.u8();
        return switch (kind) {
            case EQUAL -> new VerifyFound.Equal();
            case PARTS ->
                new VerifyFound.Parts(
                        list(
                                in,
                                2 + Fingerprint.BYTES,
                                parts -> new VerifyFound.Part(
                                        readKey(parts), parts.number(), SyncCodec.readFingerprint(parts))),
                        in.bool());
            case ALL_ROWS ->
                new VerifyFound.Rows(list(
                        in,
                        1 + Fingerprint.BYTES,
                        rows -> new RowDigest(readKey(rows), SyncCodec.readFingerprint(rows))));
            case OTHER_SCHEMA -> new VerifyFound.OtherSchema(in.fixed64(), readColumns(in));
            case NO_TABLE -> new VerifyFound.NoTable();
            default -> throw new ProtocolException("unknown kind of verification result: " + kind);
        };
    }

    private static Map<String, Long> readColumns(ByteReader in) {
        Map<String, Long> columns = new HashMap<>();
        for (int i = columnCount(in, 1 + Long.BYTES); i > 0; i--) {
            columns.put(in.text(), in.fixed64());
        }
        return columns;
    }

    private static void writeRows(ByteWriter out, List<RowState> rows) {
        out.list(rows, row -> {
            out.blob(row.key().packed());
            out.signed(row.cl());
            out.u8((row.present() ? PRESENT : 0) | (row.regular() ? REGULAR : 0));
            writeStamp(out, row.sentinel());
            out.list(row.cells(), cell -> {
                out.text(cell.column());
                writeStamp(out, cell.stamp());
                ChangeCodec.writeValue(out, cell.value());
            });
        });
    }

    private static RowState readRow(ByteReader in) {
        RowKey key = readKey(in);
        long cl = in.signed();
        int flags = in.u8();
        SiteStamp sentinel = readStamp(in);
        List<RowState.Cell> cells = in.repeat(
                columnCount(in, 3), () -> new RowState.Cell(in.text(), readStamp(in), ChangeCodec.readValue(in)));
        return new RowState(key, cl, (flags & PRESENT) != 0, (flags & REGULAR) != 0, sentinel, cells);
    }

    /**
     * Writes the numbers as signed ones, since modified records may contain any value and must not prevent the
     * comparison of other rows.
     */
    private static void writeStamp(ByteWriter out, @Nullable SiteStamp stamp) {
        out.bool(stamp != null);
        if (stamp != null) {
            out.signed(stamp.colVersion());
            out.actor(stamp.site());
            out.signed(stamp.version());
            out.signed(stamp.seq());
            out.text(stamp.ts());
        }
    }

    private static @Nullable SiteStamp readStamp(ByteReader in) {
        return in.bool() ? new SiteStamp(in.signed(), in.actor(), in.signed(), in.signed(), in.text()) : null;
    }
}
