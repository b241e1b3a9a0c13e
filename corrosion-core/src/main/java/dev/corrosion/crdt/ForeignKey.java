package dev.corrosion.crdt;

import dev.corrosion.sql.PlainSql;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.SqlToken;
import dev.corrosion.sql.SqlTokenizer;
import dev.corrosion.sql.WireNames;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A foreign key as it is declared.
 *
 * @param parentColumns empty if the declaration names none, which means the primary key
 * @param deferred whether it is checked at the commit
 */
public record ForeignKey(
        String child,
        List<String> columns,
        String parent,
        List<String> parentColumns,
        Action onUpdate,
        Action onDelete,
        boolean deferred) {

    /** What a change of the parent does to its children. */
    public enum Action {
        NO_ACTION,
        RESTRICT,
        CASCADE,
        SET_NULL,
        SET_DEFAULT;

        public boolean writes() {
            return this != NO_ACTION && this != RESTRICT;
        }

        public String sql() {
            return name().replace('_', ' ');
        }
    }

    public ForeignKey {
        columns = List.copyOf(columns);
        parentColumns = List.copyOf(parentColumns);
    }

    /** Returns the foreign keys of all tables, each table's in the order of their declaration. */
    public static List<ForeignKey> readAll(Connection connection) throws SQLException {
        List<ForeignKey> all = new ArrayList<>();
        PlainSql.forEach(
                connection,
                "SELECT name, sql FROM sqlite_schema WHERE type = 'table' AND instr(upper(sql), 'REFERENCES') ORDER BY name",
                row -> all.addAll(read(connection, row.getString(1), SqlTokenizer.tokenizeStored(row.getString(2)))));
        return all;
    }

    /**
     * Reads the foreign keys of a table.
     *
     * @param tokens those of its CREATE TABLE, since no pragma tells which keys are deferred
     */
    public static List<ForeignKey> read(Connection connection, String table, List<SqlToken> tokens)
            throws SQLException {
        List<ForeignKey> keys = new ArrayList<>();
        List<Boolean> deferred = deferred(tokens);
        for (int i = 0; i < deferred.size(); i++) {
            String from = " FROM pragma_foreign_key_list(?) WHERE id = " + (deferred.size() - 1 - i);
            List<String> columns = texts(connection, "SELECT \"from\"" + from + " ORDER BY seq", table);
            List<String> named = texts(connection, "SELECT \"to\"" + from + " AND \"to\" NOT NULL ORDER BY seq", table);
            boolean atCommit = deferred.get(i);
            keys.addAll(PlainSql.list(
                    connection,
                    "SELECT \"table\", on_update, on_delete" + from + " AND seq = 0",
                    row -> new ForeignKey(
                            table,
                            columns,
                            row.getString(1),
                            named,
                            Action.valueOf(row.getString(2).replace(' ', '_')),
                            Action.valueOf(row.getString(3).replace(' ', '_')),
                            atCommit),
                    table));
        }
        return keys;
    }

    private static List<String> texts(Connection connection, String query, String table) throws SQLException {
        return PlainSql.list(connection, query, row -> row.getString(1), table);
    }

    /** Both keywords are reserved, and DEFERRABLE belongs to the latest REFERENCES. */
    private static List<Boolean> deferred(List<SqlToken> tokens) {
        List<Boolean> deferred = new ArrayList<>();
        for (int i = 0; i < tokens.size(); i++) {
            if (tokens.get(i).is("REFERENCES")) {
                deferred.add(false);
            } else if (tokens.get(i).is("DEFERRABLE") && !deferred.isEmpty()) {
                deferred.set(
                        deferred.size() - 1,
                        !tokens.get(i - 1).is("NOT")
                                && i + 2 < tokens.size()
                                && tokens.get(i + 1).is("INITIALLY")
                                && tokens.get(i + 2).is("DEFERRED"));
            }
        }
        return deferred;
    }

    /** Returns the parent's column for each of the child's; empty if they are not this primary key of the parent. */
    public Optional<List<String>> referredKey(List<String> primaryKey) {
        List<String> referred = parentColumns.isEmpty() ? primaryKey : parentColumns;
        return referred.size() == columns.size() && folded(referred).equals(folded(primaryKey))
                ? Optional.of(referred)
                : Optional.empty();
    }

    /** Returns this key with the wire names of its columns. */
    public ForeignKey withNames(WireNames ofChild, WireNames ofParent) {
        return new ForeignKey(
                child, ofChild.wire(columns), parent, ofParent.wire(parentColumns), onUpdate, onDelete, deferred);
    }

    /** Returns whether both connect the same columns, whatever their actions. */
    public boolean hasColumnsOf(ForeignKey other) {
        return SqlNames.same(child, other.child)
                && SqlNames.same(parent, other.parent)
                && folded(columns).equals(folded(other.columns))
                && folded(parentColumns).equals(folded(other.parentColumns));
    }

    private static List<String> folded(List<String> names) {
        return names.stream().map(SqlNames::lower).sorted().toList();
    }

    /** Returns the child with its columns, for a message. */
    public String describe() {
        return child + " (" + String.join(", ", columns) + ")";
    }
}
