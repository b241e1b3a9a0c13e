package dev.corrosion.schema;

import dev.corrosion.SchemaPlan.Kind;
import dev.corrosion.internal.ReservedTables;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.sql.SqlNames;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Everything that schemas have declared so far, stored in the table {@code __corrosion_schema}. Only these objects may
 * be dropped by the node, not those created by hand.
 */
record SchemaMemory(Set<Entry> entries) {

    private static final String NAME = "__corrosion_schema";

    /** Type of a second entry for each table of the present schema. Earlier releases delete it. */
    private static final String DECLARED_NOW = "declared";

    /**
     * Declared object.
     *
     * @param type table, index, view or trigger
     */
    record Entry(String type, String name, String sql) {}

    /** Works on any connection, including read-only ones. */
    static SchemaMemory read(Connection connection) throws SQLException {
        if (PlainSql.number(connection, "SELECT 1 FROM sqlite_schema WHERE name = ?", NAME) == 0) {
            return new SchemaMemory(Set.of());
        }
        return new SchemaMemory(new LinkedHashSet<>(PlainSql.list(
                connection,
                "SELECT type, name, sql FROM " + NAME,
                row -> new Entry(row.getString(1), row.getString(2), row.getString(3)))));
    }

    boolean has(Kind kind, String name) {
        return has(kind.toString(), name);
    }

    boolean hasTable(String name) {
        return has(PresentSchema.TABLE, name);
    }

    boolean isDeclaredNow(String table) {
        return has(DECLARED_NOW, table);
    }

    private boolean has(String type, String name) {
        return entries.stream().anyMatch(entry -> entry.type().equals(type) && SqlNames.same(entry.name(), name));
    }

    /**
     * Stores the declared objects, and the previously declared ones that still exist.
     *
     * @param present database after the migration
     * @param giveUp whether tables that are no longer declared stop being this application's
     */
    void update(Connection connection, DeclaredSchema declared, PresentSchema present, boolean giveUp)
            throws SQLException {
        SchemaMemory now = new SchemaMemory(new HashSet<>());
        declared.tables().forEach(one -> now.entries.add(new Entry(PresentSchema.TABLE, one.name(), one.sql())));
        declared.tables().forEach(one -> now.entries.add(new Entry(DECLARED_NOW, one.name(), "")));
        declared.others().forEach(one -> now.entries.add(new Entry(one.kind().toString(), one.name(), one.sql())));
        for (Entry entry : entries) {
            boolean kept = present.find(entry.type(), entry.name()).isPresent();
            boolean givenUp =
                    giveUp && entry.type().equals(PresentSchema.TABLE) && !ReservedTables.contains(entry.name());
            if (kept && !givenUp && !now.has(entry.type(), entry.name())) {
                now.entries.add(entry);
            }
        }
        if (!now.entries.equals(entries)) {
            now.write(connection);
        }
    }

    void write(Connection connection) throws SQLException {
        PlainSql.execute(
                connection,
                "CREATE TABLE IF NOT EXISTS " + NAME + " (type TEXT NOT NULL, name TEXT NOT NULL,"
                        + " sql TEXT NOT NULL, PRIMARY KEY (type, name)) WITHOUT ROWID");
        PlainSql.execute(connection, "DELETE FROM " + NAME);
        try (PreparedStatement insert = PlainSql.prepare(connection, "INSERT INTO " + NAME + " VALUES (?, ?, ?)")) {
            for (Entry entry : entries) {
                PlainSql.bind(insert, entry.type(), entry.name(), entry.sql()).executeUpdate();
            }
        }
    }
}
