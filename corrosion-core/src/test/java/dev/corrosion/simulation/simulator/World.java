package dev.corrosion.simulation.simulator;

import dev.corrosion.CorrosionOptions;
import dev.corrosion.MembershipOptions;
import dev.corrosion.Statement;
import dev.corrosion.Synchronous;
import dev.corrosion.WriteResult;
import dev.corrosion.WriteRule;
import dev.corrosion.node.members.UncachedLookup;
import dev.corrosion.node.runtime.NameLookup;
import dev.corrosion.simulation.VirtualTime;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Machines, their network and the checks that observe them. All randomness comes from one seed, and everything runs on
 * one thread.
 */
public final class World {

    public static final String SCHEMA = """
        CREATE TABLE account (id INTEGER PRIMARY KEY NOT NULL, owner TEXT, balance INTEGER, note BLOB);
        CREATE TABLE pair (grp INTEGER NOT NULL, part INTEGER NOT NULL, token TEXT, PRIMARY KEY (grp, part));
        CREATE TABLE tag (name TEXT PRIMARY KEY NOT NULL, weight REAL, owner TEXT) WITHOUT ROWID;
        """;

    /** Columns of the key by table. */
    public static final Map<String, String> KEYS =
            new TreeMap<>(Map.of("account", "id", "pair", "grp, part", "tag", "name"));

    private static final int SEEDS = 2;

    private static final String SEED_NAME = "seed.test";

    /** Nodes distrust a stranger at a name for a while, but not one at an IP address. */
    private static final String SEED_HOST = Boolean.getBoolean("simulation.names") ? SEED_NAME : "127.0.0.1";

    public interface PacketListener {
        void sent(InetSocketAddress from, InetSocketAddress to, int bytes);
    }

    public final VirtualTime time = new VirtualTime();
    public final Random random;
    public final EventLog log;
    public final Links links = new Links();
    final SimulatedNetwork network;
    public final List<Machine> machines = new ArrayList<>();
    public final History history = new History(this);

    /** Options of the nodes that start from now on. */
    public MembershipOptions membership = MembershipOptions.builder().build();

    /** If false, the nodes that start from now on find their regions by round trips. */
    public boolean namesRegions = true;

    /** If set before the first start, messages need a {@linkplain LinkedTransport link}. */
    @Nullable LinkCosts linkCosts;

    /** Transports that accept links, by address. */
    final Map<InetSocketAddress, LinkedTransport> listening = new HashMap<>();

    /** Gets the size of each message, and of each packet of a handshake. */
    public PacketListener onPacket = (from, to, bytes) -> {};

    /** Tables that the nodes have beside those of their machines. */
    public String commonSchema = "";

    public List<WriteRule> writeRules = List.of();

    /**
     * Of the nodes that start from now on; null for the default of the product. Most oracles take the answer to a write for the
     * moment of its commit, which needs NORMAL.
     */
    public @Nullable Synchronous synchronous = Synchronous.NORMAL;

    public NameLookup names =
            (host, port) -> UncachedLookup.SYSTEM.resolve(host.equals(SEED_NAME) ? "127.0.0.1" : host, port);

    private final Settings settings;
    private final Path directory;
    private final PlantedBug plantedBug;
    private final List<Invariant> invariants = new ArrayList<>();
    private @Nullable Throwable failure;

    public World(
            long seed, Settings settings, Path directory, PlantedBug plantedBug, @Nullable Consumer<String> trace) {
        this.plantedBug = plantedBug;
        this.random = new Random(seed);
        this.settings = settings;
        this.directory = directory;
        this.log = new EventLog(time, trace);
        this.network = new SimulatedNetwork(time, random, links, plantedBug, this::sent, this::delivered);
        for (int i = 0; i < settings.machines(); i++) {
            add();
        }
    }

