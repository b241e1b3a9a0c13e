package dev.corrosion.store;

import dev.corrosion.sql.PlainSql;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;

/** Changes files as a failing disk does. */
public final class DiskDamage {

    public static final int PAGE = 4096;

    private DiskDamage() {}

    public static void truncate(Path file, long size) {
        try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw")) {
            out.setLength(size);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public static void zero(Path file, long from, int bytes) {
        try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw")) {
            out.seek(from);
            out.write(new byte[(int) Math.min(bytes, out.length() - from)]);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Zeroes the leaf of a table or index that is in the middle of its keys, after moving the WAL into the file. */
    public static void zeroLeaf(Path database, String table) throws SQLException {
        List<Long> leaves;
        try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + database)) {
            PlainSql.execute(connection, List.of("PRAGMA busy_timeout = 60000", "PRAGMA wal_checkpoint(TRUNCATE)"));
            String select = "SELECT pageno FROM dbstat WHERE name = ? AND pagetype = 'leaf' ORDER BY path";
            leaves = PlainSql.list(connection, select, row -> row.getLong(1), table);
        }
        zero(database, (leaves.get(leaves.size() / 2) - 1) * PAGE, PAGE);
    }

    public static Path beside(Path database, String suffix) {
        return database.resolveSibling(database.getFileName() + suffix);
    }
}
