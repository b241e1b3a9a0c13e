package dev.corrosion.crdt.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.ActorId;
import dev.corrosion.crdt.Change;
import dev.corrosion.crdt.PackedKey;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.store.Database;
import dev.corrosion.store.DatabaseOptions;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Many rows, whose clocks are read in batches, are merged as they are one by one. */
class ClockReadAheadTest {

    private static final ActorId AUTHOR = new ActorId(new UUID(0, 9));

    private final Replica together = new Replica(() -> new ActorId(new UUID(0, 1)));
    private final Replica singly = new Replica(() -> new ActorId(new UUID(0, 2)));
    private final Database ofTogether;
    private final Database ofSingly;

    ClockReadAheadTest(@TempDir Path directory) {
        ofTogether = open(directory.resolve("1.db"), together);
        ofSingly = open(directory.resolve("2.db"), singly);
    }

    private static Database open(Path file, Replica replica) {
        Database database = Database.open(file, DatabaseOptions.DEFAULTS, replica);
        database.write(connection -> {
                    replica.recorder().begin("1");
                    for (String table : List.of("t", "u")) {
                        PlainSql.execute(connection, "CREATE TABLE " + table + " (id REAL PRIMARY KEY, a, b)");
                        replica.schema().adopt(connection, table);
                    }
                    return replica.recorder().finish();
                })
                .join();
        return database;
    }

    @AfterEach
    void close() {
        ofTogether.close();
        ofSingly.close();
    }

    @Test
    void rowsThatRepeatOrHaveSeveralFormsOfTheirKeyEndTheSame() {
        Random random = new Random(1);
        for (long version = 1; version <= 10; version++) {
            List<Change> changes = new ArrayList<>();
            for (int seq = 0; seq < 400; seq++) {
                long cl = version + random.nextInt(2);
                changes.add(new Change(
                        random.nextInt(100) == 0 ? "u" : "t",
                        key(1 + random.nextInt(60), random.nextInt(100)),
                        cl % 2 == 0 ? Change.SENTINEL : random.nextBoolean() ? "a" : "b",
                        cl % 2 == 0 ? null : (Object) (long) random.nextInt(5),
                        cl % 2 == 0 ? cl : 1 + random.nextInt(3),
                        version,
                        AUTHOR,
                        cl,
                        seq,
                        "1"));
            }

            merge(changes);
            ofSingly.write(connection -> {
                        for (Change change : changes) {
                            singly.merges().applyVersions(connection, List.of(change));
                        }
                        return true;
                    })
                    .join();

            assertThat(content(ofTogether, together)).isNotEmpty().isEqualTo(content(ofSingly, singly));
        }
    }

    @Test
    void oneMissingInsertAmongManyUpdatedRowsIsFound() {
        merge(LongStream.rangeClosed(1, 64).mapToObj(id -> cell(id, 1, 1)).toList());
        List<Change> updates = new ArrayList<>(
                LongStream.rangeClosed(1, 64).mapToObj(id -> cell(id, 1, 2)).toList());
        assertThat(lacksInsert(updates)).isFalse();

        updates.set(40, cell(41, 3, 2));
        assertThat(lacksInsert(updates)).isTrue();

        updates.set(40, cell(65, 1, 2));
        assertThat(lacksInsert(updates)).isTrue();
    }

    /** Mostly returns the usual form of a key, and otherwise a longer one or the equal REAL. */
    private static byte[] key(long id, int percent) {
        return switch (percent) {
            case 0 -> new byte[] {1, 2 << 3 | 1, 0, (byte) id};
            case 1 -> PackedKey.pack(List.of((double) id));
            default -> PackedKey.pack(List.of(id));
        };
    }

    private static Change cell(long id, long cl, long writes) {
        return new Change("t", PackedKey.pack(List.of(id)), "a", id, writes, writes, AUTHOR, cl, id, "1");
    }

    private void merge(List<Change> changes) {
        ofTogether
                .write(connection -> together.merges().applyVersions(connection, changes))
                .join();
    }

    private boolean lacksInsert(List<Change> changes) {
        return ofTogether
                .write(connection -> together.merges()
                        .incompleteRows(connection)
                        .lacksInsert(changes, IncompleteRows.Evidence.ORIGINAL))
                .join();
    }

    private static List<Change> content(Database database, Replica replica) {
        return database.read(connection -> AllChanges.of(connection, replica.tables()));
    }
}
