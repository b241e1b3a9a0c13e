package dev.corrosion.simulation.scenarios;

import dev.corrosion.ActorId;
import dev.corrosion.CorrosionException;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Statement;
import dev.corrosion.SubscriptionLimits;
import dev.corrosion.SubscriptionOptions;
import dev.corrosion.WriteException;
import dev.corrosion.WriteResult;
import dev.corrosion.node.SimulatedNode;
import dev.corrosion.query.Chat;
import dev.corrosion.query.OracleQueries.OracleQuery;
import dev.corrosion.query.OracleWorkload;
import dev.corrosion.simulation.invariants.Agreement;
import dev.corrosion.simulation.invariants.SameRows;
import dev.corrosion.simulation.simulator.Invariant;
import dev.corrosion.simulation.simulator.Machine;
import dev.corrosion.simulation.simulator.NodeRun;
import dev.corrosion.simulation.simulator.PlantedBug;
import dev.corrosion.simulation.simulator.Settings;
import dev.corrosion.simulation.simulator.World;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Random history of complete nodes and their subscribers: transactions on all nodes, conflicts, partitions, restarts
 * and crashes, and subscribers that cancel, resume or are slow.
 */
final class SubscriptionOracle implements Invariant, AutoCloseable {

    /** Kinds of histories, named like the property with their seeds. */
    enum Kind {
        SUBSCRIPTION,
        /** All queries only copy columns of a table, so that most steps read nothing. */
        COPYING,
        CHANGING,
        /** Each text has subscribers with different parameters. */
        CHAT
    }

    private static final String MEMBERS = "corrosion_members";
    private static final int QUERIES = 10;

    /** One of this number of histories has a single query, so that many writes affect no query. */
    private static final int SINGLE_QUERY_EVERY = 5;

    private static final int STEPS = 40;
    private static final int FLOOD = 200;
    private static final Duration FORMING = Duration.ofSeconds(2);

    /** Time without commits, in addition to ten flushes, after which subscribers have received all events. */
    private static final Duration QUIET = Duration.ofMillis(10);

    /** Time per reading of the clock with which a repeated query seems so slow that the node pauses it. */
    private static final Duration CLOCK_READ_TIME = Duration.ofNanos(400_000);

    /** Time after which every commit is flushed, and known to be. */
    private static final Duration FLUSHED = Duration.ofMillis(100);

    private static final Duration AGREEMENT = Duration.ofMinutes(5);

    /** Longer than changes are kept with small limits. */
    private static final Duration SHORT_WAIT = Duration.ofSeconds(30);

    private static final Duration LONG_WAIT = Duration.ofMinutes(11);

    private final Random random;
    private final int queries;

    private final boolean chat;

    /** Whether schemas change, in running nodes and at their start, and nodes take new actor IDs. */
    private final boolean changing;

    private final OracleReloads reloads;
    private final OracleWorkload workload;
    final World world;
    private final boolean installsSnapshots;
    private final boolean smallLimits;
    private final Duration quiet;
    private final Map<Machine, OracleHistory> histories = new LinkedHashMap<>();
    private final List<OracleSubscriber<?>> subscribers = new ArrayList<>();
    private final Map<ActorId, Long> written = new HashMap<>();
    private final Map<String, Integer> counts = new TreeMap<>();
    private final List<String> script = new ArrayList<>();
    private int longWaits;

    SubscriptionOracle(long seed, Path directory, PlantedBug plantedBug) {
        this(seed, directory, plantedBug, Kind.SUBSCRIPTION);
    }

