package dev.corrosion.simulation.scenarios;

import static dev.corrosion.simulation.scenarios.Mailers.orders;
import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.Statement;
import dev.corrosion.build.Seeds;
import dev.corrosion.simulation.simulator.LogsDisabled;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Instances that pass different parameters to one listener. Each selects the rows of its region, and those of both. */
@Tag("medium")
@ExtendWith(LogsDisabled.class)
class ListenerSidesTest {

    private static final List<String> OWNERS = List.of("eu", "us", "both");

    private final Path directory;
    private Mailers app;
    private String sql = "SELECT id, owner FROM account WHERE balance IS NULL AND owner IN (?, 'both');";

    ListenerSidesTest(@TempDir Path directory) {
        this.directory = directory;
        app = new Mailers(directory.resolve("fixed"));
    }

    @AfterEach
    void close() {
        app.close();
    }

    private void start(int machine, String region) {
        app.query = Statement.of(sql, region);
        app.start(machine, "shop");
    }

    private void startBoth() {
        start(0, "eu");
        start(1, "us");
        app.run(6);
    }

    private void add(int first, int last, String owner) {
        app.write("WITH RECURSIVE n(i) AS (SELECT " + first + " UNION ALL SELECT i + 1 FROM n WHERE i < " + last
                + ") INSERT INTO account (id, owner) SELECT i, '" + owner + "' FROM n");
    }

    private void addThirty() {
        add(1, 10, "eu");
        add(11, 20, "both");
        add(21, 30, "us");
    }

    private void assertThirtyMailedOnce() {
        assertThat(app.mailed("eu|us")).isEqualTo(orders(1, 30));
        assertThat(app.mailed("eu")).containsAll(orders(1, 10));
        assertThat(app.mailed("us")).containsAll(orders(21, 30));
    }

    @Test
    void eachSideGetsItsRowsAndOneGetsThoseOfBoth() {
        startBoth();
        addThirty();
        app.run(5);
        assertThirtyMailedOnce();

        app.calls.clear();
        app.write("UPDATE account SET owner = 'us' WHERE id = 1", "DELETE FROM account WHERE id IN (11, 21)");
        app.run(3);
        assertThat(app.calls).contains("eu DELETE 1 eu", "us INSERT 1 us", "us DELETE 21 us");
        app.run(15);
        assertThat(app.calls).hasSize(4).anyMatch(call -> call.endsWith("DELETE 11 both"));
    }

    @Test
    void rowsThatLeaveBeforeTheirCallsReachTheirSides() {
        startBoth();
        addThirty();
        app.world.run(Duration.ofMillis(500));
        app.ship();
        app.run(30);

        assertThirtyMailedOnce();
        assertThat(app.listed()).isEmpty();
    }

    @Test
    void sideThatIsDownKeepsItsOwnRowsAndLeavesThoseOfBoth() {
        startBoth();
        addThirty();
        app.run(5);
        app.stop(1);
        app.calls.clear();
        app.write("DELETE FROM account WHERE id = 21");
        add(31, 31, "us");
        add(32, 32, "both");
        app.stop(0);
        start(0, "eu");
        app.run(15);
        assertThat(app.calls).containsExactly("eu INSERT 32 both");

        start(1, "us");
        app.run(15);
        assertThat(app.calls).containsExactlyInAnyOrder("eu INSERT 32 both", "us INSERT 31 us", "us DELETE 21 null");
    }

    @Test
    void retryOfARowThatHasLeftGoesToTheSideThatGaveItUp() {
        startBoth();
        app.isFailing = true;
        add(1, 4, "eu");
        add(5, 8, "us");
        app.run(10);
        app.ship();
        app.run(3);
        app.isFailing = false;
        app.write("UPDATE corrosion_failed_deliveries SET retry = 1");
        app.run(15);

        assertThat(app.mailed("eu")).isEqualTo(orders(1, 4));
        assertThat(app.mailed("us")).isEqualTo(orders(5, 8));
    }

    @Tag("long")
    @Test
    void savedRowOfASideThatDoesNotReturnIsListedAsFailed() {
        startBoth();
        app.isFailing = true;
        add(1, 1, "us");
        app.world.run(Duration.ofMillis(500));
        app.stop(1);
        app.isFailing = false;
        app.ship();
        app.run(60);
        assertThat(app.listed()).containsExactly("INSERT 1 retry 1");

        app.run(3700);
        assertThat(app.listed()).containsExactly("INSERT 1 retry 0");
        assertThat(app.calls).isEmpty();
        app.write("UPDATE corrosion_failed_deliveries SET retry = 1");
        app.run(15);
        assertThat(app.mailed("eu")).containsExactly(1);
    }

