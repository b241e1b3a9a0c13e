package dev.corrosion.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.CorrosionOptions;
import dev.corrosion.SchemaException;
import dev.corrosion.Statement;
import dev.corrosion.SyncState;
import dev.corrosion.SyncState.Phase;
import dev.corrosion.WriteResult;
import dev.corrosion.simulation.invariants.NoDivergence;
import dev.corrosion.simulation.scenarios.ReleaseChain.Draft;
import dev.corrosion.simulation.simulator.Link;
import dev.corrosion.simulation.simulator.Machine;
import dev.corrosion.simulation.simulator.NodeRun;
import dev.corrosion.simulation.simulator.PlantedBug;
import dev.corrosion.simulation.simulator.Settings;
import dev.corrosion.simulation.simulator.World;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The instances of an application and one of its neighbour, over which releases are rolled out under writes. After each start, all ready
 * nodes must show the {@link ExpectedCells}. Two clusters with one seed get the same writes and delays as long as their verdicts agree.
 */
final class ReleasedCluster implements AutoCloseable {

    enum Platform {
        /** An instance is replaced by one with an empty directory, and stops when that one is ready. */
        DEPLOYMENT,
        /** An instance stops, and starts again on its volume. */
        STATEFUL_SET
    }

    enum Verdict {
        ADMITTED,
        /** The first instance hides rows and is not ready, so the rollout does not go on. */
        STOPPED,
        REFUSED
    }

    private static final Duration STEP = Duration.ofMillis(100);

    private static final Duration LONG_SILENCE = Duration.ofMillis(3600);

    /** One of the replicas of an application. */
    private static final class Instance {

        final String application;
        Machine machine;

        /** Null if it does not declare the table. */
        @Nullable ReleasedTable table;

        Instance(String application, Machine machine, @Nullable ReleasedTable table) {
            this.application = application;
            this.machine = machine;
            this.table = table;
        }
    }

    private final Platform platform;
    private final World world;
    private final Random random;
    private final ExpectedCells cells;
    private final List<Instance> instances = new ArrayList<>();
    private final Instance neighbour;

    /** The declarations of both applications that were not refused. */
    private final List<ReleasedTable> declared = new ArrayList<>();

    private final List<CompletableFuture<WriteResult>> writes = new ArrayList<>();

    /** The instance at which the last rollout has failed. It gets no requests, and on a volume it does not run. */
    private @Nullable Instance stuck;

    private String reason = "";

    /** @param ofNeighbour the declaration of the other application; null if it only keeps the table */
    ReleasedCluster(
            Platform platform, long seed, Path directory, ReleasedTable first, @Nullable ReleasedTable ofNeighbour) {
        this.platform = platform;
        random = new Random(seed);
        cells = new ExpectedCells(new Random(random.nextLong()));
        Settings settings = new Settings(
                0,
                1 + random.nextInt(2),
                Duration.ZERO,
                Duration.ZERO,
                Duration.ofDays(1),
                Duration.ofSeconds(2),
                Duration.ofSeconds(10),
                random.nextBoolean() ? 5 : Long.MAX_VALUE - 1,
                Long.MAX_VALUE,
                0,
                CorrosionOptions.DEFAULT_MAX_BYTES_PER_SECOND,
                0);
        world = new World(
                seed,
                settings,
                directory.resolve(platform.name()),
                PlantedBug.NONE,
                Boolean.getBoolean("simulation.trace") ? line -> System.out.println(platform + " " + line) : null);
        for (int i = 2 + random.nextInt(2); i > 0; i--) {
            instances.add(new Instance("clinic", world.add(), first));
        }
        neighbour = new Instance("billing", world.add(), ofNeighbour);
        declared.addAll(running());
    }

    /** Starts all instances, and gives the table its first rows. */
    void begin() {
        all().forEach(this::startKnown);
        for (int i = 0; i < 3; i++) {
            write(instances, running(), Duration.ZERO);
        }
        check(all());
    }

    /** Rolls a release of the application out. After a failure, the next call is this one or {@link #undo}. */
    Verdict rollOut(Draft draft) {
        return rollOut(instances, draft);
    }

    Verdict rollOutToNeighbour(Draft draft) {
        return rollOut(List.of(neighbour), draft);
    }

