package dev.corrosion.crdt.replica;

import static dev.corrosion.sql.SqlNames.quote;

import dev.corrosion.crdt.ReplicatedTable;
import dev.corrosion.sql.PlainSql;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/**
 * Puts the {@link Triggers} in their places. Those that record are temporary triggers of the writer, since every
 * connection would parse and keep those in the file. The file has only the guards. All of it follows the transaction.
 *
 * <p>An earlier release replaces the guards by its own triggers when it opens the file, since their names have the same
 * prefix, and this class does the reverse.
 */
final class InstalledTriggers {

    private InstalledTriggers() {}

    /** @param self number of this database among the actors */
    static void install(Connection connection, Collection<ReplicatedTable> tables, long self) throws SQLException {
        guard(connection, tables);
        record(connection, tables, self);
    }

    /** Removes the triggers that record, which name columns, and which SQLite would parse again for each ALTER TABLE. */
    static void suspend(Connection connection) throws SQLException {
        record(connection, Set.of(), 0);
    }

    private static void guard(Connection connection, Collection<ReplicatedTable> tables) throws SQLException {
        Map<String, String> wanted = new LinkedHashMap<>();
        for (ReplicatedTable table : tables) {
            wanted.putAll(Triggers.guards(table));
            if (HiddenRows.exist(connection, table.name())) {
                wanted.putAll(Triggers.ofHiddenRows(table));
            }
        }
        Map<String, String> present = new LinkedHashMap<>();
        PlainSql.forEach(
                connection,
                "SELECT name, sql FROM main.sqlite_schema WHERE type = 'trigger' AND name GLOB ?",
                row -> present.put(row.getString(1), row.getString(2)),
                InternalTables.PREFIX + "*");
        for (Map.Entry<String, String> trigger : present.entrySet()) {
            if (!wanted.remove(trigger.getKey(), trigger.getValue())) {
                PlainSql.execute(connection, "DROP TRIGGER main." + quote(trigger.getKey()));
            }
        }
        PlainSql.execute(connection, wanted.values());
    }

    /**
     * Writes the temporary schema as a table, and has SQLite read it once. Each CREATE and DROP would search all of it,
     * and no DROP finds a trigger whose table a snapshot has removed.
     */
    private static void record(Connection connection, Collection<ReplicatedTable> tables, long self)
            throws SQLException {
        Set<String> kept = new HashSet<>(PlainSql.texts(connection, TableRoles.KEPT));
        long version = PlainSql.number(connection, "PRAGMA temp.schema_version");
        PlainSql.execute(connection, "PRAGMA writable_schema = ON");
        try (PreparedStatement insert =
                PlainSql.prepare(connection, "INSERT INTO sqlite_temp_schema VALUES ('trigger', ?, ?, 0, ?)")) {
            PlainSql.execute(connection, "DELETE FROM sqlite_temp_schema WHERE type = 'trigger'");
            for (ReplicatedTable table : tables) {
                Map<String, String> triggers = kept.contains(table.name())
                        ? Triggers.ofKept(table)
                        : Triggers.of(table, self, Tombstones.birth(connection, table.name()));
                for (Map.Entry<String, String> trigger : triggers.entrySet()) {
                    PlainSql.bind(insert, trigger.getKey(), table.name(), trigger.getValue())
                            .executeUpdate();
                }
            }
        } finally {
            PlainSql.execute(connection, "PRAGMA writable_schema = RESET");
        }
        // From this SQLite knows that prepared statements are outdated, and that a rollback changes the schema.
        PlainSql.execute(connection, "PRAGMA temp.schema_version = " + (version + 1));
        PlainSql.execute(connection, "SELECT 1 FROM sqlite_temp_schema LIMIT 1"); // a fault shows now
    }
}
