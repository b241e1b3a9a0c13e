package dev.corrosion.node.snapshot;

import dev.corrosion.crdt.Change;
import dev.corrosion.crdt.PackedKey;
import dev.corrosion.crdt.ReplicatedTable;
import dev.corrosion.crdt.RowState.Cell;
import dev.corrosion.crdt.Share;
import dev.corrosion.crdt.Sql;
import dev.corrosion.crdt.replica.StoredRow;
import dev.corrosion.internal.FileMode;
import dev.corrosion.internal.NodeLog;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.SqlTokenizer;
import dev.corrosion.sql.TableColumn;
import dev.corrosion.store.sqlite.DatabaseBackup;
import dev.corrosion.store.sqlite.PreparedStatements;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Writes the rows that the installation of a snapshot discards into a SQLite file, which {@code corrosion restore
 * --table} reads like a backup. The file is created with the first row.
 *
 * <p>Its tables have no constraints, so they accept any row, and two rows with one key if both databases lose values.
 * If the key columns of a table are unknown, its rows are stored as parked changes. Columns have their wire names.
 */
final class LeftOutFile implements LeftOutRows, AutoCloseable {

    private static final NodeLog log = new NodeLog(LeftOutFile.class);

    private static final String META = "__corrosion_meta";
    private static final String PARKED = "__corrosion_parked";

    private final Path file;
    private final Connection source;
    private final List<ReplicatedTable> tables;
    private final Set<String> rewritten;

    /** Columns of the tables created so far. */
    private final Map<String, Set<String>> columns = new HashMap<>();

    private @Nullable Connection connection;
    private @Nullable PreparedStatements statements;
    private long rows;

    /**
     * Describes the content of a file.
     *
     * @param database name of the named database that it belongs to; null for the global one
     */
    record Content(List<String> tables, @Nullable String database) {}

    /**
     * @param source database that has these tables
     * @param rewritten tables whose rows need no saving, in lower case
     */
    LeftOutFile(Path file, Connection source, List<ReplicatedTable> tables, Set<String> rewritten) {
        this.rewritten = rewritten;
        this.file = file;
        this.source = source;
        this.tables = tables;
    }

    @Override
    public long rows() {
        return rows;
    }

    @Override
    public void add(String table, byte[] pk, StoredRow row) throws SQLException {
        if (rewritten.contains(SqlNames.lower(table))) {
            return;
        }
        try {
            List<@Nullable Object> key = PackedKey.unpack(pk);
            ReplicatedTable known = ReplicatedTable.find(tables, table).orElse(null);
            if (known == null || known.key().size() != key.size()) {
                park(table, pk, row);
            } else {
                insert(known, key, row);
            }
            rows++;
        } catch (SQLException | IOException e) {
            throw LeftOutFiles.notSaved(file, e);
        }
    }

    private void insert(ReplicatedTable table, List<@Nullable Object> key, StoredRow row)
            throws SQLException, IOException {
        PreparedStatements out = open();
        String name = SqlNames.quote(table.name());
        Set<String> present = columns.get(table.name());
        if (present == null) {
            present = create(out, table);
            columns.put(table.name(), present);
        }
        List<String> names = new ArrayList<>(table.names().wire(table.key()));
        List<@Nullable Object> values = new ArrayList<>(key);
        for (Map.Entry<String, Cell> cell : values(row)) {
            if (present.add(cell.getKey())) {
                out.update("ALTER TABLE " + name + " ADD COLUMN " + SqlNames.quote(cell.getKey()));
            }
            names.add(cell.getKey());
            values.add(cell.getValue().value());
        }
        out.update(
                "INSERT INTO " + name + " (" + Sql.names(names) + ") VALUES (" + Sql.placeholders(names.size()) + ")",
                values.toArray());
    }

    /** Returns the cells without the shares, whose sums they contain. */
    private static List<Map.Entry<String, Cell>> values(StoredRow row) {
        return row.cells().entrySet().stream()
                .filter(cell -> !Share.isShare(cell.getKey()))
                .toList();
    }

    /** The columns keep their defaults, which a row shows if it is older than they are. */
    private Set<String> create(PreparedStatements out, ReplicatedTable table) throws SQLException {
        Set<String> names = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
        List<String> definitions = new ArrayList<>();
        for (TableColumn column : TableColumn.read(source, table.name())) {
            if (!column.generated()) {
                String value = column.defaultValue();
                String name = table.names().wire(column.name());
                names.add(name);
                definitions.add(SqlNames.quote(name) + (value == null ? "" : " DEFAULT " + defaultValue(value)));
            }
        }
        out.update("CREATE TABLE " + SqlNames.quote(table.name()) + " (" + String.join(", ", definitions) + ")");
        return names;
    }

    /**
     * Puts a default expression back into the parentheses that SQLite omits when it reports it. A single token stays
     * bare, since SQLite reads a name as a text only without parentheses.
     */
    private static String defaultValue(String sql) {
        return SqlTokenizer.tokenize(sql).size() == 1 ? sql : "(" + sql + "\n)";
    }

    private void park(String table, byte[] pk, StoredRow row) throws SQLException, IOException {
        String insert = "INSERT OR REPLACE INTO " + PARKED + " VALUES (?, ?, ?, ?, ?, ?)";
        open().update(insert, table, pk, Change.SENTINEL, null, row.cl(), row.cl());
        for (Map.Entry<String, Cell> entry : values(row)) {
            Cell cell = entry.getValue();
            open().update(insert, table, pk, entry.getKey(), cell.value(), cell.colVersion(), row.cl());
        }
    }

    private PreparedStatements open() throws SQLException, IOException {
        if (statements == null) {
            Files.deleteIfExists(file);
            FileMode.createPrivate(file);
            connection = DatabaseBackup.openExclusive(file);
            PlainSql.execute(
                    connection,
                    List.of(
                            "BEGIN",
                            "CREATE TABLE " + META + " (name TEXT PRIMARY KEY, value)",
                            "INSERT INTO " + META + " VALUES ('left_out', 1)",
                            "CREATE TABLE " + PARKED + " (tbl, pk, cid, val, cv, cl, PRIMARY KEY (tbl, pk, cid))"));
            SnapshotDatabase.copyDatabaseName(source, connection);
            statements = new PreparedStatements(connection);
        }
        return statements;
    }

    /** Completes the file, which has rows, and returns it. It is not flushed yet. */
    Path finish() throws SQLException, IOException {
        open().update("COMMIT");
        disconnect();
        return file;
    }

    static Content read(Path file) throws SQLException {
        try (Connection saved = DatabaseBackup.openExclusive(file)) {
            List<String> names = PlainSql.texts(
                    saved, "SELECT value FROM " + META + " WHERE name = 'database' AND value <> 'global'");
            return new Content(
                    PlainSql.texts(
                            saved,
                            "SELECT name FROM sqlite_schema WHERE type = 'table' AND name NOT IN ('" + META + "', '"
                                    + PARKED + "') UNION SELECT tbl FROM " + PARKED + " ORDER BY 1"),
                    names.isEmpty() ? null : names.get(0));
        }
    }

    private void disconnect() throws SQLException {
        if (connection != null) {
            connection.close();
        }
    }

    /** Deletes the file, unless it has got its final name. */
    @Override
    public void close() throws SQLException {
        disconnect();
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            log.warn("Failed to delete {}: {}", file, e.toString());
        }
    }
}
