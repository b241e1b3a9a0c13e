package dev.corrosion.protocol;

import dev.corrosion.ledger.Fingerprint;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * A table as a release of an application has declared it.
 *
 * @param application empty if it has no name
 * @param since when it was first declared so, in milliseconds since 1970. Orders declarations; no row depends on it
 * @param shared whether other applications may declare the table too
 */
public record TableDeclaration(String application, TableShape shape, long since, boolean shared) {

    /**
     * Follows the constraints of the first key column if the table is shared. Nodes of each release pass that text on unchanged, and
     * those that do not know the mark ignore white space when they compare.
     */
    private static final String SHARED = "\n";

    public TableDeclaration {
        TableShape.requireText(application);
    }

    public TableDeclaration(String application, TableShape shape, long since) {
        this(application, shape, since, false);
    }

    /** Returns a hash of all but the time. */
    public long id() {
        return Fingerprint.of(ByteBuffer.wrap(new TableDeclaration(application, shape, 0, shared).bytes()))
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
            out.text(shared && column.key() == 1 ? marked(column.constraints()) : column.constraints());
        });
        out.bool(shape.withoutRowid());
        out.varint(since);
        return out.toBytes();
    }

    private static String marked(String constraints) {
        return constraints.substring(0, Math.min(constraints.length(), TableShape.MAX_TEXT - 1)) + SHARED;
    }

    private static boolean isMarked(TableShape.Column column) {
        return column.key() == 1 && column.constraints().endsWith(SHARED);
    }

    private static TableShape.Column unmarked(TableShape.Column column) {
        String constraints = column.constraints();
        return isMarked(column)
                ? new TableShape.Column(
                        column.name(),
                        column.type(),
                        column.key(),
                        column.defaultValue(),
                        column.collation(),
                        constraints.substring(0, constraints.length() - 1))
                : column;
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
        TableShape shape = new TableShape(
                table, columns.stream().map(TableDeclaration::unmarked).toList(), in.bool());
        return new TableDeclaration(
                application, shape, in.number(), columns.stream().anyMatch(TableDeclaration::isMarked));
    }
}
