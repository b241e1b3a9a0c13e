package dev.corrosion.node.snapshot;

import dev.corrosion.CorrosionException;
import dev.corrosion.CorrosionOptions.SchemaSource;
import dev.corrosion.crdt.ReplicatedTable;
import dev.corrosion.crdt.replica.ReplacedRow;
import dev.corrosion.internal.BackupChecksum;
import dev.corrosion.internal.Directories;
import dev.corrosion.internal.NodeLog;
import dev.corrosion.internal.Sha256;
import dev.corrosion.internal.SlicedIo;
import dev.corrosion.schema.TableOrigin;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Files beside the database with the rows that snapshots have left out. Only an operator deletes them. A file is named
 * after its content, so an installation that is repeated after a crash adds none. Thread-safe.
 */
public final class LeftOutFiles {

    private static final NodeLog log = new NodeLog(LeftOutFiles.class);

    /** With this many files, no snapshot is installed that would need another. */
    static final int MAX_FILES = 100;

    private static final int MAX_WARNINGS = 10;
    private static final int HASH_DIGITS = 16;
    private static final String SUFFIX = ".db";

    private final Path directory;
    private final Supplier<@Nullable List<SchemaSource>> schema;
    private final String prefix;

    /** The warning about each file. */
    private final Map<Path, String> files = new ConcurrentSkipListMap<>();

    /** Finds the files of earlier runs. */
    public LeftOutFiles(Path database, Supplier<@Nullable List<SchemaSource>> schema) {
        this.schema = schema;
        this.directory = Objects.requireNonNull(database.toAbsolutePath().getParent());
        this.prefix = database.getFileName() + "-left-out-";
        try (Stream<Path> all = Files.list(directory)) {
            all.filter(this::isSaved).forEach(file -> files.put(file, describe(file)));
        } catch (IOException e) {
            log.warn("Failed to look for files of left-out rows in {}: {}", directory, e.toString());
        }
        warnings().forEach(warning -> log.warn("{}", warning));
    }

    private boolean isSaved(Path file) {
        String name = file.getFileName().toString();
        return name.startsWith(prefix) && name.endsWith(SUFFIX);
    }

    /** Begins a file. One at a time. */
    LeftOutFile begin(Connection source, List<ReplicatedTable> tables) {
        return new LeftOutFile(
                directory.resolve(prefix + "partial"),
                source,
                tables,
                TableOrigin.rewritten(Objects.requireNonNullElse(schema.get(), List.of())));
    }

    /**
     * Flushes a file that has rows, and gives it its final name.
     *
     * @throws CorrosionException if it is not safely on the disk
     */
    void keep(LeftOutFile rows) {
        if (rows.rows() == 0) {
            return;
        }
        try {
            Path partial = rows.finish();
            BackupChecksum.add(partial);
            Path file = directory.resolve(prefix + hash(partial) + SUFFIX);
            forgetDeleted();
            if (files.size() >= MAX_FILES && !files.containsKey(file)) {
                throw new IOException("it has " + files.size() + " files " + prefix + "*" + SUFFIX
                        + "; restore their rows or move them away");
            }
            Directories.replace(partial, file);
            files.put(file, describe(file));
            log.warn("{} (rows: {})", files.get(file), rows.rows());
        } catch (SQLException | IOException e) {
            throw notSaved(directory, e);
        }
    }

    private static String hash(Path file) throws IOException {
        MessageDigest digest = Sha256.newDigest();
        try (InputStream in = new DigestInputStream(SlicedIo.input(file), digest)) {
            in.transferTo(OutputStream.nullOutputStream());
        }
        return HexFormat.of().formatHex(digest.digest()).substring(0, HASH_DIGITS);
    }

    /** Saves rows in a file of their own, and returns how many. On the writer thread. */
    public long save(Connection source, List<ReplicatedTable> tables, List<ReplacedRow> rows) throws SQLException {
        try (LeftOutFile file = begin(source, tables)) {
            for (ReplacedRow row : rows) {
                file.add(row.table(), row.pk(), row.row());
            }
            keep(file);
            return file.rows();
        }
    }

    static CorrosionException notSaved(Path place, Exception cause) {
        return new CorrosionException(
                "the database stays as it is, because the rows that the snapshot leaves out cannot be saved in " + place
                        + ": " + cause,
                cause);
    }

    private void forgetDeleted() {
        files.keySet().removeIf(Files::notExists);
    }

    /** Returns a line for each file that still exists. */
    public List<String> warnings() {
        forgetDeleted();
        List<String> lines = new ArrayList<>(files.values());
        if (lines.size() > MAX_WARNINGS) {
            int more = lines.size() - MAX_WARNINGS;
            lines.subList(MAX_WARNINGS, lines.size()).clear();
            lines.add("more files " + directory.resolve(prefix) + "*" + SUFFIX + " with left-out rows: " + more);
        }
        return lines;
    }

    private static String describe(Path file) {
        LeftOutFile.Content content;
        try {
            content = LeftOutFile.read(file);
        } catch (SQLException e) {
            return "the file " + file + " has rows that were left out of a snapshot, but cannot be read: " + e;
        }
        String database = content.database() == null ? "" : " --database " + argument(content.database());
        return "rows were left out when data was merged after a long separation, because they were deleted or"
                + " overwritten on the other side. They are saved in " + file + ". To bring them back, run: "
                + content.tables().stream()
                        .map(table -> "corrosion restore " + argument(file.toString()) + " --table " + argument(table)
                                + database)
                        .collect(Collectors.joining(" ; "))
                + " (--dry-run shows the rows, and --overwrite also restores those that exist with other values)."
                + " Delete the file to end this warning";
    }

    /** Quotes a text for a shell, if it needs that. */
    private static String argument(String text) {
        return text.matches("[\\w./:-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
    }
}