    private Verdict rollOut(List<Instance> replicas, Draft draft) {
        List<ReleasedTable> present =
                Stream.concat(running().stream(), Stream.of(draft.table())).toList();
        if (draft.isReturn()) {
            cells.allowReturn(draft.table(), running(), declared);
        }
        for (Instance old : replicas) {
            List<Instance> others = all().stream().filter(one -> one != old).toList();
            write(others, present, Duration.ofSeconds(2));
            boolean isMending = stuck != null;
            Instance next = successor(old, draft.table());
            Verdict verdict = start(next, draft.allowDestructive(), others, isMending);
            if (verdict != Verdict.REFUSED && old == replicas.get(0)) {
                if (draft.allowDestructive()) {
                    cells.allowChanges(draft.table(), declared);
                }
                declared.add(draft.table());
            }
            List<Instance> serving = new ArrayList<>(others);
            if (platform == Platform.DEPLOYMENT) {
                serving.add(old);
            }
            if (verdict != Verdict.ADMITTED) {
                assertThat(old)
                        .as("%s: a later instance is %s: %s", platform, verdict, reason)
                        .isSameAs(replicas.get(0));
                stuck = next;
                check(serving);
                return verdict;
            }
            serving.add(next);
            check(serving);
            write(Stream.concat(others.stream(), Stream.of(next, next)).toList(), present, Duration.ZERO);
            check(serving);
            takeOver(old, next);
        }
        cells.rolledOut(running());
        return Verdict.ADMITTED;
    }

    /** Gives up the release that has failed. A volume gets the earlier release again, which needs no setting. */
    void undo() {
        if (stuck != null) {
            stop(stuck.machine);
            stuck = null;
            all().stream().filter(one -> one.machine.running() == null).forEach(this::startKnown);
            cells.rolledOut(running());
            check(all());
        }
    }

    void replaceNeighbour() {
        Instance next = successor(neighbour, neighbour.table);
        startKnown(next);
        takeOver(neighbour, next);
        check(all());
    }

    /** Lets an application without tables join, which must get the values of all columns, also of removed ones. */
    void end() {
        undo();
        Instance reader = new Instance("reports", world.add(), null);
        startKnown(reader);
        world.run(world.settings().verifyInterval());
        check(Stream.concat(all().stream(), Stream.of(reader)).toList());
    }

    Optional<Boolean> rowsViolate(ReleasedTable table) {
        return cells.violate(table);
    }

    /** Returns why the last rollout has failed. */
    String reason() {
        return platform + ": " + reason;
    }

    private Instance successor(Instance old, @Nullable ReleasedTable table) {
        if (stuck != null) {
            stop(stuck.machine);
            stuck = null;
        }
        if (platform == Platform.STATEFUL_SET) {
            stop(old.machine);
        }
        return new Instance(old.application, platform == Platform.DEPLOYMENT ? world.add() : old.machine, table);
    }

    private void takeOver(Instance old, Instance next) {
        if (old.machine != next.machine) {
            stop(old.machine);
        }
        old.machine = next.machine;
        old.table = next.table;
    }

    private void startKnown(Instance instance) {
        reason = "";
        assertThat(open(instance, false) ? awaitVerdict(instance) : Verdict.REFUSED)
                .as("%s of %s with its present release. %s", instance.machine, instance.application, reason())
                .isEqualTo(Verdict.ADMITTED);
    }

