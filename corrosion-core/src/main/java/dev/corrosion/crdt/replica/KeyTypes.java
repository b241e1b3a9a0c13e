package dev.corrosion.crdt.replica;

import dev.corrosion.crdt.PackedKey;
import dev.corrosion.crdt.ReplicatedTable;
import dev.corrosion.store.sqlite.PreparedStatements;
import java.sql.SQLException;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Tells whether a table holds a key as it is. SQLite would make 7 of {@code '007'} in an INTEGER column, and the node would
 * pass on a row that nobody wrote.
 */
final class KeyTypes {

    private static final Pattern NUMBER = Pattern.compile("\\s*+[+-]?(\\d++\\.?\\d*+|\\.\\d++)([eE][+-]?\\d++)?\\s*+");

    /** Stands for an affinity if the key is the rowid. */
    private static final String ROWID = "ROWID";

    private final List<String> affinities;

    KeyTypes(PreparedStatements statements, ReplicatedTable table) throws SQLException {
        String select = "SELECT iif(EXISTS (SELECT 1 FROM pragma_index_list(?) WHERE origin = 'pk'), type, '" + ROWID
                + "') FROM pragma_table_info(?) WHERE pk > 0 ORDER BY pk";
        affinities = statements.list(select, row -> row.getString(1), table.name(), ClockTables.rows(table.id()));
    }

    /** Returns whether this is a valid key of a table with other key columns. */
    boolean isForeign(byte[] pk) {
        List<@Nullable Object> key;
        try {
            key = PackedKey.unpack(pk);
        } catch (IllegalArgumentException e) {
            return false; // M15
        }
        return !key.isEmpty() && !key.contains(null) && !holds(key);
    }

    /** Returns whether the table holds a key without any REAL, which could equal an INTEGER. */
    boolean isExact(List<@Nullable Object> key) {
        for (int i = 0; i < key.size(); i++) {
            if (key.get(i) instanceof Double) {
                return false;
            }
        }
        return !affinities.contains("REAL") && holds(key);
    }

    private boolean holds(List<@Nullable Object> key) {
        boolean holds = key.size() == affinities.size();
        for (int i = 0; holds && i < key.size(); i++) {
            Object part = key.get(i);
            holds = switch (affinities.get(i)) {
                case ROWID -> part instanceof Long;
                case "TEXT" -> !(part instanceof Number);
                case "BLOB" -> true;
                default -> !(part instanceof String text && NUMBER.matcher(text).matches());
            };
        }
        return holds;
    }
}
