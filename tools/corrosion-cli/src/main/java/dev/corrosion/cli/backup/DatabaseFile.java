package dev.corrosion.cli.backup;

import dev.corrosion.CorrosionException;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.internal.SqliteUri;
import dev.corrosion.internal.WalFile;
import dev.corrosion.node.damage.OldWal;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.sql.SqlConsumer;
import dev.corrosion.sql.SqlValues;
import dev.corrosion.store.sqlite.NativeLibrary;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteConfig;
import org.sqlite.SQLiteErrorCode;

/** Reads the database file of a node that is stopped, or of a backup. */
public final class DatabaseFile {

    /** Size of text and BLOBs at which a part ends early, so that it fits into memory and into one request. */
    private static final long PART_BYTES = 512 << 10;

    private DatabaseFile() {}

    /** @throws CorrosionException if the file or the query cannot be read */
    static List<Row> query(Path file, Statement query) {
        List<Row> all = new ArrayList<>();
        read(file, query, Integer.MAX_VALUE, all::addAll);
        return all;
    }

    /**
     * Reads the result of a query in parts.
     *
     * @param part maximum number of rows of a part
     * @throws CorrosionException if the file or the query cannot be read
     */
    public static void read(Path file, Statement query, int part, Consumer<List<Row>> receiver) {
        open(file, connection -> read(file, connection, query, part, receiver));
    }

    /** Like {@link #read(Path, Statement, int, Consumer)}, for a file that is open. */
    static void read(Path file, Connection connection, Statement query, int part, Consumer<List<Row>> receiver) {
        try (PreparedStatement select = connection.prepareStatement(query.sql())) {
            SqlValues.bindAll(select, 1, query.parameters());
            rows(select, part, receiver);
        } catch (SQLException e) {
            throw unreadable(file, e);
        }
    }

    /** Returns why the rows of a file may be old or mixed, and what to do; see {@link OldWal#mismatch}. */
    public static Optional<String> mismatchOfWal(Path file) {
        SqliteLibrary.prepare(file);
        return OldWal.mismatch(file);
    }

    /** @throws CorrosionException if the file cannot be read */
    static void open(Path file, SqlConsumer<Connection> work) {
        if (!Files.isRegularFile(file)) {
            throw new CorrosionException("there is no database file " + file);
        }
        if (!Files.isReadable(file)) {
            throw new CorrosionException("this user may not read " + file + "; run the command as its owner");
        }
        SqliteLibrary.prepare(file);
        SQLiteConfig config = new SQLiteConfig();
        config.setBusyTimeout(5_000);
        config.setReadOnly(WalFile.requiresReadOnly(file));
        try (Connection connection = NativeLibrary.connect(config, uri(file))) {
            PlainSql.execute(connection, "PRAGMA query_only = ON");
            PlainSql.execute(connection, "PRAGMA ignore_check_constraints = ON"); // a row that breaks one is no damage
            work.accept(connection);
        } catch (SQLException | IOException e) {
            throw unreadable(file, e);
        }
    }

    private static CorrosionException unreadable(Path file, Exception cause) {
        boolean cannotOpenWal = cause instanceof SQLException e
                && e.getErrorCode() == SQLiteErrorCode.SQLITE_CANTOPEN.code
                && WalFile.requiresReadOnly(file);
        String advice = cannotOpenWal
                ? "; SQLite needs a -shm file to read the WAL, so copy the database and its -wal file into a writable directory"
                : "";
        return new CorrosionException("cannot read " + file + ": " + cause.getMessage() + advice, cause);
    }

    /** Without a log, a file that cannot be changed is read as it is: SQLite would fail to create a WAL, or leave one behind. */
    private static String uri(Path file) throws IOException {
        Path real = file.toRealPath();
        boolean writable = Files.isWritable(real) && Files.isWritable(Objects.requireNonNull(real.getParent()));
        boolean hasLog = Files.exists(Path.of(real + "-wal")) || Files.exists(Path.of(real + "-journal"));
        return SqliteUri.of(real) + (writable || hasLog ? "" : "?immutable=1");
    }

    private static void rows(PreparedStatement select, int part, Consumer<List<Row>> receiver) throws SQLException {
        List<Row> rows = new ArrayList<>();
        try (ResultSet result = select.executeQuery()) {
            List<String> columns = PlainSql.columns(result);
            long bytes = 0;
            while (result.next()) {
                @Nullable Object[] values = new @Nullable Object[columns.size()];
                for (int i = 0; i < values.length; i++) {
                    values[i] = SqlValues.read(result, i + 1);
                    bytes += size(values[i]);
                }
                rows.add(Row.of(columns, values));
                if (rows.size() == part || bytes >= PART_BYTES) {
                    receiver.accept(List.copyOf(rows));
                    rows.clear();
                    bytes = 0;
                }
            }
            receiver.accept(List.copyOf(rows));
        }
    }

    private static int size(@Nullable Object value) {
        if (value instanceof byte[] blob) {
            return blob.length;
        }
        return value instanceof String text ? text.length() : 0;
    }
}
