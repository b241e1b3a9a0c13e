package dev.corrosion.crdt.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.ActorId;
import dev.corrosion.build.Seeds;
import dev.corrosion.crdt.Change;
import dev.corrosion.crdt.PackedKey;
import dev.corrosion.crdt.ReplicatedTable;
import dev.corrosion.crdt.Sql;
import dev.corrosion.crdt.TableOptions;
import dev.corrosion.crdt.TouchedRow;
import dev.corrosion.crdt.replica.IncompleteRows.Evidence;
import dev.corrosion.ledger.Horizon;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.sql.SqlValues;
import dev.corrosion.store.Database;
import dev.corrosion.store.DatabaseOptions;
import dev.corrosion.store.WriteTask;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Two receivers get the versions of two authors in the same random order. One merges them in sets, and the other row by row. */
@Tag("medium")
class SetMergeOracleTest {

    private static final int STEPS = 120;

    /** @param key SQL for the key of row i */
    private record Table(String name, String definition, String key, List<String> columns) {}

    private static final List<Table> TABLES = List.of(
            new Table("s", "(id INTEGER PRIMARY KEY, a, b TEXT, position REAL)", "i", List.of("a", "b", "position")),
            new Table(
                    "t",
                    "(id TEXT, k0 INTEGER, a, f0 NUMERIC, PRIMARY KEY (id, k0)) WITHOUT ROWID",
                    "i, -i",
                    List.of("a", "f0")),
            new Table("timed", "(id BLOB PRIMARY KEY, a, b)", "CAST(i AS BLOB)", List.of("a", "b")),
            new Table("keys", "(id TEXT PRIMARY KEY)", "i", List.of()),
            new Table("checked", "(id TEXT PRIMARY KEY, a /* check */, b)", "i", List.of("a", "b")));

    private static final List<String> VALUES =
            List.of("1", "7", "1.0", "-0.0", "'007'", "''", "x''", "x'00ff'", "'a' || char(0, 233)", "%s %% 3");

    private final List<Site> opened = new ArrayList<>();
    private final Path directory;

    SetMergeOracleTest(@TempDir Path directory) {
        this.directory = directory;
    }

    @AfterEach
    void close() {
        opened.forEach(site -> site.database.close());
    }