    public Machine add() {
        int number = machines.size();
        Path disk = directory.resolve("node" + number);
        try {
            Files.createDirectories(disk);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Machine machine = new Machine(this, number, disk);
        machines.add(machine);
        links.assignRegion(machine.address, number % settings.regions());
        links.share(machine.namedAddress, machine.address);
        return machine;
    }

    public Settings settings() {
        return settings;
    }

    public PlantedBug plantedBug() {
        return plantedBug;
    }

    public void watch(Invariant invariant) {
        invariants.add(invariant);
    }

    /** Returns a machine as an entry in the list of seed nodes. */
    public static String seedNode(Machine machine) {
        return SEED_HOST + ":" + machine.address.getPort();
    }

    CorrosionOptions options(Machine machine) {
        List<String> seeds = machines.subList(0, Math.min(SEEDS, machines.size())).stream()
                .map(World::seedNode)
                .toList();
        CorrosionOptions.Builder options = machine.options();
        if (synchronous != null) {
            options.synchronous(synchronous);
        }
        return options.schema(machine.schemaName, machine.schema + commonSchema)
                .region(namesRegions ? "region" + links.regionOf(machine.address) : "")
                .bootstrap(Objects.requireNonNullElse(machine.seeds, seeds), machine.readyNodes)
                .membership(membership)
                .writeRules(writeRules)
                .allowDestructiveSchema(machine.allowDestructive)
                .syncInterval(settings.syncInterval())
                .tombstoneRetention(settings.retention())
                .verifyInterval(settings.verifyInterval())
                .maxBytesPerSecond(settings.maxBytesPerSecond())
                .build();
    }

    /** Returns the running nodes. */
    public List<NodeRun> running() {
        return machines.stream()
                .filter(machine -> machine.running() != null)
                .map(Machine::process)
                .toList();
    }

    public @Nullable Machine machineAt(InetSocketAddress address) {
        return machines.stream()
                .filter(machine -> machine.address.equals(address) || machine.namedAddress.equals(address))
                .findFirst()
                .orElse(null);
    }

    void started(NodeRun process) {
        invariants.forEach(invariant -> invariant.started(process));
    }

    void stopping(NodeRun process) {
        invariants.forEach(invariant -> invariant.stopping(process));
    }

    void stopped(NodeRun process) {
        invariants.forEach(invariant -> invariant.stopped(process));
    }

    void committed(NodeRun process) {
        log.note(process.machine() + " commits");
        plantedBug.committed(process);
        check(() -> invariants.forEach(invariant -> invariant.committed(process)));
    }

    private void sent(Delivery delivery) {
        onPacket.sent(delivery.from(), delivery.to(), delivery.payload().length);
        check(() -> invariants.forEach(invariant -> invariant.sent(delivery)));
    }

    private void delivered(Delivery delivery) {
        log.note(
                delivery.kind() + " " + machineAt(delivery.from()) + " " + machineAt(delivery.to()),
                delivery.payload());
        check(() -> invariants.forEach(invariant -> invariant.delivered(delivery)));
    }

    /** Records an exception of a node where its code must not throw. */
    public void failed(Machine machine, Throwable thrown) {
        if (failure == null) {
            failure = new AssertionError(machine + " failed at " + time.now() / 1e9 + " s", thrown);
        }
    }

    /** Records the violation of an invariant. */
    public void violated(AssertionError violation) {
        if (failure == null) {
            failure = violation;
        }
    }

    private void check(Runnable checks) {
        try {
            checks.run();
        } catch (AssertionError e) {
            violated(e); // not thrown, since the calling code of the node might handle it
        }
    }

    /** Breaks all links of a machine. */
    public void cutOff(Machine machine) {
        log.note(machine + " is cut off");
        for (Machine other : machines) {
            if (other != machine) {
                separate(machine, other);
            }
        }
    }

    /** Breaks the link between two machines, in both directions. */
    public void separate(Machine one, Machine other) {
        links.change(one.address, other.address, Link::broken);
        links.change(other.address, one.address, Link::broken);
    }

    /** Breaks all links between some machines and the others. */
    public void separate(List<Machine> part) {
        for (Machine inside : part) {
            machines.stream().filter(other -> !part.contains(other)).forEach(outside -> separate(inside, outside));
        }
    }

    /** Runs each statement as a transaction, and advances the time until it is acknowledged. */
    public void write(Machine machine, String... statements) {
        for (String sql : statements) {
            CompletableFuture<WriteResult> result = machine.process().node().write(List.of(Statement.of(sql)));
            if (!runUntil(result::isDone, Duration.ofMinutes(1))) {
                throw new AssertionError(machine + " does not answer " + sql);
            }
            result.join();
        }
    }

    public void run(Duration duration) {
        runUntil(() -> false, duration);
    }

    /** Advances the time until the condition is true, and returns whether it was within the limit. */
    public boolean runUntil(BooleanSupplier condition, Duration limit) {
        long end = time.now() + limit.toNanos();
        while (!condition.getAsBoolean()) {
            if (!time.step(end)) {
                return condition.getAsBoolean();
            }
            if (failure instanceof Error error) {
                throw error;
            }
        }
        return true;
    }

    /** Kills all processes. */
    public void close() {
        machines.forEach(machine -> machine.crash(1));
    }
}