    SubscriptionOracle(long seed, Path directory, PlantedBug plantedBug, Kind kind) {
        chat = kind == Kind.CHAT;
        changing = kind == Kind.CHANGING;
        random = new Random(seed);
        queries = seed % SINGLE_QUERY_EVERY == SINGLE_QUERY_EVERY - 1 ? 1 : QUERIES;
        workload = chat ? new Chat(random) : new RandomTables(random, kind == Kind.COPYING);
        installsSnapshots = random.nextInt(changing || chat ? 2 : 8) == 0;
        smallLimits = random.nextInt(3) == 0;
        world = new World(seed, settings(), directory, plantedBug, null);
        List<String> ddl = workload.ddl();
        reloads = new OracleReloads(random, ddl, workload.keys().size());
        boolean slowClocks = random.nextInt(4) == 0;
        Duration flushTime = Duration.ofMillis(random.nextInt(4) == 0 ? 30 : 2);
        quiet = QUIET.plus(flushTime.multipliedBy(10));
        for (Machine machine : world.machines) {
            machine.schema = changing ? reloads.variant() : reloads.original();
            machine.allowDestructive = changing;
            machine.clockReadTime = slowClocks ? CLOCK_READ_TIME : Duration.ZERO;
            machine.flushTime = flushTime;
            if (smallLimits) {
                machine.subscriptions = randomSmallLimits();
            }
            histories.put(machine, new OracleHistory(machine));
        }
        script.addAll(ddl);
        world.watch(this);
    }

    /** Returns limits with which changes and queries are dropped during the history. */
    private SubscriptionLimits randomSmallLimits() {
        SubscriptionLimits most = SubscriptionLimits.DEFAULT;
        return new SubscriptionLimits(
                most.subscribers(),
                most.rows(),
                1 + random.nextInt(60),
                most.bytes(),
                Duration.ofSeconds(1 + random.nextInt(20)),
                1 + random.nextInt(100_000),
                Duration.ofMillis(random.nextInt(20_000)),
                Duration.ofMinutes(1 + random.nextInt(20)),
                most.journalBytes());
    }

    private Settings settings() {
        return new Settings(
                random.nextInt(5) == 0 ? 3 : 2,
                1,
                Duration.ZERO,
                Duration.ZERO,
                Duration.ofHours(2),
                Duration.ofMillis(500),
                Duration.ofHours(2),
                installsSnapshots ? 10 : Long.MAX_VALUE - 1,
                SimulatedNode.SNAPSHOT_BYTES,
                0,
                CorrosionOptions.DEFAULT_MAX_BYTES_PER_SECOND,
                0);
    }

    /** Returns the number of events by kind. */
    Map<String, Integer> counts() {
        return counts;
    }

    /** Returns the hash of all events. The history cannot continue afterwards. */
    String hash() {
        return world.log.hash();
    }

    void count(String what) {
        counts.merge(what, 1, Integer::sum);
    }

    int longWaits() {
        return longWaits;
    }

    /**
     * Returns whether a change may have no transaction, since the database was replaced or the query was not maintained
     * for a while.
     */
    boolean mayLackTransaction(QueryStates states, boolean durable) {
        boolean notFollowed = states.machine.starts() > 1 || longWaits > 0 || smallLimits;
        return installsSnapshots
                || changing
                || states.query.statement().sql().contains(MEMBERS)
                || (durable && notFollowed);
    }

    boolean isChanging() {
        return changing;
    }

    /** Returns whether few changes are kept, for a short time. */
    boolean hasSmallLimits() {
        return smallLimits;
    }

    /** Returns whether a journal may become useless, by a snapshot, other columns or a new actor ID. */
    boolean mayLoseJournal() {
        return installsSnapshots || changing;
    }

    /** Returns whether a stream may end with this failure although its query works. */
    boolean isExpected(Throwable failure) {
        return changing && String.valueOf(failure.getMessage()).contains("and with it the columns of the query");
    }

    boolean isKnown(ActorId actor, long version) {
        return installsSnapshots || changing || (version > 0 && version <= written.getOrDefault(actor, 0L));
    }

    /** Returns an option that waits for a random written version, or null if there is none. */
    SubscriptionOptions.@Nullable After anyAfter() {
        List<ActorId> actors = written.keySet().stream().sorted().toList();
        if (actors.isEmpty()) {
            return null;
        }
        ActorId actor = actors.get(random.nextInt(actors.size()));
        long version = Objects.requireNonNull(written.get(actor)) - random.nextInt(2);
        return new SubscriptionOptions.After(actor, Math.max(1, version), Duration.ofMillis(1 + random.nextInt(50)));
    }

