package dev.corrosion.store.file;

import dev.corrosion.internal.UnpackedSqlite;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.store.sqlite.ConnectionFactory;
import dev.corrosion.store.sqlite.SqlErrors;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.sqlite.SQLiteConfig;

/** Finds proof that a database file is damaged. A full disk, a lock, a failed read or a row that violates a CHECK is none. */
public final class FileCheck {

    /** Findings that only damage causes. Others concern constraints, or the content of virtual tables. */
    private static final Pattern DAMAGE = Pattern.compile(
            "^\\*\\*\\* in database|^row \\d+ missing from index|^wrong # of entries in index|^row not in PRIMARY KEY order");

    /** SQLite lists a failed read among the damage, and then misses the pages behind it. The code 11 is its own for damage. */
    private static final Pattern FAILED_READ =
            Pattern.compile("unable to get the page\\. error code=(?!11\\b)|failed to get page");

    private FileCheck() {}

    /**
     * Reads all pages, and returns the first damage. It is proof only if a second check finds it again: SQLite also reports some failed
     * reads of the operating system as damage.
     *
     * @param thorough whether indexes are compared with their tables, too, which finds intact pages of another time
     * @throws SQLException if the file cannot be checked for another reason
     */
    public static Optional<String> damage(Connection connection, boolean thorough) throws SQLException {
        try {
            PlainSql.execute(connection, "PRAGMA shrink_memory"); // cached pages would hide it
            return firstDamage(PlainSql.texts(connection, thorough ? "PRAGMA integrity_check" : "PRAGMA quick_check"));
        } catch (SQLException e) {
            if (SqlErrors.isDamaged(e)) {
                return Optional.of(SqlErrors.reason(e));
            }
            throw e;
        }
    }

    static Optional<String> firstDamage(List<String> findings) throws SQLException {
        List<String> lines = findings.stream()
                .filter(DAMAGE.asPredicate())
                .flatMap(String::lines)
                .filter(line -> !line.startsWith("***"))
                .toList();
        for (String line : lines) {
            if (FAILED_READ.matcher(line).find()) {
                throw new SQLException(line, null, SqlErrors.IO_ERROR);
            }
        }
        return lines.stream().findFirst();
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
        return UnpackedSqlite.deleteAfter(config.createConnection("jdbc:sqlite:" + file));
    }

    /** Opens a database file as if it had no WAL. */
    public static Connection openWithoutWal(Path file) throws SQLException {
        SQLiteConfig config = new SQLiteConfig();
        config.setReadOnly(true);
        return UnpackedSqlite.deleteAfter(config.createConnection("jdbc:sqlite:" + file.toUri() + "?immutable=1"));
    }

    /** Makes a connection of {@link #openUnchanged} read as much as it can of a file that is too short or has a damaged schema. */
    public static void tolerateDamage(Connection connection) throws SQLException {
        PlainSql.execute(connection, List.of("PRAGMA writable_schema = ON", "PRAGMA cell_size_check = ON"));
    }
}
