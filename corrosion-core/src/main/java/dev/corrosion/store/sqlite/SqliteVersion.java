package dev.corrosion.store.sqlite;

import dev.corrosion.internal.OpeningException;
import dev.corrosion.internal.OpeningException.Reason;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.Properties;

/** Refuses versions of SQLite that can damage a database. The build of the application decides which one runs. */
final class SqliteVersion {

    /** The version of sqlite-jdbc that this project is tested with. */
    private static final String RECOMMENDED = "3.54.1.0";

    private static final int[] FIRST_SAFE = {3, 51, 3};
    private static final int[] WITHDRAWN = {3, 52, 0};

    private SqliteVersion() {}

    /** Asks the native library, which need not be the one in the jar of the driver. */
    static void requireSafe() throws SQLException {
        try (Connection connection = DriverConnection.open(":memory:", new Properties())) {
            requireSafe(
                    connection.getMetaData().getDatabaseProductVersion(),
                    System.getProperty("org.sqlite.lib.path") != null);
        }
    }

    static void requireSafe(String version, boolean ownLibrary) {
        int[] numbers = Arrays.stream(version.split("\\D+", -1))
                .limit(3)
                .mapToInt(Integer::parseInt)
                .toArray();
        boolean withdrawn = Arrays.equals(numbers, WITHDRAWN);
        if (!withdrawn && Arrays.compare(numbers, FIRST_SAFE) >= 0) {
            return;
        }
        throw new OpeningException(
                Reason.UNSAFE_SQLITE,
                "SQLite " + version + (withdrawn ? " was withdrawn by its authors" : " can corrupt the database")
                        + ": " + (ownLibrary ? "remove -Dorg.sqlite.lib.path and " : "") + "use org.xerial:sqlite-jdbc "
                        + RECOMMENDED + ". With Maven, add <sqlite-jdbc.version>" + RECOMMENDED
                        + "</sqlite-jdbc.version> to the properties, or declare that dependency if the parent is not Spring"
                        + " Boot's. With Gradle, add implementation(\"org.xerial:sqlite-jdbc:" + RECOMMENDED + "\")");
    }
}
