package dev.corrosion.store.sqlite;

import static dev.corrosion.sql.SqlNames.literal;
import static dev.corrosion.sql.SqlNames.quote;

import dev.corrosion.CorrosionException;
import dev.corrosion.internal.Directories;
import dev.corrosion.internal.FileMode;
import dev.corrosion.internal.NodeLog;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.TableColumn;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.sqlite.SQLiteConfig;

/**
 * Converts a database with UTF-16 text to UTF-8. The sort order of text, and its bytes in a BLOB, depend on the
 * encoding, and must be the same on all nodes. SQLite cannot change the encoding of a file, so the content is written
 * to a new file, which replaces the old one when it is complete. The old file is kept beside it.
 */
final class Utf16Conversion {

    private static final NodeLog log = new NodeLog(Utf16Conversion.class);

    /** Pragmas that are copied unchanged. */
    private static final List<String> SETTINGS = List.of("page_size", "auto_vacuum", "user_version", "application_id");

    private final Connection from;
    private final Connection to;

    private Utf16Conversion(Connection from, Connection to) {
        this.from = from;
        this.to = to;
    }

    static boolean isNeeded(Connection connection) throws SQLException {
        return !pragma(connection, "encoding").equals("UTF-8");
    }

    /**
     * Converts a file that nobody has open.
     *
     * @throws CorrosionException if the conversion fails; the file is unchanged then
     */
    static void run(Path file) {
        Path converted = file.resolveSibling(file.getFileName() + ".utf-8");
        Path original = file.resolveSibling(file.getFileName() + ".utf-16");
        try {
            if (Files.exists(original)) {
                throw new IOException(original + " already exists, and the old file needs this name: move it away");
            }
            Files.deleteIfExists(converted);
            FileMode.createPrivate(converted);
            try (Connection from = NativeLibrary.connect(new SQLiteConfig(), file.toString());
                    Connection to = NativeLibrary.connect(new SQLiteConfig(), converted.toString())) {
                new Utf16Conversion(from, to).copy();
            }
            Directories.flushFile(converted);
            FileMode.of(file).grant(converted);
            Files.createLink(original, file); // keeps a complete database under the old name at any time
            Directories.move(converted, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
            log.warn(
                    "Converted the text of the database {} from UTF-16 to UTF-8; the old file is kept as {}",
                    file,
                    original);
        } catch (SQLException | IOException | UnsupportedOperationException e) {
            throw failure(file, e, converted);
        }
    }

    private static CorrosionException failure(Path file, Exception e, Path converted) {
        try {
            Files.deleteIfExists(converted);
        } catch (IOException deleting) {
            e.addSuppressed(deleting);
        }
        return new CorrosionException(
                "the text encoding of the database " + file + " is UTF-16, nodes require UTF-8, and the conversion"
                        + " failed ("
                        + (e instanceof SQLException sql ? SqlErrors.reason(sql) : e)
                        + "). Convert it with `sqlite3 " + file + " .dump | sqlite3 new.db`, and put new.db in its"
                        + " place; or, if other nodes have the data, move the file away, and this node"
                        + " copies all data from them",
                e);
    }

    private void copy() throws SQLException {
        PlainSql.execute(from, "PRAGMA journal_mode = DELETE"); // moves the content of a WAL into the file that is kept
        PlainSql.execute(from, "BEGIN EXCLUSIVE");
        for (String setting : SETTINGS) {
            PlainSql.execute(to, "PRAGMA " + setting + " = " + pragma(from, setting));
        }
        PlainSql.execute(to, "PRAGMA foreign_keys = OFF");
        PlainSql.execute(to, "PRAGMA ignore_check_constraints = ON");
        PlainSql.execute(to, "PRAGMA synchronous = OFF");
        PlainSql.execute(to, "BEGIN");
        if (!list("SELECT name FROM pragma_table_list WHERE schema = 'main' AND type = 'virtual'")
                .isEmpty()) {
            throw new SQLException("it has virtual tables");
        }
        for (String sql :
                list("SELECT sql FROM sqlite_schema WHERE type = 'table' AND name NOT LIKE 'sqlite\\_%' ESCAPE '\\'"
                        + " ORDER BY rowid")) {
            PlainSql.execute(to, sql);
        }
        for (String table : list("SELECT name FROM sqlite_schema WHERE type = 'table' AND (name = 'sqlite_sequence' OR"
                + " name NOT LIKE 'sqlite\\_%' ESCAPE '\\') ORDER BY name = 'sqlite_sequence'")) {
            copy(table);
        }
        for (String sql : list("SELECT sql FROM sqlite_schema WHERE type <> 'table' AND sql IS NOT NULL ORDER BY type ="
                + " 'trigger', rowid")) {
            PlainSql.execute(to, sql);
        }
        PlainSql.execute(to, "COMMIT");
        List<String> damage = DatabaseBackup.quickCheck(to);
        if (!damage.isEmpty()) {
            throw new SQLException("the new file is damaged: " + damage);
        }
    }

    private void copy(String table) throws SQLException {
        String name = quote(table);
        List<String> columns = new ArrayList<>();
        List<TableColumn> declared = TableColumn.read(from, table);
        for (TableColumn column : declared) {
            if (column.kind() == TableColumn.Kind.ORDINARY) {
                columns.add(quote(column.name()));
            }
        }
        boolean hasRowid = list("SELECT name FROM pragma_table_list(" + literal(table)
                        + ") WHERE schema = 'main' AND wr = 0")
                .contains(table);
        if (hasRowid) {
            List.of("rowid", "_rowid_", "oid").stream()
                    .filter(one -> declared.stream().noneMatch(column -> SqlNames.same(one, column.name())))
                    .findFirst()
                    .ifPresent(rowid -> columns.add(0, rowid));
        }
        if (table.equals("sqlite_sequence")) {
            PlainSql.execute(to, "DELETE FROM sqlite_sequence"); // inserting the rows has created entries
        }
        String all = String.join(", ", columns);
        long rows = 0;
        try (PreparedStatement select = PlainSql.prepare(from, "SELECT " + all + " FROM " + name);
                ResultSet row = select.executeQuery();
                PreparedStatement insert = PlainSql.prepare(
                        to,
                        "INSERT INTO " + name + " (" + all + ") VALUES ("
                                + String.join(", ", Collections.nCopies(columns.size(), "?")) + ")")) {
            while (row.next()) {
                for (int i = 1; i <= columns.size(); i++) {
                    insert.setObject(i, row.getObject(i));
                }
                insert.executeUpdate();
                rows++;
            }
        }
        List<String> count = List.of("" + rows);
        if (!PlainSql.texts(to, "SELECT count(*) FROM " + name).equals(count)
                || !PlainSql.texts(from, "SELECT count(*) FROM " + name).equals(count)) {
            throw new SQLException("not all rows of " + table + " were copied");
        }
    }

    private List<String> list(String sql) throws SQLException {
        return PlainSql.texts(from, sql);
    }

    private static String pragma(Connection connection, String name) throws SQLException {
        return PlainSql.texts(connection, "PRAGMA " + name).get(0);
    }
}
