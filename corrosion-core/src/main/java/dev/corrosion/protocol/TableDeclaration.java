package dev.corrosion.protocol;

import dev.corrosion.ledger.Fingerprint;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * A table as a release of an application has declared it.
 *
 * @param application empty if it has no name
 * @param since when it was first declared so, in milliseconds since 1970. Orders declarations; no row depends on it
 */
public record TableDeclaration(String application, TableShape shape, long since) {

    public TableDeclaration {
        TableShape.requireText(application);
    }

    /** Returns a hash of application and shape. */
    public long id() {
        return Fingerprint.of(ByteBuffer.wrap(new TableDeclaration(application, shape, 0).bytes()))
                .high();
    }

    /** Returns the form in messages and in the database. */
    public byte[] bytes() {
        ByteWriter out = new ByteWriter(256);
        out.text(application);
        out.text(shape.name());
        out.list(shape.columns(), column -> {
            out.text(column.name());
            out.text(column.type());
            out.u8(column.key());
            out.text(column.defaultValue());
            out.text(column.collation());
            out.text(column.constraints());
        });
        out.bool(shape.withoutRowid());
        out.varint(since);
        return out.toBytes();
    }

    /** Reads {@link #bytes}. */
    public static TableDeclaration of(byte[] bytes) {
        ByteReader in = new ByteReader(bytes);
        String application = in.text();
        String table = in.text();
        int count = in.count(6);
        if (count > TableShape.MAX_COLUMNS) {
            throw new ProtocolException("a table with " + count + " columns");
        }
        List<TableShape.Column> columns = in.repeat(
                count, () -> new TableShape.Column(in.text(), in.text(), in.u8(), in.text(), in.text(), in.text()));
        return new TableDeclaration(application, new TableShape(table, columns, in.bool()), in.number());
    }
}
