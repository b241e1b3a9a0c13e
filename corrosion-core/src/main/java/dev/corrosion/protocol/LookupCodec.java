package dev.corrosion.protocol;

import dev.corrosion.feature.Feature;
import dev.corrosion.protocol.sync.LookupMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Encodes and decodes each {@link LookupMessage}. */
final class LookupCodec {

    /** The size of a frame. */
    private static final int MAX_INFLATED_BYTES = 16 << 20;

    private LookupCodec() {}

    static void write(ByteWriter out, LookupMessage message) {
        if (message instanceof LookupMessage.Request request) {
            out.type(MessageType.LOOKUP_REQUEST);
            out.fixed64(request.follower());
            out.varint(request.number());
            out.varint(request.since());
            out.list(request.tables(), out::text);
            Wire.writeVersions(out, request.wanted());
        } else if (message instanceof LookupMessage.Rows rows) {
            out.type(MessageType.LOOKUP_ROWS);
            ByteWriter body = new ByteWriter(1024);
            body.text(rows.table());
            body.list(rows.columns(), body::text);
            body.bool(rows.replaces());
            body.list(rows.written(), row -> writeRow(body, row));
            body.list(rows.deleted(), key -> writeRow(body, key));
            out.varint(body.size());
            out.blob(Zlib.deflate(body.toBytes()));
        } else if (message instanceof LookupMessage.End end) {
            out.type(MessageType.LOOKUP_END);
            out.bool(end.complete());
            SyncCodec.writeHolds(out, end.versions());
            if (!end.unrelated().isEmpty()) {
                out.field(Feature.UNRELATED_VERSIONS, field -> Wire.writeVersions(field, end.unrelated()));
            }
        }
    }

    static LookupMessage.Request readRequest(ByteReader in) {
        return new LookupMessage.Request(
                in.fixed64(), in.number(), in.number(), in.list(1, in::text), Wire.readVersions(in));
    }

    static LookupMessage.Rows readRows(ByteReader in) {
        long size = in.number();
        if (size > MAX_INFLATED_BYTES) {
            throw new ProtocolException(
                    "rows that inflate to " + size + " bytes, but at most " + MAX_INFLATED_BYTES + " are allowed");
        }
        ByteReader body = new ByteReader(Zlib.inflate(in.blob(), (int) size));
        LookupMessage.Rows rows = new LookupMessage.Rows(
                body.text(),
                body.list(1, body::text),
                body.bool(),
                body.list(1, () -> readRow(body)),
                body.list(1, () -> readRow(body)));
        body.end();
        return rows;
    }

    static LookupMessage.End readEnd(ByteReader in) {
        ByteReader field = in.field(Feature.UNRELATED_VERSIONS);
        return new LookupMessage.End(
                in.bool(), SyncCodec.readHolds(in), field == null ? Map.of() : Wire.readVersions(field));
    }

    private static void writeRow(ByteWriter out, List<@Nullable Object> row) {
        out.varint(row.size());
        for (Object value : row) {
            ChangeCodec.writeValue(out, value);
        }
    }

    private static List<@Nullable Object> readRow(ByteReader in) {
        List<@Nullable Object> row = new ArrayList<>();
        for (int left = in.count(1); left > 0; left--) {
            row.add(ChangeCodec.readValue(in));
        }
        return row;
    }
}