    /** Like an instance of a release that knows no sides, it tells no shape, and would not leave a row to another side. */
    @Test
    void onlyTheLatestQueryIsServedWhileAnInstanceWithoutSidesRuns() {
        app.query = Statement.of(sql.replace("?", "'eu'"));
        app.start(2, "shop");
        app.run(6);
        start(0, "eu");
        app.run(3);
        start(1, "us");
        app.run(6);
        addThirty();
        app.run(6);
        assertThat(app.mailed("us")).isEqualTo(orders(11, 30));
        assertThat(app.calls).hasSize(20);

        app.stop(2);
        app.run(6);
        assertThirtyMailedOnce();
    }

    @Test
    void releaseWithAnotherQueryKeepsTheSides() {
        startBoth();
        addThirty();
        app.run(5);
        sql = sql.replace(";", " AND id > 0");
        app.stop(0);
        start(0, "eu");
        app.run(5);
        app.stop(1);
        app.write("DELETE FROM account WHERE id = 21");
        start(1, "us");
        app.run(15);

        assertThirtyMailedOnce();
        assertThat(app.calls).hasSize(31).contains("us DELETE 21 null");
    }

    static LongStream seeds() {
        return Seeds.upTo("sides", 2, 8);
    }

    /** The first machine, which writes, stays. The others stop and return with any region, and with odd seeds they crash. */
    @Tag("long")
    @ParameterizedTest
    @MethodSource("seeds")
    void restartsLoseNothingAndKeepTheSidesApart(long seed) {
        app.close();
        app = new Mailers(directory.resolve("seeded"), seed);
        Random random = new Random(seed);
        boolean crashes = seed % 2 == 1;
        app.callTime = Duration.ofMillis(1L << random.nextInt(9));
        app.deletes = random.nextBoolean();
        startBoth();
        start(2, "us");
        app.run(5);
        List<String> owners = new ArrayList<>();
        for (int round = 0; round < 6; round++) {
            int machine = 1 + random.nextInt(2);
            if (crashes && random.nextBoolean()) {
                app.machine(machine).crash(1);
            } else {
                app.stop(machine);
            }
            writeSome(random, owners, random.nextInt(15));
            start(machine, machine == 1 || random.nextBoolean() ? "us" : "eu");
            writeSome(random, owners, 10 + random.nextInt(30));
        }
        app.run(60);

        List<Integer> mailed = app.mailed("eu|us");
        assertThat(crashes ? mailed.stream().distinct().toList() : mailed).isEqualTo(orders(1, owners.size()));
        assertThat(app.mailed("eu")).noneMatch(id -> owners.get(id - 1).equals("us"));
        assertThat(app.mailed("us")).noneMatch(id -> owners.get(id - 1).equals("eu"));
        assertThat(app.listed()).isEmpty();
        if (!app.deletes) {
            assertThatMovedRowsArrive(random);
        }
    }

    /** Rows change their owners at any pace. The last call for each must have its last values, and reach a side that selects them. */
    private void assertThatMovedRowsArrive(Random random) {
        List<String> ids = app.select("SELECT id FROM account WHERE balance IS NULL LIMIT 8");
        for (int i = 0; i < 40; i++) {
            app.write("UPDATE account SET owner = '" + OWNERS.get(random.nextInt(OWNERS.size())) + "' WHERE id = "
                    + ids.get(random.nextInt(ids.size())));
            app.world.run(Duration.ofMillis(1L << random.nextInt(11)));
        }
        app.run(90);

        for (String id : ids) {
            String owner =
                    app.select("SELECT owner FROM account WHERE id = " + id).get(0);
            String side = owner.equals("both") ? "(eu|us)" : owner;
            assertThat(app.calls)
                    .filteredOn(call -> call.matches(side + " \\w+ " + id + " .*"))
                    .filteredOn(call -> !owner.equals("both") || !call.contains("DELETE"))
                    .last()
                    .asString()
                    .matches(side + " (INSERT|UPDATE) " + id + " " + owner);
        }
        assertThat(app.listed()).isEmpty();
    }

    private void writeSome(Random random, List<String> owners, int count) {
        for (int i = 0; i < count; i++) {
            String owner = OWNERS.get(random.nextInt(OWNERS.size()));
            owners.add(owner);
            add(owners.size(), owners.size(), owner);
            app.world.run(Duration.ofMillis(random.nextInt(400)));
            // The instance on the first machine sees these rows, so they may leave at any time.
            if (!owner.equals("us") && random.nextInt(4) == 0) {
                app.write("UPDATE account SET balance = 0 WHERE id = " + owners.size());
            }
        }
    }
}
