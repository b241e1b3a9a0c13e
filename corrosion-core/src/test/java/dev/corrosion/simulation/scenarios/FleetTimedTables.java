package dev.corrosion.simulation.scenarios;

import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.WriteResult;
import dev.corrosion.simulation.scenarios.FleetFindings.Check;
import dev.corrosion.simulation.scenarios.FleetHistory.Effect;
import dev.corrosion.simulation.scenarios.FleetHistory.Kind;
import dev.corrosion.simulation.simulator.Invariant;
import dev.corrosion.simulation.simulator.Machine;
import dev.corrosion.simulation.simulator.NodeRun;
import dev.corrosion.simulation.simulator.World;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;

/**
 * More tables of a fleet, with required columns: {@code switches}, where the latest write wins, {@code edits}, which has no option, and
 * {@code leases}, whose rows expire. The billing application writes to all without options.
 *
 * <p>A value of a switch or an edit is {@link FleetHistory#STEP} times the number of its write, plus the number of the write that it has
 * replaced. With the writer's clock, that says how late each write counts.
 */
final class FleetTimedTables implements Invariant {

    private static final long STEP = FleetHistory.STEP;
    private static final List<String> COLUMNS = List.of("a", "b");

    /** Switches are written for this long, so that a write that may be lost spoils few. */
    private static final Duration KEY_LIFE = Duration.ofSeconds(8);

    /** Longer than any run, and shorter than the error of many clocks. */
    private static final Duration LONG_LEASE = Duration.ofMinutes(20);

    private static final Duration SHORT_LEASE = Duration.ofSeconds(5);

    /** Bounds of the time at which a write counts, in microseconds. */
    private record Rank(long from, long to) {

        static final Rank NONE = new Rank(0, 0);

        Rank atLeast(Rank other) {
            return new Rank(Math.max(from, other.from), Math.max(to, other.to));
        }
    }

    /** @param replaces whether it wrote the whole row, so that it follows the latest of its cells */
    private record Write(FleetHistory.Key key, Rank clock, boolean replaces, Map<String, Long> values) {}

    private record Unflushed(NodeRun process, FleetHistory.Key key) {}

    private final Fleet fleet;
    private final World world;
    private final Random random;
    private final Map<Long, Write> writes = new LinkedHashMap<>();
    private final Map<FleetHistory.Key, Boolean> isLongLease = new LinkedHashMap<>();
    private final Map<Long, Unflushed> unflushed = new HashMap<>();

    /** Above the numbers of the other workload. */
    private long transactions = STEP / 2;

    FleetTimedTables(Fleet fleet) {
        this.fleet = fleet;
        this.world = fleet.world;
        this.random = new Random(world.random.nextLong());
        fleet.withOptions = true;
        world.watch(this);
    }

    static String schema(FleetApplication application, boolean second) {
        String schema = """
                CREATE TABLE switches (id INTEGER PRIMARY KEY NOT NULL, a INTEGER NOT NULL, b INTEGER NOT NULL%s
                    -- @corrosion latest-write-wins
                );
                CREATE TABLE edits (id INTEGER PRIMARY KEY NOT NULL, a INTEGER NOT NULL, b INTEGER NOT NULL);
                CREATE TABLE leases (id INTEGER PRIMARY KEY NOT NULL, until INTEGER NOT NULL
                    -- @corrosion expires-at until
                );
                """.replace("%s", second ? ", c INTEGER" : "");
        return switch (application) {
            case GATEWAY -> "";
            case BILLING -> schema.replace("@corrosion", "without");
            default -> schema;
        };
    }

    void spread(int bursts, Duration time) {
        for (int i = 0; i < 5 * bursts; i++) {
            Machine machine = world.machines.get(random.nextInt(world.machines.size()));
            world.time.in(Duration.ofNanos(random.nextLong(time.toNanos())), () -> write(machine));
        }
    }

    boolean isSettled() {
        return unflushed.isEmpty();
    }

    @Override
    public void stopped(NodeRun process) {
        unflushed.values().stream()
                .filter(write -> write.process() == process)
                .forEach(write -> fleet.history.mayBeLost(write.key()));
        unflushed.values().removeIf(write -> write.process() == process);
    }

    private void write(Machine machine) {
        NodeRun process = machine.running();
        if (process == null || !machine.schema.contains("switches") || machine.pausedUntil > world.time.now()) {
            return;
        }
        long number = ++transactions;
        int kind = random.nextInt(5);
        if (kind == 0) {
            lease(process, number);
        } else if (kind <= 2) {
            set(process, "edits", number, false);
        } else {
            set(process, "switches", number, machine.schema.contains("@corrosion"));
        }
    }

    private void lease(NodeRun process, long number) {
        boolean isLong = random.nextBoolean();
        Instant until = world.time.clock(isLong ? LONG_LEASE : SHORT_LEASE).instant();
        FleetHistory.Key key = new FleetHistory.Key("leases", number);
        String sql = "INSERT INTO leases VALUES (" + number + ", " + until.toEpochMilli() + ")";
        submit(process, number, key, sql, result -> isLongLease.put(key, isLong));
    }