    /**
     * Starts an instance with a release, which may be refused. Then it must be refused again, and leave its volume as it was.
     *
     * @param isMending whether the volume may have a release that was refused late, with which it would compare if nobody answered
     */
    private Verdict start(Instance next, boolean allowDestructive, List<Instance> others, boolean isMending) {
        reason = "";
        List<String> before = content(next.machine);
        boolean late = random.nextInt(3) == 0;
        Duration silence =
                Duration.ofMillis(1100 + random.nextInt(random.nextInt(4) == 0 && !isMending ? 20_000 : 2500));
        boolean isLong = late && silence.compareTo(LONG_SILENCE) > 0;
        // New nodes of two releases that hear only each other for so long begin a cluster of their own.
        boolean witnessed = random.nextBoolean() && late && !isLong;
        if (late) {
            separate(next.machine, silence);
        }
        boolean opened = open(next, allowDestructive);
        Instance witness = witnessed
                ? startBeside(next, others.get(0).application, others.get(0).table, false, silence.multipliedBy(2))
                : null;
        Instance twin = opened && isLong && platform == Platform.DEPLOYMENT
                ? startBeside(next, next.application, next.table, allowDestructive, silence)
                : null;
        if (twin != null) {
            world.run(silence.plus(Duration.ofSeconds(40))); // until then the two may be current on their own
        }
        Verdict verdict = opened ? awaitVerdict(next) : Verdict.REFUSED;
        if (twin != null) {
            assertThat(awaitVerdict(twin))
                    .as("another instance of the release. %s", reason())
                    .isEqualTo(verdict);
            stop(twin.machine);
        }
        if (late) {
            reason += " (its seed nodes were late)";
        }
        if (verdict != Verdict.REFUSED && witness != null) {
            stop(witness.machine);
        } else if (witness != null) {
            assertThat(awaitVerdict(witness)).as("the witness. %s", reason()).isEqualTo(Verdict.ADMITTED);
            check(List.of(witness));
            stop(witness.machine);
        }
        if (verdict == Verdict.REFUSED) {
            stop(next.machine);
            world.links.heal();
            assertThat(open(next, allowDestructive) ? awaitVerdict(next) : Verdict.REFUSED)
                    .as("the second start of a refused node. %s", reason())
                    .isEqualTo(Verdict.REFUSED);
            stop(next.machine);
            // A node that nobody answers for a long time applies its schema, which the next start takes back.
            if (platform == Platform.STATEFUL_SET && !isLong) {
                assertThat(content(next.machine))
                        .as("the volume of a refused node. %s", reason())
                        .isEqualTo(before);
            }
        }
        return verdict;
    }

    /** Starts another instance, which for a while can get its first copy only from the node in doubt. */
    private Instance startBeside(
            Instance doubtful,
            String application,
            @Nullable ReleasedTable table,
            boolean allowDestructive,
            Duration silence) {
        Instance witness = new Instance(application, world.add(), table);
        separate(witness.machine, silence);
        link(witness.machine, doubtful.machine, false);
        assertThat(open(witness, allowDestructive))
                .as("the witness starts. %s", reason())
                .isTrue();
        return witness;
    }

    private void separate(Machine machine, Duration time) {
        List<Machine> others = world.running().stream().map(NodeRun::machine).toList();
        others.forEach(other -> link(machine, other, true));
        world.time.in(time, () -> others.forEach(other -> link(machine, other, false)));
    }

    private void link(Machine one, Machine other, boolean cut) {
        world.links.change(one.address, other.address, link -> new Link(link.delay(), link.jitter(), 0, 0, cut));
        world.links.change(other.address, one.address, link -> new Link(link.delay(), link.jitter(), 0, 0, cut));
    }

    /** Returns false if the start fails because of the schema. */
    private boolean open(Instance instance, boolean allowDestructive) {
        Machine machine = instance.machine;
        machine.application = instance.application;
        machine.schema = instance.table == null ? "" : instance.table.sql();
        machine.allowDestructive = allowDestructive;
        machine.waitsAtStart = true;
        machine.seeds = Stream.concat(
                        world.running().stream().map(NodeRun::machine),
                        Stream.of(machine).filter(self -> self.number > 0 || self.starts() > 0))
                .map(World::seedNode)
                .toList();
        try {
            machine.start();
            return true;
        } catch (AssertionError e) {
            if (!(e.getCause() instanceof SchemaException refusal)) {
                throw e;
            }
            reason = String.valueOf(refusal.getMessage());
            return false;
        }
    }

    /** A node may hide rows only until it has caught up, so it counts as stopped if it still does so some time later. */
    private Verdict awaitVerdict(Instance instance) {
        Supplier<SyncState> state = instance.machine.process().node()::syncState;
        List<Phase> ready = List.of(Phase.CURRENT, Phase.STANDALONE);
        world.runUntil(
                () -> ready.contains(state.get().phase())
                        || state.get().phase() == Phase.REJECTED
                        || (state.get().phase() == Phase.UNFIT && state.get().synced()),
                Scenario.CONVERGENCE);
        world.runUntil(() -> state.get().phase() != Phase.UNFIT, Duration.ofSeconds(10));
        if (ready.contains(state.get().phase())) {
            return Verdict.ADMITTED;
        }
        reason = state.get().reason();
        assertThat(state.get().phase()).as("%s. %s", instance.machine, reason()).isIn(Phase.UNFIT, Phase.REJECTED);
        return state.get().phase() == Phase.UNFIT ? Verdict.STOPPED : Verdict.REFUSED;
    }

