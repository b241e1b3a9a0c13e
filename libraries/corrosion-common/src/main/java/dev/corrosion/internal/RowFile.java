package dev.corrosion.internal;

import dev.corrosion.Row;
import dev.corrosion.memory.HeapMeter;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** A temporary file of rows, which are read in the order in which they were written. It is gone when it is closed. */
final class RowFile implements Closeable {

    private final FileChannel file;
    private final DataOutputStream out;
    private @Nullable DataInputStream in;

    RowFile(Path directory) throws IOException {
        file = FileMode.openPrivate(
                directory.resolve("result-" + UUID.randomUUID()),
                StandardOpenOption.CREATE_NEW,
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE);
        out = new DataOutputStream(new BufferedOutputStream(SlicedIo.output(file)));
    }

    /** After a failure, the rows of earlier calls can still be read. */
    void write(List<Row> rows) throws IOException {
        for (Row row : rows) {
            for (int i = 0; i < row.columns().size(); i++) {
                write(row.get(i));
                if (row.get(i) instanceof Number) {
                    BigDecimal decimal = row.decimal(i);
                    write(decimal == null ? null : decimal.toPlainString());
                }
            }
        }
        out.flush();
    }

    private void write(@Nullable Object value) throws IOException {
        if (value == null) {
            out.writeByte('N');
        } else if (value instanceof Long number) {
            out.writeByte('I');
            out.writeLong(number);
        } else if (value instanceof Double number) {
            out.writeByte('R');
            out.writeDouble(number);
        } else {
            byte[] bytes = value instanceof String text ? text.getBytes(StandardCharsets.UTF_8) : (byte[]) value;
            out.writeByte(value instanceof String ? 'T' : 'B');
            out.writeInt(bytes.length);
            out.write(bytes);
        }
    }

    /** Reads the next rows. Nothing may be written afterwards. */
    List<Row> read(List<String> columns, int count) throws IOException {
        if (in == null) {
            in = new DataInputStream(new BufferedInputStream(SlicedIo.input(file.position(0))));
        }
        List<Row> rows = new ArrayList<>(count);
        while (rows.size() < count) {
            @Nullable Object[] values = new @Nullable Object[columns.size()];
            @Nullable Object[] digits = new @Nullable Object[values.length];
            for (int i = 0; i < values.length; i++) {
                values[i] = read(in);
                digits[i] = values[i] instanceof Number ? read(in) : null;
            }
            rows.add(Row.of(columns, values)
                    .withDecimals((row, i) -> digits[i] instanceof String text ? new BigDecimal(text) : null));
        }
        return rows;
    }

    private static @Nullable Object read(DataInputStream from) throws IOException {
        return switch (from.readByte()) {
            case 'I' -> from.readLong();
            case 'R' -> from.readDouble();
            case 'T' -> new String(bytes(from), StandardCharsets.UTF_8);
            case 'B' -> bytes(from);
            default -> null;
        };
    }

    private static byte[] bytes(DataInputStream from) throws IOException {
        int length = from.readInt();
        try (HeapMeter meter = new HeapMeter()) {
            meter.reserve(3L * length);
            return from.readNBytes(length);
        }
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
