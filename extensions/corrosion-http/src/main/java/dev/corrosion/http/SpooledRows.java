package dev.corrosion.http;

import dev.corrosion.CorrosionException;
import dev.corrosion.Row;
import dev.corrosion.client.protocol.Operation;
import dev.corrosion.internal.FileMode;
import dev.corrosion.memory.HeapMeter;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Result of a client's query. All but its first part waits in a file, so that a slow client holds neither memory nor a read connection. */
final class SpooledRows implements AutoCloseable {
    private static final int PART_BYTES = 128 << 10;
    private static final int VALUE_BYTES = 24;
    private static final long MAX_ROW_BYTES = 32 << 20;
    private static final long MAX_TOTAL_BYTES = 1 << 30;

    private final Supplier<Path> database;
    private final AtomicLong total;
    private final List<Row> first = new ArrayList<>();
    private List<String> columns = List.of();
    private long firstBytes;
    private long reserved;
    private long limit;
    private long rowsInFile;
    private boolean closed;
    private @Nullable FileChannel file;
    private @Nullable DataOutputStream out;
    private @Nullable DataInputStream in;

    /** @param total bytes in the files of all results */
    SpooledRows(Supplier<Path> database, AtomicLong total) {
        this.database = database;
        this.total = total;
    }

    synchronized void add(Row row) {
        if (closed) {
            throw new CorrosionException("the query was cancelled");
        }
        long bytes = size(row);
        if (bytes > MAX_ROW_BYTES) {
            throw new CorrosionException("a row of the result exceeds " + (MAX_ROW_BYTES >> 20) + " MiB: select less");
        }
        columns = row.columns();
        firstBytes += bytes;
        if (firstBytes <= PART_BYTES) {
            first.add(row);
            return;
        }
        try {
            DataOutputStream to = out == null ? open() : out;
            int before = to.size();
            for (int i = 0; i < columns.size(); i++) {
                write(to, row.get(i));
            }
            rowsInFile++;
            reserved += to.size() - before;
            if (total.addAndGet((long) to.size() - before) > limit) {
                throw new CorrosionException("the results that wait for clients exceed " + (limit >> 20)
                        + " MiB: add a WHERE or a LIMIT, or try again later");
            }
        } catch (IOException e) {
            throw failure(e);
        }
    }

    private DataOutputStream open() throws IOException {
        Path beside = database.get();
        limit = Math.min(MAX_TOTAL_BYTES, Files.getFileStore(beside).getUsableSpace() / 2);
        file = FileMode.openPrivate(
                beside.resolveSibling("result-" + UUID.randomUUID()),
                StandardOpenOption.CREATE_NEW,
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE);
        out = new DataOutputStream(new BufferedOutputStream(Channels.newOutputStream(file)));
        return out;
    }

    synchronized boolean isInMemory() {
        return file == null;
    }

    /** Returns the next part, which is empty after the last one. */
    synchronized Operation.Rows next() {
        List<Row> rows = new ArrayList<>(first);
        first.clear();
        if (rows.isEmpty() && !closed && file != null && out != null) {
            try {
                if (in == null) {
                    out.flush();
                    in = new DataInputStream(new BufferedInputStream(Channels.newInputStream(file.position(0))));
                }
                for (long bytes = 0; bytes < PART_BYTES && rowsInFile > 0; rowsInFile--) {
                    @Nullable Object[] values = new @Nullable Object[columns.size()];
                    for (int i = 0; i < values.length; i++) {
                        try (HeapMeter meter = new HeapMeter()) {
                            values[i] = read(in, meter);
                        }
                    }
                    Row row = Row.of(columns, values);
                    rows.add(row);
                    bytes += size(row);
                }
            } catch (IOException e) {
                throw failure(e);
            }
        }
        return new Operation.Rows(rows);
    }

    private static long size(Row row) {
        long bytes = 0;
        for (int i = 0; i < row.columns().size(); i++) {
            Object value = row.get(i);
            bytes += VALUE_BYTES
                    + (value instanceof String text ? text.length() : value instanceof byte[] blob ? blob.length : 0L);
        }
        return bytes;
    }

    private static void write(DataOutputStream to, @Nullable Object value) throws IOException {
        if (value == null) {
            to.writeByte('N');
        } else if (value instanceof Long number) {
            to.writeByte('I');
            to.writeLong(number);
        } else if (value instanceof Double number) {
            to.writeByte('R');
            to.writeDouble(number);
        } else {
            byte[] bytes = value instanceof String text ? text.getBytes(StandardCharsets.UTF_8) : (byte[]) value;
            to.writeByte(value instanceof String ? 'T' : 'B');
            to.writeInt(bytes.length);
            to.write(bytes);
        }
    }

    private static @Nullable Object read(DataInputStream from, HeapMeter meter) throws IOException {
        return switch (from.readByte()) {
            case 'I' -> from.readLong();
            case 'R' -> from.readDouble();
            case 'T' -> new String(bytes(from, meter), StandardCharsets.UTF_8);
            case 'B' -> bytes(from, meter);
            default -> null;
        };
    }

    private static byte[] bytes(DataInputStream from, HeapMeter meter) throws IOException {
        int length = from.readInt();
        meter.reserve(3L * length);
        return from.readNBytes(length);
    }

    private static CorrosionException failure(IOException e) {
        return new CorrosionException("the agent cannot keep a large result in its data directory: " + e, e);
    }

    @Override
    public synchronized void close() {
        closed = true;
        total.addAndGet(-reserved);
        reserved = 0;
        try {
            if (file != null) {
                file.close();
            }
        } catch (IOException e) {
            throw failure(e);
        }
    }
}
