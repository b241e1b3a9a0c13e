package dev.corrosion.internal;

import dev.corrosion.CorrosionException;
import dev.corrosion.Row;
import dev.corrosion.memory.HeapMeter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The result of a query, read at once and taken in parts. Parts for which memory has no room wait in a file, so a slow reader holds
 * neither much memory nor a snapshot.
 */
public final class SpooledRows implements AutoCloseable {

    private static final int PART_BYTES = 128 << 10;
    private static final int ROW_BYTES = 48;
    private static final long MIN_FILE_LIMIT = 1 << 30;

    /** What several results share, besides the first and the last part of each. */
    public static final class Room {

        private final long memory;
        private final long memoryWithoutFile;
        private final long maxRow;
        private final AtomicLong inMemory = new AtomicLong();
        private final AtomicLong inFiles = new AtomicLong();

        /**
         * @param memory bytes in memory beyond which files are used
         * @param memoryWithoutFile bytes in memory beyond which a query fails if it cannot use a file
         * @param maxRow bytes of one row
         */
        public Room(long memory, long memoryWithoutFile, long maxRow) {
            this.memory = memory;
            this.memoryWithoutFile = memoryWithoutFile;
            this.maxRow = maxRow;
        }
    }

    /**
     * @param rows null if they are in the file
     * @param bytes what is taken from the room
     */
    private record Part(@Nullable List<Row> rows, int count, long bytes) {}

    private final Room room;
    private final Queue<Part> parts = new ArrayDeque<>(1);
    private @Nullable Path directory;
    private List<String> columns = List.of();
    private List<Row> last = new ArrayList<>();
    private long lastBytes;
    private @Nullable RowFile file;
    private long fileLimit;
    private long fileBytes;

    /** Why no more is written to the file. */
    private @Nullable String fileProblem;

    private boolean closed;

    public SpooledRows(Room room) {
        this.room = room;
    }

    /** Uses the directory of this file instead of that for temporary files, which may be in memory. */
    public synchronized void keepBeside(Path database) {
        directory = database.toAbsolutePath().getParent();
    }

    /** Adds a row. Throws a {@link CorrosionException} if there is no room for it, or this is closed. */
    public synchronized void add(Row row) {
        if (closed) {
            throw new CorrosionException("the query was cancelled");
        }
        long bytes = ROW_BYTES;
        for (int i = 0; i < row.columns().size(); i++) {
            bytes += HeapMeter.sizeOf(row.get(i));
        }
        if (bytes > room.maxRow) {
            throw new CorrosionException("a row of the result exceeds " + (room.maxRow >> 20) + " MiB: select less");
        }
        if (lastBytes + bytes > PART_BYTES && !last.isEmpty()) {
            endPart();
        }
        columns = row.columns();
        last.add(row);
        lastBytes += bytes;
        if (lastBytes > PART_BYTES) {
            endPart();
        }
    }

    private void endPart() {
        if (parts.isEmpty() && lastBytes <= PART_BYTES) {
            parts.add(new Part(last, last.size(), 0));
        } else if (!keep(room.memory) && !write() && !keep(room.memoryWithoutFile)) {
            throw new CorrosionException(fileProblem + ": add a WHERE or a LIMIT, or try again later");
        }
        last = new ArrayList<>();
        lastBytes = 0;
    }

    private boolean keep(long limit) {
        boolean fits = take(room.inMemory, limit);
        if (fits) {
            parts.add(new Part(last, last.size(), lastBytes));
        }
        return fits;
    }

    private boolean take(AtomicLong used, long limit) {
        long bytes = lastBytes;
        return used.getAndUpdate(before -> before + bytes > limit ? before : before + bytes) + bytes <= limit;
    }

    private boolean write() {
        if (fileProblem != null) {
            return false;
        }
        try {
            RowFile to = file == null ? open() : file;
            if (!take(room.inFiles, fileLimit)) {
                fileProblem = "the results that wait for their readers exceed " + (fileLimit >> 20) + " MiB";
                return false;
            }
            fileBytes += lastBytes;
            to.write(last);
            parts.add(new Part(null, last.size(), 0));
            return true;
        } catch (IOException e) {
            fileProblem = "a large result cannot be kept in a file (" + e + ")";
            return false;
        }
    }

    private RowFile open() throws IOException {
        Path place = directory == null ? Path.of(System.getProperty("java.io.tmpdir")) : directory;
        // The database needs the disk more.
        long spare = Files.getFileStore(place).getUsableSpace() / 2;
        fileLimit = Math.min(Math.max(MIN_FILE_LIMIT, room.memoryWithoutFile), spare);
        file = new RowFile(place);
        return file;
    }

    /** Returns whether {@link #next} reads no file. */
    public synchronized boolean isInMemory() {
        return file == null;
    }

    /** Returns the next part, which is empty after the last one. All rows must have been added. */
    public synchronized List<Row> next() {
        Part part = parts.poll();
        if (part == null) {
            List<Row> rest = last;
            last = new ArrayList<>();
            return rest;
        }
        room.inMemory.addAndGet(-part.bytes());
        try {
            return part.rows() == null ? Objects.requireNonNull(file).read(columns, part.count()) : part.rows();
        } catch (IOException e) {
            throw new CorrosionException("a large result cannot be read from its file: " + e, e);
        }
    }

    /** Drops all rows, so that the query can run again. */
    public synchronized void clear() {
        parts.forEach(part -> room.inMemory.addAndGet(-part.bytes()));
        parts.clear();
        last = new ArrayList<>();
        lastBytes = 0;
        room.inFiles.addAndGet(-fileBytes);
        fileBytes = 0;
        fileProblem = null;
        Quietly.close(file);
        file = null;
    }

    @Override
    public synchronized void close() {
        closed = true;
        clear();
    }
}
