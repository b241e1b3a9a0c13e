package dev.corrosion.crdt.replica;

import dev.corrosion.crdt.ForeignKey;
import dev.corrosion.crdt.ReplicatedTable;
import dev.corrosion.crdt.TableReader;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.TableColumn;
import dev.corrosion.store.sqlite.rewrite.TimeKinds;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Puts the {@link Triggers} and those of {@link ForeignKeys} in their places. Those that record are temporary triggers of the writer, since every
 * connection would parse and keep those in the file. The file has only the guards. All of it follows the transaction.
 *
 * <p>An earlier release replaces the guards by its own triggers when it opens the file, since their names have the same
 * prefix, and this class does the reverse.
 *
 * <p>It writes the schema as a table, and has SQLite read it once, as in <a
 * href="https://www.sqlite.org/lang_altertable.html#otheralter">"Making Other Kinds Of Table Schema Changes"</a>. Each
 * CREATE and DROP would search all of it, and no DROP finds a temporary trigger whose table a snapshot has removed.
 */
final class InstalledTriggers {

    /** Far more than the triggers of the largest schema. Only the pages in use take memory. */
    private static final int MAX_TEMPORARY_KIB = 256 << 10;

    private record Trigger(String name, String table, String sql) {}

    private InstalledTriggers() {}

    /** Keeps the temporary schema out of temporary files, whose disk may be full. Outside of a transaction. */
    static void keepInMemory(Connection writer) throws SQLException {
        PlainSql.texts(writer, "PRAGMA temp.journal_mode = MEMORY");
        PlainSql.execute(writer, "PRAGMA temp.cache_size = -" + MAX_TEMPORARY_KIB);
    }

    /** @param self number of this database among the actors */
    static void install(Connection connection, Collection<ReplicatedTable> tables, long self, ForeignKeys foreignKeys)
            throws SQLException {
        Set<String> kept = new HashSet<>(PlainSql.texts(connection, TableRoles.KEPT));
        List<Trigger> guards = new ArrayList<>();
        List<Trigger> recording = new ArrayList<>();
        List<ForeignKeyRule> rules = rules(connection, tables, kept);
        Map<String, String> afterDelete = ObservedActions.of(connection, rules, foreignKeys);
        for (ReplicatedTable table : tables) {
            add(guards, table, Triggers.guards(table, kept.contains(table.name())));
            RenameGuards.of(table).forEach((name, sql) -> guards.add(new Trigger(name, RenameGuards.TABLE, sql)));
            add(recording, table, TimeKinds.triggers(connection, table.name()));
            if (HiddenRows.exist(connection, table.name())) {
                add(guards, table, Triggers.ofHiddenRows(table));
            }
            if (!kept.contains(table.name())) {
                long birth = Tombstones.birth(connection, table.name());
                String actions = afterDelete.getOrDefault(table.name(), "");
                add(
                        recording,
                        table,
                        Triggers.of(table, self, birth, TableReader.columns(connection, table.name()), actions));
            }
        }
        for (ForeignKeyRule rule : rules) {
            if (rule.event() == ForeignKeyRule.Event.PARENT_DELETE && afterDelete.containsKey(rule.parent())) {
                continue;
            }
            int number = foreignKeys.number(rule);
            String name = InternalTables.PREFIX + "foreign_key_" + number;
            recording.add(new Trigger(name, rule.table(), rule.trigger(name, number)));
        }
        keep(connection, "main", guards);
        keep(connection, "temp", recording);
        PlainSql.execute(
                connection,
                rules.stream()
                        .flatMap(rule -> Stream.of(rule.createBatches(), ForeignKeys.CREATE_COUNTED))
                        .distinct()
                        .toList());
        PlainSql.execute(connection, "SELECT 1 FROM sqlite_schema LIMIT 1"); // a fault shows before the COMMIT
    }

    private static List<ForeignKeyRule> rules(
            Connection connection, Collection<ReplicatedTable> tables, Set<String> kept) throws SQLException {
        Map<String, ReplicatedTable> byName = new HashMap<>();
        tables.forEach(table -> byName.put(SqlNames.lower(table.name()), table));
        List<ForeignKeyRule> rules = new ArrayList<>();
        for (ForeignKey key : ForeignKey.readAll(connection)) {
            ReplicatedTable parent = byName.get(SqlNames.lower(key.parent()));
            if (parent != null && byName.containsKey(SqlNames.lower(key.child()))) {
                rules.addAll(ForeignKeyRule.of(
                        key, parent, TableColumn.read(connection, parent.name()), kept.contains(parent.name())));
            }
        }
        return rules;
    }

    /** Removes the triggers that record, which name columns, and which SQLite would parse again for each ALTER TABLE. */
    static void suspend(Connection connection) throws SQLException {
        keep(connection, "temp", List.of());
        RenameGuards.drop(connection);
    }

    private static void add(List<Trigger> all, ReplicatedTable table, Map<String, String> byName) {
        byName.forEach((name, sql) -> all.add(new Trigger(name, table.name(), sql)));
    }

    /** Makes these the node's only triggers in a database of the connection. */
    private static void keep(Connection connection, String database, List<Trigger> triggers) throws SQLException {
        String schema = database + ".sqlite_schema";
        Set<Trigger> missing = new LinkedHashSet<>(triggers);
        List<String> surplus = new ArrayList<>();
        PlainSql.forEach(
                connection,
                "SELECT name, tbl_name, sql, rowid FROM " + schema + " WHERE type = 'trigger' AND name GLOB ?",
                row -> {
                    if (!missing.remove(new Trigger(row.getString(1), row.getString(2), row.getString(3)))) {
                        surplus.add(row.getString(4));
                    }
                },
                InternalTables.PREFIX + "*");
        if (missing.isEmpty() && surplus.isEmpty()) {
            return;
        }
        long version = PlainSql.number(connection, "PRAGMA " + database + ".schema_version");
        PlainSql.execute(connection, "PRAGMA writable_schema = ON");
        try (PreparedStatement insert =
                PlainSql.prepare(connection, "INSERT INTO " + schema + " VALUES ('trigger', ?, ?, 0, ?)")) {
            PlainSql.execute(
                    connection, "DELETE FROM " + schema + " WHERE rowid IN (" + String.join(",", surplus) + ")");
            for (Trigger trigger : missing) {
                PlainSql.bind(insert, trigger.name(), trigger.table(), trigger.sql())
                        .executeUpdate();
            }
        } finally {
            PlainSql.execute(connection, "PRAGMA writable_schema = RESET");
        }
        // After the RESET, which would make SQLite forget that a rollback must read the schema again.
        PlainSql.execute(connection, "PRAGMA " + database + ".schema_version = " + (version + 1));
    }
}
