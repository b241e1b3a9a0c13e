package dev.corrosion.crdt.replica;

import dev.corrosion.crdt.PackedKey;
import dev.corrosion.crdt.ReplicatedTable;
import dev.corrosion.crdt.RowState.Cell;
import dev.corrosion.crdt.SiteStamp;
import dev.corrosion.crdt.replica.RowAssembler.Records;
import dev.corrosion.sql.SqlValues;
import dev.corrosion.store.sqlite.PreparedStatements;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Looks up single rows with their records, also those of parked columns and tables (A2). On any connection. */
public final class RowLookup implements AutoCloseable {

    private final PreparedStatements statements;
    private final RowAssembler assembler;
    private final List<ReplicatedTable> tables;
    private final Map<String, TableChanges> prepared = new HashMap<>();

    public RowLookup(Connection connection, List<ReplicatedTable> tables) {
        this.statements = new PreparedStatements(connection);
        this.assembler = new RowAssembler(connection);
        this.tables = tables;
    }

    /** Returns what the database has of the row with this packed key. */
    public StoredRow find(String table, byte[] pk) throws SQLException {
        StoredRow row = inTable(table, pk).with(ParkedChanges.ofRow(statements, table, pk));
        return row.creation() != null ? row : new StoredRow(row.cl(), insert(row), row.writers(), row.cells());
    }

    /** A cell that was written once is left of the insert, unless it follows another write: then its column was added later. */
    private static @Nullable SiteStamp insert(StoredRow row) {
        return row.writers().stream()
                .filter(first ->
                        first.colVersion() == 1 && row.writers().stream().noneMatch(other -> precedes(other, first)))
                .findFirst()
                .orElse(null);
    }

    private static boolean precedes(SiteStamp write, SiteStamp first) {
        return write.site().equals(first.site())
                && (write.version() == first.version()
                        ? write.colVersion() > 1 && write.seq() < first.seq()
                        : write.version() < first.version());
    }

    /** Returns the row without its parked changes. */
    StoredRow inTable(String name, byte[] pk) throws SQLException {
        List<@Nullable Object> key = PackedKey.unpack(pk);
        TableChanges known = prepared.computeIfAbsent(name, absent -> ReplicatedTable.find(tables, name)
                .map(found -> new TableChanges(statements, found))
                .orElse(null));
        if (known == null || known.hasOtherKey(pk)) {
            return StoredRow.NONE;
        }
        ClockTables clock = known.clock();
        ReplicatedTable table = clock.table();
        String select = "SELECT " + RowAssembler.columns(table.id(), table.key().size()) + " FROM " + clock.rows()
                + " r WHERE " + clock.isKey("r.");
        try (ResultSet row = statements.bound(select, key).executeQuery()) {
            if (!row.next()) {
                return StoredRow.NONE;
            }
            Records records = assembler.read(row, 0);
            return records.with(records.cl() % 2 == 0 ? List.of() : cells(table, key, records));
        }
    }

    private List<Cell> cells(ReplicatedTable table, List<@Nullable Object> key, Records records) throws SQLException {
        List<Cell> cells = new ArrayList<>();
        if (!table.columns().isEmpty()) {
            try (ResultSet row = statements.bound(UserTable.select(table), key).executeQuery()) {
                int columns = row.next() ? table.columns().size() : 0;
                for (int i = 0; i < columns; i++) {
                    cells.add(
                            records.cell(table.wireColumn(i), table.columnIds().get(i), SqlValues.read(row, i + 1)));
                }
            }
        }
        return cells;
    }

    @Override
    public void close() throws SQLException {
        statements.close();
    }
}
