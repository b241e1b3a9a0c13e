package dev.corrosion.crdt.replica;

import dev.corrosion.crdt.Change;
import dev.corrosion.sql.PlainSql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;

/**
 * The numbered changes of the internal tables. Each runs once for a file, in the transaction that opens it, so a kill
 * leaves all or none. A snapshot or a backup of an earlier release gets them in the same way.
 *
 * <p>To change the tables, append a migration, and never edit one that was released. Earlier releases skip the numbers
 * that they do not know, and keep working with the file. If they would misread it, or leave it in a state that the
 * migration does not expect, the migration must also raise the format of {@link InternalTables}, which they refuse.
 */
final class Migrations {

    /** Entry of {@code __corrosion_meta} with the number of the last migration that has run. */
    private static final String LAST = "migration";

    private static final List<List<String>> ALL = List.of(
            // 1: the sentinel as a column of table 0, which stands for all tables, for ChangesView
            List.of("INSERT OR IGNORE INTO __corrosion_column (tbl, id, name) VALUES (0, " + ClockTables.SENTINEL
                    + ", '" + Change.SENTINEL + "')"));

    private Migrations() {}

    /** Runs the migrations that the file lacks, inside the caller's transaction. */
    static void run(Connection connection) throws SQLException {
        long last = Objects.requireNonNullElse(InternalTables.meta(connection, LAST), 0L);
        for (long number = last + 1; number <= ALL.size(); number++) {
            PlainSql.execute(connection, ALL.get((int) number - 1));
            InternalTables.putMeta(connection, LAST, number);
        }
    }
}