    private void set(NodeRun process, String table, long number, boolean withOption) {
        FleetHistory.Key key =
                new FleetHistory.Key(table, world.time.now() / KEY_LIFE.toNanos() * 2 + random.nextInt(2));
        boolean replaces = withOption && random.nextBoolean();
        String only = COLUMNS.get(random.nextInt(COLUMNS.size()));
        String insert = " INTO " + table + " (id, a, b) VALUES (" + key.id() + ", " + value(key, "a", number) + ", "
                + value(key, "b", number) + ")";
        String sql = replaces
                ? "REPLACE" + insert
                : "INSERT" + insert + " ON CONFLICT DO UPDATE SET " + only + " = excluded." + only;
        long from = micros(process);
        submit(process, number, key, sql + " RETURNING a, b", result -> {
            Map<String, Long> values = new LinkedHashMap<>();
            COLUMNS.forEach(
                    column -> values.put(column, result.returned().get(0).get(0).getLong(column)));
            values.values().removeIf(value -> value / STEP != number);
            boolean hasUpdated = values.size() == 1;
            Rank clock = withOption || hasUpdated ? new Rank(from, micros(process)) : Rank.NONE;
            writes.put(number, new Write(key, clock, replaces, values));
        });
    }

    private static String value(FleetHistory.Key key, String column, long number) {
        return number * STEP + " + coalesce((SELECT " + column + " / " + STEP + " FROM " + key.table() + " WHERE id = "
                + key.id() + "), 0)";
    }

    private static long micros(NodeRun process) {
        return ChronoUnit.MICROS.between(Instant.EPOCH, process.clock().instant());
    }

    @SuppressWarnings("FutureReturnValueIgnored") // both outcomes are handled
    private void submit(
            NodeRun process, long number, FleetHistory.Key key, String sql, Consumer<WriteResult> acknowledged) {
        unflushed.put(number, new Unflushed(process, key));
        process.node().write(List.of(Statement.of(sql))).whenComplete((result, failure) -> {
            if (failure != null) {
                unflushed.remove(number);
            } else if (!process.isDead()) {
                acknowledged.accept(result);
                List<Effect> effects = List.of(new Effect(Kind.UPDATE, key, Map.of()));
                fleet.history.acknowledged(
                        new FleetHistory.Write(number, process, result.actorId(), result.version(), effects));
                process.database().whenDurable(() -> unflushed.remove(number));
            }
        });
    }

    private Rank rank(long number, String column, Map<String, Rank> known) {
        Write write = writes.get(number);
        Rank rank = known.get(column + number);
        if (write == null || rank != null) {
            return rank == null ? Rank.NONE : rank;
        }
        rank = write.clock();
        for (String before : write.replaces() ? COLUMNS : List.of(column)) {
            Rank replaced = rank(write.values().getOrDefault(before, 0L) % STEP, before, known);
            rank = rank.atLeast(new Rank(replaced.from() + 1, replaced.to() + 1));
        }
        known.put(column + number, rank);
        return rank;
    }

    /** Checks the tables on the nodes that agree, and returns how much was checked. */
    String checkOutcome() {
        Map<String, Rank> ranks = new HashMap<>();
        List<NodeRun> holders = world.running().stream()
                .filter(process -> process.machine().schema.contains("switches"))
                .toList();
        writes.values().removeIf(write -> !fleet.history.isCertain(write.key()));
        writes.forEach((number, write) -> write.values().keySet().forEach(column -> {
            for (NodeRun process : holders) {
                List<Row> row = process.node()
                        .query("SELECT " + column + " FROM " + write.key().table() + " WHERE id = "
                                + write.key().id());
                long winner = row.isEmpty() ? 0 : row.get(0).getLong(column) / STEP;
                if (rank(winner, column, ranks).to()
                        < rank(number, column, ranks).from()) {
                    fleet.findings.add(
                            Check.LATEST_WINS,
                            process.machine() + " has " + writes.get(winner) + " in " + column + " despite " + write);
                }
            }
        }));
        checkLeases(holders);
        return writes.size() + " switched, " + isLongLease.size() + " leased";
    }

    private void checkLeases(List<NodeRun> holders) {
        boolean rightClocks = world.machines.stream().allMatch(machine -> machine.skew.isZero());
        world.run(Duration.ofSeconds(40));
        isLongLease.keySet().removeIf(key -> !fleet.history.isCertain(key));
        for (NodeRun process : holders) {
            List<Long> present = new ArrayList<>();
            process.node().query("SELECT id FROM leases").forEach(row -> present.add(row.getLong("id")));
            isLongLease.forEach((key, isLong) -> {
                // A lone node has nobody to check its clock with, and a lost disk counts as a member that is down.
                if (isLong && !present.contains(key.id()) && (rightClocks || world.machines.size() > 2)) {
                    fleet.findings.add(Check.NOT_EXPIRED_EARLY, process.machine() + " lacks " + key);
                } else if (!isLong && present.contains(key.id()) && rightClocks && fleet.lostDisks() == 0) {
                    fleet.findings.add(Check.EXPIRED, process.machine() + " has " + key);
                }
            });
        }
    }
}