    /** See {@link OracleHistory#positionOfAllUpTo}. */
    int positionOfAllUpTo(QueryStates states, Map<ActorId, Long> versions) {
        return known(states, history(states.machine).positionOfAllUpTo(states, versions), versions);
    }

    /** See {@link OracleHistory#positionOf}. */
    int positionOf(QueryStates states, ActorId actor, long version) {
        return known(states, history(states.machine).positionOf(states, actor, version), version);
    }

    private int known(QueryStates states, int position, Object what) {
        if (position == QueryStates.NONE) {
            world.violated(new AssertionError(states + ": " + what + " is not here, but said to be"));
        }
        return position;
    }

    private OracleHistory history(Machine machine) {
        return Objects.requireNonNull(histories.get(machine));
    }

    void run() {
        try {
            play();
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError(e.getMessage() + "\n" + String.join(";\n", script), e);
        }
    }

    private void play() {
        world.machines.forEach(Machine::start);
        world.run(FORMING);
        int rows = random.nextInt(4) == 0 ? 40 : 12;
        for (int i = 0; i < rows; i++) {
            write(any());
        }
        world.run(Duration.ofMillis(50));
        for (int i = 0; i < queries; i++) {
            workload.queries().forEach(this::follow);
        }
        if (!chat && random.nextInt(3) == 0) {
            follow(members());
        }
        for (int i = 0; changing && i < workload.keys().size(); i++) {
            follow(new OracleQuery(
                    Statement.of("SELECT k0 FROM " + (random.nextBoolean() ? "k_t" : "v_t") + i), false));
            follow(new OracleQuery(Statement.of("SELECT k0, a FROM t" + i), false));
        }
        for (int i = 0; i < STEPS; i++) {
            dropHugeQueries();
            step();
            if (changing && random.nextInt(4) == 0) {
                change(any());
            }
            proceed();
        }
        end();
    }

    private OracleQuery members() {
        String sql =
                switch (random.nextInt(3)) {
                    case 0 -> "SELECT name, state FROM " + MEMBERS;
                    case 1 -> "SELECT state, count(*) FROM " + MEMBERS + " GROUP BY state";
                    default -> "SELECT m.name, m.state, x.k0 FROM t0 x LEFT JOIN " + MEMBERS + " m ON m.name = 'node1'";
                };
        return new OracleQuery(Statement.of(sql), false);
    }

    private void follow(OracleQuery query) {
        int tier;
        Machine first = world.machines.get(0);
        try {
            first.process().node().query(query.statement());
            tier = first.process().node().explain(query.statement()).tier();
        } catch (CorrosionException e) {
            count("rejected queries");
            return;
        }
        count("tier " + tier);
        addToScript("-- follow " + query.statement() + " (tier " + tier + ")");
        for (Machine machine : random.nextInt(4) == 0 ? world.machines : List.of(first)) {
            QueryStates states = history(machine).follow(query);
            int clients = 1 + random.nextInt(2);
            for (int i = 0; i < clients; i++) {
                boolean slow = random.nextInt(4) == 0;
                boolean coalescing = random.nextInt(slow ? 2 : 4) == 0;
                OracleClient.Kind kind = new OracleClient.Kind(slow, coalescing, random.nextBoolean());
                subscribers.add(new OracleClient(this, world, random, states, kind));
            }
            if (random.nextInt(3) == 0) {
                subscribers.add(new OracleView(this, world, random, states, random.nextInt(5) == 0));
            }
        }
    }

    /** Drops queries with too many rows, such as cross joins. */
    private void dropHugeQueries() {
        List<OracleSubscriber<?>> huge =
                subscribers.stream().filter(each -> each.states.isHuge()).toList();
        huge.forEach(OracleSubscriber::disconnect);
        subscribers.removeAll(huge);
    }

