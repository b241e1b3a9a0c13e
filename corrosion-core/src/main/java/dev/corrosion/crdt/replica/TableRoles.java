package dev.corrosion.crdt.replica;

import dev.corrosion.WriteException;
import dev.corrosion.store.sqlite.PreparedStatements;
import java.sql.SQLException;
import java.util.Set;
import java.util.TreeSet;

/** Replicated tables that are not this application's alone. On the writer thread, inside a transaction. */
public final class TableRoles {

    /** Begins the key of a table that the node keeps for others, so that any new declaration removes the mark. */
    public static final String KEPT_KEY = "CONSTRAINT " + InternalTables.PREFIX + "kept PRIMARY KEY";

    /** Selects the kept tables that are read-only. Operators write to the tables of this product through any node. */
    static final String KEPT = "SELECT name FROM sqlite_schema WHERE type = 'table' AND name NOT GLOB 'corrosion_*'"
            + " AND instr(sql, '" + KEPT_KEY + "')";

    private static final String TOLERANT = "tolerant ";

    /** Selects the tables in which hidden rows are expected. */
    static final String TOLERATING = "SELECT substr(name, " + (TOLERANT.length() + 1)
            + ") FROM __corrosion_meta WHERE name GLOB '" + TOLERANT + "*'";

    private final PreparedStatements statements;
    private final Set<String> kept;
    private Set<String> tolerant;
    private boolean changed;

    TableRoles(PreparedStatements statements) throws SQLException {
        this.statements = statements;
        this.kept = names(KEPT);
        this.tolerant = names(TOLERATING);
    }

    private Set<String> names(String sql) throws SQLException {
        return new TreeSet<>(statements.list(sql, row -> row.getString(1)));
    }

    /** Refuses writes to kept tables: they lack the constraints and triggers of their owner, which might refuse the rows. */
    public void requireDeclared(Set<String> written) {
        for (String table : written) {
            if (kept.contains(table)) {
                throw new WriteException(
                        "this application does not declare the table " + table
                                + ", which its node keeps for others: add it to the schema -- nothing was written",
                        -1,
                        null);
            }
        }
    }

    /** Returns whether a rollback may have outdated this object. */
    boolean hasChanged() {
        return changed;
    }

    boolean tolerates(String table) {
        return tolerant.contains(table);
    }

    /** See {@link SchemaChanges#tolerateHidden}. */
    void tolerate(Set<String> tables) throws SQLException {
        if (tables.equals(tolerant)) {
            return;
        }
        changed = true;
        statements.update("DELETE FROM __corrosion_meta WHERE name GLOB '" + TOLERANT + "*'");
        tolerant = new TreeSet<>(tables);
        for (String table : tolerant) {
            statements.update("INSERT INTO __corrosion_meta VALUES (?, 0)", TOLERANT + table);
        }
    }
}
