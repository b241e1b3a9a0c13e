package dev.corrosion.store.file;

import dev.corrosion.CorrosionException;
import dev.corrosion.internal.SqliteUri;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.store.sqlite.ConnectionFactory;
import dev.corrosion.store.sqlite.Indexes;
import dev.corrosion.store.sqlite.NativeLibrary;
import dev.corrosion.store.sqlite.SqlErrors;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.sqlite.SQLiteConfig;

/** Finds proof that a database file is damaged. A full disk, a lock, a failed read or a row that violates a CHECK is none. */
public final class FileCheck {

    /**
     * Page cache of a check. Comparing indexes with their tables reads pages in random order, so it reads a larger file many times
     * over.
     */
    public static final int CACHE_BYTES = 16 << 20;

    private static final int MAX_LINES = 10_000;
    private static final int READ_BYTES = 4096;

    /** SQLite stores nothing at this offset, and locks bytes there, which Windows then refuses to read. */
    private static final long LOCK_PAGE = 1L << 30;

    /** With those about indexes, the findings that matter. Others concern constraints, or the content of virtual tables. */
    private static final Pattern DAMAGE = Pattern.compile("^\\*\\*\\* in database|^row not in PRIMARY KEY order");

    /** SQLite lists a failed read among the damage, and then misses the pages behind it. The code 11 is its own for damage. */
    private static final Pattern FAILED_READ =
            Pattern.compile("unable to get the page\\. error code=(?!11\\b)|failed to get page");

    private FileCheck() {}

    /** One look at a database. */
    public interface Check {
        Optional<Finding> run() throws SQLException, IOException;
    }

    /**
     * Returns what a check finds both before and after all bytes of the files were read without SQLite, which reports a failed read
     * (EIO) as damage.
     *
     * @throws IOException if reads fail, so that nothing is known about the content
     * @throws SQLException if the file cannot be checked for another reason
     */
    public static Optional<Finding> confirmed(Path file, Check check) throws SQLException, IOException {
        Optional<Finding> first = attempt(check);
        if (first.isEmpty()) {
            return first;
        }
        requireReadable(file);
        Optional<Finding> second = attempt(check);
        if (second.isPresent()) {
            requireReadable(file);
            // The text may differ, since a running node writes meanwhile.
            if (second.get().kind() != first.get().kind()) {
                throw new IOException("two checks disagree: " + first.get().text() + "; "
                        + second.get().text());
            }
        }
        return second;
    }

    private static Optional<Finding> attempt(Check check) throws SQLException, IOException {
        try {
            return check.run();
        } catch (SQLException | CorrosionException e) {
            if (SqlErrors.isDamaged(e)) {
                return Optional.of(Finding.ofContent(SqlErrors.reasonIn(e)));
            }
            if (SqlErrors.isFatal(e)) {
                throw new IOException(SqlErrors.reasonIn(e), e);
            }
            throw e;
        }
    }

    /** Reads a database and its WAL page by page. That drops SQLite's locks on an open file, until {@link FileGuard} renews them. */
    public static void requireReadable(Path file) throws IOException {
        ByteBuffer page = ByteBuffer.allocate(READ_BYTES);
        for (Path part : List.of(file, Path.of(file + "-wal"))) {
            if (Files.notExists(part)) {
                continue;
            }
            try (FileChannel channel = FileChannel.open(part)) {
                long size = channel.size();
                for (long at = 0; at < size; at += READ_BYTES) {
                    if (at != LOCK_PAGE) {
                        channel.read(page.clear(), at);
                    }
                }
            }
        }
    }

    /**
     * Reads each page once or twice, and compares the size of each index with that of its table. A finding is proof only when it is
     * {@link #confirmed}.
     *
     * @param thorough whether the entries of the indexes are compared too; see {@link #CACHE_BYTES}
     * @throws SQLException if the file cannot be checked for another reason
     */
    public static Optional<Finding> find(Connection connection, boolean thorough) throws SQLException {
        List<String> report = new ArrayList<>();
        try {
            long cache = PlainSql.number(connection, "PRAGMA cache_size");
            PlainSql.execute(connection, "PRAGMA shrink_memory"); // cached pages would hide damage
            try {
                if (thorough) {
                    PlainSql.execute(connection, "PRAGMA cache_size = " + -(CACHE_BYTES + CACHE_BYTES / 8) / 1024);
                }
                PlainSql.forEach(
                        connection, "PRAGMA quick_check(" + MAX_LINES + ")", row -> report.add(row.getString(1)));
                // The comparison would fail at a damaged page of an index just as at one of a table.
                if (thorough && faults(report).isEmpty()) {
                    report.addAll(PlainSql.texts(connection, "PRAGMA integrity_check(" + MAX_LINES + ")"));
                }
            } finally {
                PlainSql.execute(connection, "PRAGMA cache_size = " + cache);
            }
            List<String> lines = faults(report);
            if (lines.isEmpty()) {
                return Optional.empty();
            }
            boolean unfinished =
                    lines.size() >= MAX_LINES && lines.get(MAX_LINES - 1).startsWith("Tree ");
            return Optional.of(unfinished ? Finding.ofContent(lines.get(0)) : Finding.of(connection, lines));
        } catch (SQLException e) {
            List<String> lines = faults(report);
            if (SqlErrors.isDamaged(e) || (SqlErrors.isCausedByRow(e) && !lines.isEmpty())) {
                return Optional.of(
                        lines.isEmpty() ? Finding.ofContent(SqlErrors.reason(e)) : Finding.ofRows(lines.get(0), lines));
            }
            throw e;
        }
    }

    static List<String> faults(List<String> report) throws SQLException {
        List<String> lines = report.stream()
                .filter(DAMAGE.asPredicate().or(line -> Indexes.mismatchIn(line).isPresent()))
                .flatMap(String::lines)
                .filter(line -> !line.startsWith("***"))
                .toList();
        for (String line : lines) {
            if (FAILED_READ.matcher(line).find()) {
                throw new SQLException(line, null, SqlErrors.IO_ERROR);
            }
        }
        return lines;
    }

    /** Returns whether the writer has ended because the file has lost its header, which a check that reads the WAL may not notice. */
    public static boolean isProof(Throwable writerFailure) {
        return writerFailure instanceof FileLostException && SqlErrors.isDamaged(writerFailure);
    }

    /** Opens a database so that neither it nor its WAL can change. The file must not be empty, or SQLite deletes the WAL. */
    public static Connection openUnchanged(Path file) throws SQLException {
        SQLiteConfig config = new SQLiteConfig();
        config.setReadOnly(true);
        config.setBusyTimeout(ConnectionFactory.BUSY_TIMEOUT_MILLIS);
        return NativeLibrary.connect(config, file.toString());
    }

    /** Opens a database file as if it had no WAL. */
    public static Connection openWithoutWal(Path file) throws SQLException {
        SQLiteConfig config = new SQLiteConfig();
        config.setReadOnly(true);
        return NativeLibrary.connect(config, SqliteUri.of(file) + "?immutable=1");
    }

    /** Makes a connection of {@link #openUnchanged} read as much as it can of a file that is too short or has a damaged schema. */
    public static void tolerateDamage(Connection connection) throws SQLException {
        PlainSql.execute(connection, List.of("PRAGMA writable_schema = ON", "PRAGMA cell_size_check = ON"));
    }
}