    private void step() {
        int kind = random.nextInt(100);
        if (kind < 30) {
            write(world.machines.get(0), 1 + random.nextInt(3));
        } else if (kind < 50) {
            write(any(), 1 + random.nextInt(3));
        } else if (kind < 60) {
            world.machines.forEach(machine -> write(machine, 1));
        } else if (kind < 72) {
            subscribers.stream()
                    .filter(each -> each.isConnected() && random.nextInt(4) == 0)
                    .toList()
                    .forEach(OracleSubscriber::disconnect);
        } else if (kind < 86) {
            subscribers.stream()
                    .filter(each -> canConnect(each) && random.nextInt(2) == 0)
                    .toList()
                    .forEach(OracleSubscriber::connect);
        } else if (kind < 90) {
            boolean all = random.nextInt(3) == 0;
            subscribers.stream()
                    .filter(each -> random.nextBoolean())
                    .toList()
                    .forEach(all ? OracleSubscriber::requestAll : OracleSubscriber::requestSome);
        } else if (kind < 94) {
            partition();
        } else if (kind < 96) {
            any().pausedUntil = world.time.now() + random.nextInt(20_000_000);
        } else if (kind < 99) {
            down(any());
        } else if (smallLimits || random.nextInt(3) == 0) {
            flood();
        }
        world.machines.stream()
                .filter(machine -> machine.running() == null && random.nextInt(4) == 0)
                .forEach(this::start);
    }

