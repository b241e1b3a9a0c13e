package dev.corrosion.cli.backup;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;

/** What an operator does with the program sqlite3. */
final class Backups {

    private Backups() {}

    static void sqlite3(Path file, String... statements) {
        try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + file);
                Statement statement = connection.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
        } catch (SQLException e) {
            throw new AssertionError(e);
        }
    }

    /** Returns a changed copy, which has no checksum. */
    static Path edited(Path backup, String... statements) {
        Path copy = Path.of(backup + ".edited");
        sqlite3(backup, "VACUUM INTO '" + copy + "'");
        sqlite3(copy, statements);
        return copy;
    }
}