    static LongStream seeds() {
        return Seeds.few("sets", 1, 2, 3);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void endsAsRowByRow(long seed) {
        Random random = new Random(seed * 0x9E3779B97F4A7C15L);
        List<Site> authors = List.of(new Site(1, ""), new Site(2, ""));
        Site sets = new Site(3, "CHECK (a IS NOT 7)");
        Site rows = new Site(4, "CHECK (a IS NOT 7)");
        List<List<Change>> underWay = new ArrayList<>();
        for (int step = 0; step < STEPS; step++) {
            if (step == STEPS / 3 || step == STEPS / 2) {
                (step == STEPS / 3 ? authors : List.of(sets, rows)).forEach(Site::addColumn);
            }
            int author = random.nextInt(2);
            List<String> statements = new ArrayList<>();
            do {
                statements.add(statement(random, step >= STEPS / 3));
            } while (random.nextInt(3) == 0);
            List<Change> version = authors.get(author).write(statements, step + random.nextInt(5));
            if (random.nextInt(5) > 0) {
                authors.get(1 - author).merge(version, Evidence.WHOLE, 0);
            }
            if (step == 3 * STEPS / 4) {
                Horizon horizon =
                        new Horizon(Map.of(authors.get(0).replica.own().id(), (long) STEPS), Map.of("s", 4L, "t", 2L));
                List.of(sets, rows)
                        .forEach(site -> site.run(connection ->
                                site.replica.tombstones(connection).extend(horizon)));
            }
            underWay.add(version);
            while (!underWay.isEmpty() && random.nextInt(3) > 0) {
                List<Change> next = underWay.remove(random.nextInt(4) > 0 ? 0 : random.nextInt(underWay.size()));
                Evidence evidence = step > 5 * STEPS / 6 ? Evidence.NONE : Evidence.WHOLE;
                List<String> before = sets.values();
                rows.merge(next, evidence, 0);
                sets.merge(next, evidence, 1 + random.nextInt(40));

                assertThat(sets.values()).as("step %d", step).isEqualTo(rows.values());

                assertThat(sets.touched)
                        .as("step %d", step)
                        .containsAll(differing(Set.copyOf(before), Set.copyOf(sets.values())).stream()
                                .map(row -> row.substring(0, row.indexOf('=')))
                                .toList());
            }
            if (step % 8 == 7) {
                assertThat(differing(sets.records(), rows.records()))
                        .as("step %d", step)
                        .isEmpty();
            }
        }
        assertThat(sets.mergedInSets).isPositive();
    }

    @Test
    void stagesUpdatesThatJustOverflowAPageInBoundedMemory() {
        Site author = new Site(1, "");
        Site receiver = new Site(2, "");
        String insert =
                "INSERT INTO s (id) WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n LIMIT 9000) SELECT i FROM n";
        receiver.merge(author.write(List.of(insert), 0), Evidence.WHOLE, 1000);
        receiver.merge(author.write(List.of("UPDATE s SET b = printf('%1010d', id)"), 1), Evidence.WHOLE, 1000);

        assertThat(receiver.mergedInSets).isEqualTo(2 * 9000);
        assertThat(receiver.maxStagedPages * 4096).isBetween(1L << 20, 32L << 20);
    }

    private static <T> List<T> differing(Set<T> one, Set<T> other) {
        return Stream.concat(one.stream(), other.stream())
                .filter(item -> one.contains(item) != other.contains(item))
                .toList();
    }

    private static String statement(Random random, boolean added) {
        Table table = TABLES.get(random.nextInt(TABLES.size()));
        List<String> columns = new ArrayList<>(table.columns());
        if (added && table.name().equals("s")) {
            columns.add("added");
        }
        int from = random.nextInt(24);
        String where = " WHERE id + 0 BETWEEN " + from + " AND " + (from + random.nextInt(12));
        int kind = random.nextInt(10);
        if (kind == 0) {
            return "DELETE FROM " + table.name() + where;
        }
        if (kind < 5 || columns.isEmpty()) {
            return "INSERT OR " + (kind == 1 ? "REPLACE" : "IGNORE") + " INTO " + table.name()
                    + " WITH RECURSIVE n(i) AS (SELECT " + from + " UNION ALL SELECT i + 1 FROM n LIMIT 8) SELECT "
                    + table.key()
                    + columns.stream()
                            .map(column -> ", " + value(random, column, "i"))
                            .collect(Collectors.joining()) + " FROM n ORDER BY i % 3";
        }
        Collections.shuffle(columns, random);
        return "UPDATE " + table.name() + " SET "
                + Sql.list(
                        columns.subList(0, 1 + random.nextInt(columns.size())),
                        column -> column + " = " + value(random, column, "id"))
                + where;
    }

    private static String value(Random random, String column, String key) {
        return !column.equals("a") && random.nextInt(6) == 0
                ? "NULL"
                : VALUES.get(random.nextInt(VALUES.size())).formatted(key);
    }

    private final class Site {
        final Replica replica;
        final Database database;
        final Set<String> touched = new HashSet<>();
        int mergedInSets;
        long maxStagedPages;

        Site(int number, String check) {
            replica = new Replica(() -> new ActorId(new UUID(0, number)));
            database = Database.open(directory.resolve(number + ".db"), DatabaseOptions.DEFAULTS, replica);
            opened.add(this);
            run(connection -> {
                TableOptions.store(connection, Map.of("timed", new TableOptions(true, null)));
                for (Table table : TABLES) {
                    PlainSql.execute(
                            connection,
                            "CREATE TABLE " + table.name() + table.definition().replace("/* check */", check));
                    replica.schema().adopt(connection, table.name());
                }
                return true;
            });
        }

        <T> T run(WriteTask<T> task) {
            return database.writeInternal(task).join();
        }

        void addColumn() {
            run(connection -> {
                PlainSql.execute(connection, "ALTER TABLE s ADD COLUMN added");
                replica.schema().refresh(connection, "s");
                return true;
            });
        }

        List<Change> write(List<String> statements, long second) {
            return run(connection -> {
                replica.recorder().begin(Instant.ofEpochSecond(1_800_000_000 + second));
                PlainSql.execute(connection, statements);
                return replica.recorder()
                        .changes(replica.recorder().finish(), Integer.MAX_VALUE)
                        .changes();
            });
        }

        /** @param partSize changes of each part of a merge in sets; 0 to merge row by row */
        void merge(List<Change> version, Evidence evidence, int partSize) {
            touched.clear();
            try {
                run(connection -> {
                    Receiver receiver = new Receiver(connection, evidence);
                    if (partSize == 0) {
                        receiver.merge(version);
                        return true;
                    }
                    SetMerge merge = replica.merges().inSets(receiver.incomplete, receiver, 2);
                    for (int from = 0; from < version.size(); from += partSize) {
                        merge.add(version.subList(from, Math.min(version.size(), from + partSize)), false);
                    }
                    merge.add(List.of(), true);
                    if (mergedInSets > 0) { // freed pages count until the COMMIT
                        maxStagedPages = Math.max(
                                maxStagedPages, PlainSql.number(connection, "PRAGMA __corrosion_staging.page_count"));
                    }
                    return true;
                });
            } catch (CompletionException e) {
                assertThat(e)
                        .cause()
                        .isInstanceOf(SetMergeException.class)
                        .hasMessageContaining("CHECK constraint failed");
                merge(version, evidence, 0);
            }
        }

        List<String> values() {
            return run(connection -> {
                List<String> values = new ArrayList<>();
                for (ReplicatedTable table : replica.tables()) {
                    int keys = table.key().size();
                    replica.statements()
                            .forEach(
                                    "SELECT * FROM " + table.name() + " ORDER BY id",
                                    row -> values.add(table.name() + packed(SqlValues.readAll(row, 1, keys)) + "="
                                            + packed(SqlValues.readAll(
                                                    row,
                                                    1 + keys,
                                                    table.columns().size()))));
                }
                return values;
            });
        }

        /** Returns all changes, and for each row the record that names its insert. */
        Set<Object> records() {
            return run(connection -> {
                Set<Object> records = new HashSet<>();
                Set<String> seen = new HashSet<>();
                try (RowLookup lookup = new RowLookup(connection, replica.tables())) {
                    for (Change change : AllChanges.of(connection, replica.tables())) {
                        records.add(change);
                        String row = change.table() + Arrays.toString(change.pk());
                        if (seen.add(row)) {
                            records.add(row
                                    + lookup.find(change.table(), change.pk()).creation());
                        }
                    }
                }
                return records;
            });
        }

        private final class Receiver implements SetMerge.Target {
            final Connection connection;
            final Evidence evidence;
            final IncompleteRows incomplete;

            Receiver(Connection connection, Evidence evidence) throws SQLException {
                this.connection = connection;
                this.evidence = evidence;
                this.incomplete = replica.merges().incompleteRows(connection);
            }

            @Override
            public void merge(List<Change> changes) throws SQLException {
                Merges merges = replica.merges();
                merges.applyVersions(
                                connection,
                                incomplete.admit(
                                        merges.collectedTombstones(connection).remove(changes), evidence))
                        .rows()
                        .forEach(this::note);
            }

            private void note(TouchedRow row) {
                touched.add(row.table().name() + packed(row.key()));
            }

            @Override
            public int maxTouchedRows() {
                return Integer.MAX_VALUE;
            }

            @Override
            public void touched(TouchedRow row) {
                mergedInSets++;
                note(row);
            }

            @Override
            public void touchedMany(String table) {
                throw new AssertionError(table);
            }
        }
    }

    private static String packed(List<@Nullable Object> values) {
        return Arrays.toString(PackedKey.pack(values));
    }
}
