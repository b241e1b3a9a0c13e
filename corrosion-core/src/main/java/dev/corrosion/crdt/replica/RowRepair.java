package dev.corrosion.crdt.replica;

import dev.corrosion.crdt.PackedKey;
import dev.corrosion.crdt.RowKey;
import dev.corrosion.crdt.RowState;
import dev.corrosion.crdt.SiteStamp;
import dev.corrosion.store.sqlite.PreparedStatements;
import dev.corrosion.store.sqlite.SqlErrors;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Writes the records and values that a row should have. Creates and learns no version. On the writer thread. */
final class RowRepair {

    private final PreparedStatements statements;
    private final Actors actors;
    private final BrokenSums broken;
    private final UserTable table;
    private final List<@Nullable Object> key;
    private final RowClock clock;
    private boolean unchecked;

    /** @throws IllegalArgumentException if the key is malformed */
    RowRepair(PreparedStatements statements, Actors actors, BrokenSums broken, UserTable table, RowKey key)
            throws SQLException {
        this.statements = statements;
        this.actors = actors;
        this.broken = broken;
        this.table = table;
        this.key = PackedKey.unpack(key.packed());
        this.clock = new RowClock(statements, table.clock(), this.key, true);
    }

    /**
     * Changes the row.
     *
     * @param from current content
     * @param to new content
     */
    void change(RowState from, RowState to) throws SQLException {
        if (clock.isHidden()) {
            throw new IllegalArgumentException("the row is hidden here");
        }
        if (to.lives()) {
            revive(from, to);
        } else {
            delete();
            clock.bury(stamp(Objects.requireNonNull(to.sentinel())));
        }
        clock.store();
        broken.review(table, to.key().packed(), unchecked);
    }

    private void revive(RowState from, RowState to) throws SQLException {
        boolean another = from.cl() != to.cl();
        if (another) {
            if (from.present() && from.cl() > 0) {
                delete(); // the former content belongs to another life (rule D9)
            }
            if (to.sentinel() != null || from.cl() > 0 || !from.regular()) { // the cells imply a first life
                clock.bury(stamp(birth(to)));
            }
        } else if (!from.regular() && to.sentinel() != null) {
            clock.sentinel(stamp(to.sentinel()));
        }
        boolean made = another || !from.present();
        Map<String, @Nullable Object> values = new LinkedHashMap<>();
        for (int i = 0; i < to.cells().size(); i++) {
            RowState.Cell before = from.cells().get(i);
            RowState.Cell after = to.cells().get(i);
            if (made || !Objects.deepEquals(before.value(), after.value())) {
                values.put(table.names().local(after.column()), after.value());
            }
            Integer id = table.clock().id(after.column());
            if (after.stamp() != null
                    && id != null
                    && (another || !after.stamp().equals(before.stamp()))) {
                clock.cell(id, stamp(after.stamp()));
            }
        }
        if (made || !values.isEmpty()) {
            upsert(values);
        }
    }

    private void upsert(Map<String, @Nullable Object> values) throws SQLException {
        BrokenSums.Write upsert = () -> table.upsert(statements, key, values).executeUpdate();
        try {
            upsert.run();
        } catch (SQLException e) {
            if (!SqlErrors.isCausedByRow(e) || !broken.write(table, key, clock, upsert)) {
                throw e;
            }
            unchecked = true;
        }
    }

    /** Returns the record of the row itself; if there is none, which happens in a first life only, that of a cell. */
    private static SiteStamp birth(RowState row) {
        SiteStamp birth = row.sentinel();
        for (RowState.Cell cell : row.cells()) {
            birth = birth == null ? cell.stamp() : birth;
        }
        return Objects.requireNonNull(birth, "a row that exists has a record").withColVersion(row.cl());
    }

    private Stamp stamp(SiteStamp stamp) throws SQLException {
        return new Stamp(
                stamp.colVersion(),
                actors.number(stamp.site()),
                stamp.version(),
                stamp.seq(),
                Timestamp.of(stamp.ts()));
    }

    private void delete() throws SQLException {
        statements.bound(table.delete(), key).executeUpdate();
    }
}
