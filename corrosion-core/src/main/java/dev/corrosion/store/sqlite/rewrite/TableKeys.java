package dev.corrosion.store.sqlite.rewrite;

import dev.corrosion.sql.PlainSql;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.TableColumn;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The indexes and keys of a table. Names are in lower case.
 *
 * @param keys the primary key, and then the foreign keys
 */
record TableKeys(List<Index> indexes, List<Key> keys) {

    /** An index with its columns, among which an expression has the empty name. */
    record Index(String name, List<String> columns, boolean partial) {}

    /** Columns that name a row of a table, and the columns of that table in the same order. */
    record Key(List<String> columns, String table, List<String> referred) {}

    static TableKeys read(Connection connection, String table) throws SQLException {
        Map<String, Index> indexes = new LinkedHashMap<>();
        PlainSql.forEach(
                connection,
                "SELECT l.name, l.partial, coalesce(c.name, '') FROM pragma_index_list(?) l, pragma_index_info(l.name) c"
                        + " ORDER BY l.seq, c.seqno",
                row -> {
                    boolean partial = row.getBoolean(2);
                    indexes.computeIfAbsent(
                                    row.getString(1),
                                    name -> new Index(SqlNames.lower(name), new ArrayList<>(), partial))
                            .columns()
                            .add(SqlNames.lower(row.getString(3)));
                },
                table);
        Map<Integer, Key> keys = new LinkedHashMap<>();
        List<String> primary = primaryKey(connection, table);
        keys.put(-1, new Key(primary, table, primary));
        PlainSql.forEach(
                connection,
                "SELECT id, \"table\", \"from\", \"to\", seq FROM pragma_foreign_key_list(?) ORDER BY id, seq",
                row -> {
                    String parent = row.getString(2);
                    List<String> known = primaryKey(connection, parent);
                    if (row.getInt(5) < known.size()) {
                        Key key = keys.computeIfAbsent(
                                row.getInt(1), id -> new Key(new ArrayList<>(), parent, new ArrayList<>()));
                        key.columns().add(SqlNames.lower(row.getString(3)));
                        key.referred().add(row.getString(4) == null ? known.get(row.getInt(5)) : row.getString(4));
                    }
                },
                table);
        return new TableKeys(List.copyOf(indexes.values()), List.copyOf(keys.values()));
    }

    private static List<String> primaryKey(Connection connection, String table) throws SQLException {
        return TableColumn.primaryKey(TableColumn.read(connection, table)).stream()
                .map(column -> SqlNames.lower(column.name()))
                .toList();
    }

    boolean isInKey(String column) {
        return keys.stream().anyMatch(key -> key.columns().contains(column));
    }

    boolean has(String index) {
        return indexes.stream().anyMatch(one -> one.name().equals(index));
    }

    boolean isIndexed(String column) {
        return indexes.stream().anyMatch(index -> index.columns().contains(column));
    }
}