    private void change(Machine machine) {
        if (machine.isLeaving()) {
            return;
        }
        if (machine.running() != null && random.nextInt(5) > 0) {
            reload(machine, random.nextInt(3) == 0 ? reloads.original() : reloads.variant());
            return;
        }
        addToScript("-- " + machine + " gets a new disk with the same files");
        ActorId before =
                machine.running() == null ? null : machine.process().node().actorId();
        machine.crash(1);
        machine.restore(machine.backUp().stream()
                .filter(copy -> !copy.file().toString().endsWith(".actor"))
                .toList());
        start(machine);
        if (before != null && !before.equals(machine.process().node().actorId())) {
            count("new actor IDs");
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // both outcomes are handled
    private void reload(Machine machine, String wanted) {
        addToScript("-- " + machine + " reloads " + wanted);
        machine.process().node().migrate(wanted).whenComplete((plan, failure) -> {
            count(failure == null ? "reloads" : "refused reloads");
            if (failure == null) {
                machine.schema = wanted;
            }
        });
    }

    /** Writes more than a slow subscriber reads, and then waits until the changes are not kept any more. */
    private void flood() {
        subscribers.stream().filter(SubscriptionOracle::canConnect).forEach(OracleSubscriber::connect);
        write(world.machines.get(0), FLOOD);
        Duration wait = smallLimits ? SHORT_WAIT : LONG_WAIT;
        addToScript("-- wait for " + wait);
        world.run(wait);
        longWaits++;
    }

    private static boolean canConnect(OracleSubscriber<?> subscriber) {
        return !subscriber.isConnected() && subscriber.states.machine.running() != null;
    }

    private Machine any() {
        return world.machines.get(random.nextInt(world.machines.size()));
    }

    private void addToScript(String what) {
        script.add(String.format("%.6f %s", world.time.now() / 1e9, what));
    }

    /** Continues for a moment, for a while, or until no events are pending. */
    private void proceed() {
        switch (random.nextInt(3)) {
            case 0 -> world.run(Duration.ofNanos(random.nextInt(300_000)));
            case 1 -> world.run(Duration.ofNanos(random.nextInt(20_000_000)));
            default -> settle();
        }
    }

    private void settle() {
        int before;
        do {
            before = moments();
            world.run(quiet);
        } while (moments() != before || world.machines.stream().anyMatch(this::isPaused));
        dropHugeQueries();
        subscribers.forEach(OracleSubscriber::check);
        world.run(Duration.ZERO);
    }

    private int moments() {
        return histories.values().stream().mapToInt(OracleHistory::size).sum();
    }

    private boolean isPaused(Machine machine) {
        return machine.pausedUntil > world.time.now() - quiet.toNanos();
    }

    private void write(Machine machine, int transactions) {
        for (int i = 0; i < transactions; i++) {
            write(machine);
        }
    }

    private void write(Machine machine) {
        write(machine, workload.transaction());
    }

    @SuppressWarnings("FutureReturnValueIgnored") // both outcomes are handled
    private void write(Machine machine, List<Statement> statements) {
        NodeRun process = machine.running();
        if (process == null) {
            return;
        }
        process.node().write(statements).whenComplete((result, failure) -> {
            if (failure == null) {
                wrote(machine, statements, result);
            } else {
                refused(machine, failure);
            }
        });
    }

    private void wrote(Machine machine, List<Statement> statements, WriteResult result) {
        addToScript(machine + " writes version " + result.version() + " " + statements);
        if (result.version() > 0) {
            count("transactions");
            written.merge(result.actorId(), result.version(), Math::max);
            history(machine).addOwnVersion(result.version());
        }
    }

    private void refused(Machine machine, Throwable failure) {
        count("refused transactions");
        if (!(failure instanceof WriteException) && !(failure.getCause() instanceof WriteException)) {
            world.violated(new AssertionError(machine + " does not write", failure));
        }
    }

    private void partition() {
        if (random.nextBoolean()) {
            addToScript("-- all reach each other");
            world.links.healLinks();
            world.run(Duration.ofNanos(random.nextInt(300_000)));
            // These changes arrive before the rows that they change, which other nodes have not fetched yet.
            world.machines.forEach(machine -> write(machine, List.of(workload.everywhere())));
            return;
        }
        Machine one = any();
        addToScript("-- nobody reaches " + one);
        for (Machine other : world.machines) {
            if (other != one) {
                world.separate(one, other);
            }
        }
    }

    private void down(Machine machine) {
        if (machine.running() == null || machine.isLeaving()) {
            return;
        }
        switch (random.nextInt(3)) {
            case 0 -> {
                addToScript("-- " + machine + " stops");
                machine.leave();
                world.run(quiet);
            }
            case 1 -> {
                addToScript("-- " + machine + " is killed");
                machine.crash(1);
            }
            default -> {
                addToScript("-- " + machine + " has no power");
                machine.crash(random.nextBoolean() ? 0 : random.nextDouble());
            }
        }
    }

    private void start(Machine machine) {
        addToScript("-- " + machine + " starts");
        machine.start();
    }

    /** Ends all faults, and checks the nodes and their subscribers once they agree. */
    void end() {
        addToScript("-- the end");
        world.links.heal();
        if (!world.runUntil(() -> world.machines.stream().noneMatch(Machine::isLeaving), AGREEMENT)) {
            throw new AssertionError("a node does not stop within " + AGREEMENT);
        }
        world.machines.stream().filter(machine -> machine.running() == null).forEach(this::start);
        world.run(FLUSHED);
        if (changing) {
            world.machines.forEach(machine -> reload(machine, reloads.original()));
            world.run(FLUSHED);
        }
        Agreement agreement = new Agreement(world);
        if (!world.runUntil(agreement::isReached, AGREEMENT)) {
            throw new AssertionError("no agreement within " + AGREEMENT + ": " + agreement.obstacle());
        }
        dropHugeQueries();
        subscribers.stream().filter(SubscriptionOracle::canConnect).forEach(OracleSubscriber::connect);
        subscribers.forEach(OracleSubscriber::requestAll);
        settle();
        new SameRows(workload.keys()).check(world);
    }

    @Override
    public void started(NodeRun process) {
        history(process.machine()).begin();
    }

    @Override
    public void stopped(NodeRun process) {
        subscribers.stream()
                .filter(each -> each.states.machine == process.machine())
                .forEach(OracleSubscriber::nodeStopped);
    }

    @Override
    public void committed(NodeRun process) {
        history(process.machine()).observe();
    }

    @Override
    public void close() {
        world.close();
    }
}