    private void stop(Machine machine) {
        machine.leave();
        assertThat(world.runUntil(() -> machine.running() == null, Duration.ofMinutes(1)))
                .as("%s: %s stops", platform, machine)
                .isTrue();
    }

    /** Lets each of these instances write once or twice, within this time from now. */
    private void write(List<Instance> writers, List<ReleasedTable> present, Duration within) {
        for (Instance writer : writers) {
            ReleasedTable table = writer.table;
            for (int i = random.nextInt(2); table != null && i < 2; i++) {
                NodeRun process = writer.machine.process();
                Duration delay = Duration.ofMillis(random.nextLong(within.toMillis() + 1));
                cells.write(table, present).ifPresent(sql -> {
                    CompletableFuture<Boolean> due = new CompletableFuture<>();
                    writes.add(due.thenCompose(now -> {
                        world.log.note(process.machine() + " " + sql);
                        return process.node().write(List.of(Statement.of(sql)));
                    }));
                    world.time.in(delay, () -> due.complete(true));
                });
            }
        }
    }

    /** Waits for the writes so far, and then until these instances show what they must. */
    private void check(List<Instance> readers) {
        world.runUntil(() -> writes.stream().allMatch(CompletableFuture::isDone), Scenario.CONVERGENCE);
        assertThat(writes).allSatisfy(write -> assertThat(write).isCompleted());
        writes.clear();
        for (Duration step = STEP; step.compareTo(Scenario.CONVERGENCE) < 0; step = step.multipliedBy(2)) {
            world.run(step);
            if (haveSameVersions(readers) && differences(readers).isEmpty()) {
                break;
            }
        }
        assertThat(differences(readers)).as("%s: the rows", platform).isEmpty();
        if (!cells.hasConverted()) {
            new NoDivergence().check(world);
        }
        cells.settled();
    }

    /** The rows do not tell whether a write to a column that a node lacks has arrived, and the next write must follow it. */
    private static boolean haveSameVersions(List<Instance> readers) {
        return readers.stream()
                        .map(reader -> reader.machine.process().node().status().versions().entrySet().stream()
                                .filter(actor -> actor.getValue().head() > 0)
                                .map(actor ->
                                        actor.getKey() + " " + actor.getValue().head()
                                                + actor.getValue().gaps())
                                .sorted()
                                .toList())
                        .distinct()
                        .count()
                == 1;
    }

    private List<String> differences(List<Instance> readers) {
        List<String> all = new ArrayList<>();
        for (Instance reader : readers) {
            var node = reader.machine.process().node();
            (reader.table == null ? cells.differencesOfKept(node, declared) : cells.differences(node, reader.table))
                    .forEach(what -> all.add(reader.machine + " of " + reader.application + " " + what));
        }
        return all;
    }

    /** Returns the definition of the table in the file of a stopped node, and its rows. */
    private List<String> content(Machine machine) {
        List<String> content = new ArrayList<>();
        if (platform == Platform.DEPLOYMENT) {
            return content;
        }
        try (Connection file = DriverManager.getConnection("jdbc:sqlite:" + machine.file());
                java.sql.Statement statement = file.createStatement()) {
            for (String query : List.of(
                    "SELECT sql FROM sqlite_schema WHERE tbl_name = '" + ReleasedTable.NAME + "' AND type = 'table'",
                    "SELECT * FROM " + ReleasedTable.NAME + " ORDER BY 1")) {
                try (ResultSet rows = statement.executeQuery(query)) {
                    while (rows.next()) {
                        for (int i = 1; i <= rows.getMetaData().getColumnCount(); i++) {
                            content.add(String.valueOf(rows.getString(i)));
                        }
                    }
                }
            }
        } catch (SQLException e) {
            throw new AssertionError(e);
        }
        return content;
    }

    private List<Instance> all() {
        return Stream.concat(instances.stream(), Stream.of(neighbour)).toList();
    }

    private List<ReleasedTable> running() {
        return all().stream().flatMap(one -> Stream.ofNullable(one.table)).toList();
    }

    @Override
    public void close() {
        world.close();
    }
}
