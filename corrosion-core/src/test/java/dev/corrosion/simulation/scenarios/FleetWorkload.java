package dev.corrosion.simulation.scenarios;

import dev.corrosion.ActorId;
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
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Applications that insert rows, and update and delete those that they see, whoever has inserted them. */
final class FleetWorkload implements Invariant {

    private static final int SLOTS = 4;

    /** Rows of a table from which an insert becomes a deletion, since all rows are read after each commit. */
    private static final int MAX_ROWS = 12;

    private record Step(Kind kind, FleetHistory.Key key, List<String> columns, String sql) {}

    private record Unflushed(NodeRun process, List<Step> steps) {}

    private record Cell(ActorId writer, FleetHistory.Key key, String column) {}

    private final Fleet fleet;
    private final World world;
    private final Random random;
    private final Map<Long, Unflushed> unflushed = new HashMap<>();
    private final Map<Cell, Long> lastWritten = new HashMap<>();

    /** SQL for the start of the transaction by the clock of its node, counted from a time before that of any wrong clock. */
    private final String sinceOrigin;

    private long transactions;

    FleetWorkload(Fleet fleet) {
        this.fleet = fleet;
        this.world = fleet.world;
        this.random = new Random(world.random.nextLong());
        Instant origin = world.time.clock(Duration.ofDays(-1)).instant();
        this.sinceOrigin = "__corrosion_now() - " + ChronoUnit.MICROS.between(Instant.EPOCH, origin);
    }

    /** Schedules writes on random machines within this time, in bursts, so that they can overtake each other. */
    void spread(int bursts, Duration time) {
        for (int i = 0; i < bursts; i++) {
            Machine machine = world.machines.get(random.nextInt(world.machines.size()));
            Duration start = Duration.ofNanos(random.nextLong(time.toNanos()));
            for (int writes = 1 + random.nextInt(4); writes > 0; writes--) {
                world.time.in(start.plusMillis(random.nextInt(40)), () -> write(machine));
            }
        }
    }

    /** Returns whether each write has reached a disk, has failed, or has gone with its process. */
    boolean isSettled() {
        return unflushed.isEmpty();
    }

    @Override
    public void stopped(NodeRun process) {
        unflushed.values().stream()
                .filter(write -> write.process() == process)
                .flatMap(write -> write.steps().stream())
                .forEach(step -> fleet.history.mayBeLost(step.key()));
        unflushed.values().removeIf(write -> write.process() == process);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // both outcomes are handled
    private void write(Machine machine) {
        NodeRun process = machine.running();
        List<FleetTable> tables = new ArrayList<>(fleet.tables(machine));
        if (process == null || tables.isEmpty() || machine.pausedUntil > world.time.now()) {
            return;
        }
        long number = ++transactions;
        Collections.shuffle(tables, random);
        List<Step> steps = tables.subList(0, 1 + random.nextInt(2)).stream()
                .map(table -> step(process, table, number))
                .toList();
        steps.forEach(step -> fleet.history.submitted(step.kind(), step.key(), step.columns()));
        unflushed.put(number, new Unflushed(process, steps));
        process.node()
                .write(steps.stream().map(step -> Statement.of(step.sql())).toList())
                .whenComplete((result, failure) -> {
                    if (failure != null) {
                        unflushed.remove(number);
                    } else if (!process.isDead()) {
                        acknowledged(process, number, steps, result);
                        process.database().whenDurable(() -> unflushed.remove(number));
                    }
                });
    }

    private Step step(NodeRun process, FleetTable table, long number) {
        List<Row> rows = process.node().query("SELECT id FROM " + table.name() + " ORDER BY id DESC");
        int choice = random.nextInt(100);
        if (rows.isEmpty() || (choice < 35 && rows.size() < MAX_ROWS)) {
            return insert(table, number);
        }
        FleetHistory.Key key = new FleetHistory.Key(
                table.name(),
                rows.get(random.nextInt(3) == 0 ? 0 : random.nextInt(rows.size()))
                        .getLong("id"));
        if (choice < 50) {
            return new Step(
                    Kind.DELETE,
                    key,
                    List.of(),
                    "DELETE FROM " + table.name() + " WHERE id = " + key.id() + " RETURNING id");
        }
        return table.columns().isEmpty() ? insert(table, number) : update(table, key, number);
    }

    private Step insert(FleetTable table, long number) {
        FleetHistory.Key key =
                new FleetHistory.Key(table.name(), table.equals(FleetTable.SLOTS) ? random.nextInt(SLOTS) : number);
        String values = key.id()
                + (", " + (FleetHistory.STEP + number)).repeat(table.columns().size());
        return new Step(
                Kind.INSERT,
                key,
                table.columns(),
                "INSERT OR REPLACE INTO " + table.name() + " (" + table.names() + ") VALUES (" + values + ") RETURNING "
                        + table.names());
    }

    private Step update(FleetTable table, FleetHistory.Key key, long number) {
        List<String> columns = random.nextInt(4) == 0
                ? table.columns()
                : List.of(table.columns().get(random.nextInt(table.columns().size())));
        String assignments = columns.stream()
                .map(column -> column + " = max(coalesce(" + column + ", 0) / " + FleetHistory.STEP + " + 1, "
                        + sinceOrigin + ") * " + FleetHistory.STEP + " + " + number)
                .collect(Collectors.joining(", "));
        return new Step(
                Kind.UPDATE,
                key,
                columns,
                "UPDATE " + table.name() + " SET " + assignments + " WHERE id = " + key.id() + " RETURNING "
                        + table.names());
    }

    private void acknowledged(NodeRun process, long number, List<Step> steps, WriteResult result) {
        List<Effect> effects = new ArrayList<>();
        for (int i = 0; i < steps.size(); i++) {
            Step step = steps.get(i);
            for (Row row : result.returned().get(i)) {
                Map<String, Long> values = new TreeMap<>();
                step.columns().forEach(column -> values.put(column, row.getLong(column)));
                effects.add(new Effect(step.kind(), step.key(), values));
            }
        }
        FleetHistory.Write write = new FleetHistory.Write(number, process, result.actorId(), result.version(), effects);
        world.log.note(write + " " + effects);
        fleet.history.acknowledged(write);
        effects.forEach(effect -> checkWins(write, effect));
    }

    private void checkWins(FleetHistory.Write write, Effect effect) {
        FleetHistory.Key key = effect.key();
        if (key.table().equals(FleetTable.SLOTS.name()) || !fleet.history.isCertain(key)) {
            return;
        }
        effect.values().forEach((column, value) -> {
            Long before = lastWritten.put(new Cell(write.actor(), key, column), value);
            if (before != null && before / FleetHistory.STEP >= value / FleetHistory.STEP) {
                fleet.findings.add(
                        Check.WRITE_WINS,
                        write + " has " + effect + ", and its node had written " + before + " to " + column);
            }
        });
    }
}
