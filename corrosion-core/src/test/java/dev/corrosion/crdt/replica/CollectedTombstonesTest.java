package dev.corrosion.crdt.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.ActorId;
import dev.corrosion.crdt.Change;
import dev.corrosion.crdt.PackedKey;
import dev.corrosion.ledger.Horizon;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.store.Database;
import dev.corrosion.store.DatabaseOptions;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A tombstone below the horizon takes part in no merge (G6), also in a table that the node does not declare. */
class CollectedTombstonesTest {

    private static final ActorId DELETER = new ActorId(new UUID(0, 7));
    private static final ActorId RETURNER = new ActorId(new UUID(0, 8));
    private static final byte[] KEY = PackedKey.pack(List.of(1L));

    private final Replica replica = new Replica(() -> new ActorId(new UUID(0, 1)));
    private final Database database;

    CollectedTombstonesTest(@TempDir Path directory) {
        database = Database.open(directory.resolve("1.db"), DatabaseOptions.DEFAULTS, replica);
        database.write(connection -> {
                    replica.recorder().begin("1");
                    PlainSql.execute(connection, "CREATE TABLE declared (id INTEGER PRIMARY KEY, v)");
                    replica.schema().adopt(connection, "declared");
                    return replica.recorder().finish();
                })
                .join();
    }

    @AfterEach
    void close() {
        database.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"declared", "unknown"})
    void aStoredOneDeletesNoNewRow(String table) {
        merge(tombstone(table, 5));
        collect(table, 5);

        merge(cell(table, "v", RETURNER));

        assertThat(changes()).containsExactly(cell(table, "v", RETURNER));
    }

    @ParameterizedTest
    @ValueSource(strings = {"declared", "unknown"})
    void aReceivedOneDeletesNoNewRow(String table) {
        collect(table, 5);
        merge(cell(table, "v", RETURNER));

        merge(tombstone(table, 5));

        assertThat(changes()).containsExactly(cell(table, "v", RETURNER));
    }

    @ParameterizedTest
    @ValueSource(strings = {"declared", "unknown"})
    void aLaterOneStillDeletesTheRow(String table) {
        collect(table, 5);
        merge(tombstone(table, 6));

        merge(cell(table, "v", RETURNER));

        assertThat(changes()).containsExactly(tombstone(table, 6));
    }

    @Test
    void theNewRowGetsNoUndeclaredColumnOfTheDeletedOne() {
        merge(cell("declared", "undeclared", DELETER));
        merge(tombstone("declared", 5));
        collect("declared", 5);

        merge(cell("declared", "v", RETURNER));

        assertThat(changes()).containsExactly(cell("declared", "v", RETURNER));
    }

    private static Change tombstone(String table, long version) {
        return new Change(table, KEY, Change.SENTINEL, null, 2, version, DELETER, 2, 0, "1");
    }

    private static Change cell(String table, String column, ActorId author) {
        return new Change(table, KEY, column, "value", 1, 1, author, 1, 0, "1");
    }

    /** Moves the horizon, and drops nothing. */
    private void collect(String table, long version) {
        database.write(connection ->
                        replica.tombstones(connection).extend(new Horizon(Map.of(DELETER, version), Map.of(table, 2L))))
                .join();
    }

    private void merge(Change change) {
        database.write(connection -> replica.merges().mergeRows(connection, List.of(change)))
                .join();
    }

    private List<Change> changes() {
        return database.read(connection -> AllChanges.of(connection, replica.tables()));
    }
}
