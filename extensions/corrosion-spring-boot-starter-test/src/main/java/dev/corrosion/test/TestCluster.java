package dev.corrosion.test;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Member;
import dev.corrosion.internal.NodeInternals;
import dev.corrosion.node.NodeProvider;
import dev.corrosion.test.network.Faults;
import dev.corrosion.test.network.InMemoryNetwork;
import dev.corrosion.test.network.Way;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Cluster of real nodes in this process. Each node has a temporary directory, and the nodes are connected by an
 * in-memory network in which the test can simulate partitions, delays and packet loss. There are no sockets and no
 * certificates, and the timeouts of the failure detector are shorter than in production, so a cluster forms in a
 * fraction of a second, and a crash is detected within one to two seconds.
 *
 * <pre>{@code
 * try (TestCluster cluster = TestCluster.of(3).schema("CREATE TABLE ...").start()) {
 *     cluster.isolate(cluster.node(2));
 *     cluster.node(0).write("INSERT ...");
 *     cluster.heal();
 *     cluster.awaitConverged(Duration.ofSeconds(10));
 * }
 * }</pre>
 *
 * <p>Thread-safe. Methods that wait throw an {@link AssertionError} with the missing condition and the seed if the
 * timeout expires.
 */
public final class TestCluster implements AutoCloseable {

    /** Maximum number of nodes. Each node has several threads. */
    public static final int MAX_NODES = 32;

    /** System property with the random seed of clusters for which none is set. */
    public static final String SEED_PROPERTY = "corrosion.test.seed";

    /** Maximum time to wait at the start until all nodes know each other. */
    static final Duration FORM_TIMEOUT = Duration.ofSeconds(20);

    private static final Duration POLL = Duration.ofMillis(5);
    private static final Logger log = LoggerFactory.getLogger(TestCluster.class);

    private final long seed;
    private final TemporaryDirectory directory;
    private final InMemoryNetwork network;
    private final List<TestNode> nodes;

    /** Held while nodes are opened and closed. */
    private final ReentrantLock lifecycle = new ReentrantLock();

    /** Peers stopped by {@link #pause}, which are started again with the application. */
    private List<TestNode> paused = List.of();

    private boolean closed;

    private TestCluster(long seed, int size, boolean aroundApplication) {
        this.seed = seed;
        this.directory = TemporaryDirectory.make();
        this.network = new InMemoryNetwork(seed);
        this.nodes = IntStream.range(0, size)
                .mapToObj(number -> new TestNode(
                        "node-" + number,
                        directory.path().resolve("node-" + number),
                        TestOptions.address(number),
                        aroundApplication && number == 0))
                .toList();
    }

    /** Creates a cluster with 1 to {@value #MAX_NODES} nodes. */
    public static TestClusterBuilder of(int nodes) {
        return new TestClusterBuilder(nodes, false);
    }

    /**
     * Creates a cluster that contains the node of an application as its first node. The other nodes are opened together
     * with it, by {@link #openApplication}, and have the same schema. {@code @AutoConfigureCorrosion} uses this method.
     *
     * @param nodes total number of nodes
     */
    public static TestClusterBuilder aroundApplication(int nodes) {
        return new TestClusterBuilder(nodes, true);
    }

    static TestCluster start(TestClusterBuilder builder, int size, boolean aroundApplication) {
        TestCluster cluster = new TestCluster(builder.seed(), size, aroundApplication);
        if (!aroundApplication) {
            long began = System.nanoTime();
            cluster.nodes.forEach(node -> node.options(builder.options(node, cluster.nodes)));
            cluster.startAll(cluster.nodes);
            log.info(
                    "Cluster of {} nodes formed in {} ms, seed {}",
                    size,
                    Duration.ofNanos(System.nanoTime() - began).toMillis(),
                    cluster.seed);
        }
        return cluster;
    }

    private void startAll(List<TestNode> starting) {
        try {
            starting.forEach(this::start);
            awaitMembers((int) nodes.stream().filter(TestNode::isRunning).count(), FORM_TIMEOUT);
        } catch (RuntimeException | AssertionError e) {
            close();
            throw e;
        }
    }

    /** Returns the random seed. With the same seed, the same packets are lost. */
    public long seed() {
        return seed;
    }

    /** Returns all nodes, including stopped ones. */
    public List<TestNode> nodes() {
        return nodes;
    }

    /** Returns a node by its number, starting at 0. */
    public TestNode node(int number) {
        return nodes.get(number);
    }

    /**
     * Returns the node of the application, which is the first one, in a cluster created by {@link #aroundApplication}.
     */
    public TestNode application() {
        TestNode first = node(0);
        if (!first.isApplication()) {
            throw new IllegalStateException("This cluster has no application node; create it with aroundApplication");
        }
        return first;
    }

    /** Returns all nodes except the node of the application. */
    public List<TestNode> peers() {
        return nodes.stream().filter(node -> !node.isApplication()).toList();
    }

    /** Stops a node, which announces to the others that it leaves. Has no effect if the node is not running. */
    public void stop(TestNode node) {
        locked(() -> {
            requireOwn(node);
            if (node.isRunning()) {
                node.corrosion().close();
            }
        });
    }

    /**
     * Simulates a crash of a node: it does not announce that it leaves, and its files remain as they are. Has no effect
     * if the node is not running.
     */
    public void kill(TestNode node) {
        locked(() -> {
            requireOwn(node);
            if (node.isRunning()) {
                Crash.of(node, network);
            }
        });
    }

    /** Starts a stopped or crashed node with its existing files. Has no effect if the node is running. */
    public void start(TestNode node) {
        locked(() -> {
            requireOwn(node);
            if (!node.isRunning()) {
                open(node);
            }
        });
    }

    private Corrosion open(TestNode node) {
        CorrosionOptions options = node.options();
        if (options == null) {
            throw new IllegalStateException(
                    node + " cannot be started before the application, which provides its schema");
        }
        NodeProvider provider = new NodeProvider((opened, self) -> network.open(self, node.address(), node::closed));
        Corrosion corrosion = provider.open(options);
        NodeInternals.of(corrosion).markDisposable();
        node.opened(corrosion);
        return corrosion;
    }

    /**
     * Returns the options for opening the application's node: those of the application, with the directory and network
     * of this test and shorter intervals where the application uses the defaults.
     */
    public CorrosionOptions applicationOptions(CorrosionOptions options) {
        return TestOptions.at(application(), nodes, TestOptions.like(options));
    }

    /**
     * Opens the application's node and its peers, and returns when all nodes know each other. The application closes
     * its own node; the peers are closed by {@link #pause} or {@link #close}.
     */
    public Corrosion openApplication(CorrosionOptions options) {
        lifecycle.lock();
        try {
            requireOpen();
            TestNode application = application();
            boolean first = application.options() == null;
            application.options(applicationOptions(options));
            Corrosion corrosion = open(application);
            if (first) {
                peers().forEach(peer -> peer.options(
                        TestOptions.at(peer, nodes, TestOptions.like(options).name(peer.name()))));
            }
            List<TestNode> starting = first ? peers() : paused;
            paused = List.of();
            startAll(starting);
            return corrosion;
        } finally {
            lifecycle.unlock();
        }
    }

    /** Stops all nodes except the application's, until the application opens its node again. */
    public void pause() {
        locked(() -> {
            paused = peers().stream().filter(TestNode::isRunning).toList();
            paused.forEach(this::stop);
        });
    }

    /**
     * Partitions the network: nodes of different sides cannot reach each other. Nodes that are not listed form a side
     * of their own.
     */
    @SafeVarargs
    public final void partition(Set<TestNode>... sides) {
        Set<TestNode> rest = new HashSet<>(nodes);
        List<Set<TestNode>> all = new ArrayList<>();
        for (Set<TestNode> side : sides) {
            if (!rest.containsAll(side)) {
                throw new IllegalArgumentException(
                        "Each node must belong to this cluster and to one side only, but was " + side);
            }
            rest.removeAll(side);
            all.add(side);
        }
        all.add(rest);
        Set<Way> cut = new HashSet<>();
        all.forEach(from -> all.stream().filter(to -> to != from).forEach(to -> cut.addAll(ways(from, to))));
        network.change(faults -> faults.cutting(cut));
    }

    private static Set<Way> ways(Set<TestNode> from, Set<TestNode> to) {
        return from.stream()
                .flatMap(one -> to.stream().map(other -> way(one, other)))
                .collect(Collectors.toSet());
    }

    private static Way way(TestNode from, TestNode to) {
        return new Way(from.address(), to.address());
    }

    /** Disconnects a node from all others. */
    public void isolate(TestNode node) {
        partition(Set.of(node));
    }

    /** Blocks messages in one direction only. */
    public void cut(TestNode from, TestNode to) {
        network.change(faults -> faults.cutting(Set.of(way(from, to))));
    }

    /** Delays all messages, by at most 30 s. */
    public void delay(Duration delay) {
        network.change(faults -> faults.delaying(delay));
    }

    /** Delays messages in one direction. */
    public void delay(TestNode from, TestNode to, Duration delay) {
        network.change(faults -> faults.delaying(way(from, to), delay));
    }

    /**
     * Simulates packet loss. Lost packets of streams are retransmitted, which delays them; lost datagrams are not.
     *
     * @param probability loss probability from 0 to 0.95
     */
    public void loss(double probability) {
        network.change(faults -> faults.losing(probability));
    }

    /** Removes all network faults. Stopped nodes are not started. */
    public void heal() {
        network.change(faults -> Faults.NONE);
    }

    /** Removes all network faults and starts all stopped nodes except the application's. */
    public void restore() {
        heal();
        locked(() -> nodes.stream()
                .filter(node -> !node.isApplication() && node.options() != null)
                .forEach(this::start));
    }

    /** Waits up to 20 s until every running node sees the given number of members, including itself. */
    public void awaitMembers(int members) {
        awaitMembers(members, FORM_TIMEOUT);
    }

    /** Waits until every running node sees the given number of members, including itself. */
    public void awaitMembers(int members, Duration timeout) {
        await(timeout, "Not all nodes see " + members + " members", () -> running().stream()
                .filter(node -> present(node) != members)
                .map(node -> node + " sees " + members(node))
                .toList());
    }

    /**
     * Waits until one node sees the given number of members, including itself, for example on one side of a partition.
     */
    public void awaitMembers(TestNode node, int members, Duration timeout) {
        await(
                timeout,
                node + " does not see " + members + " members",
                () -> present(node) == members ? List.of() : List.of("it sees " + members(node)));
    }

    private static int present(TestNode node) {
        return 1
                + (int) node.corrosion().status().members().stream()
                        .filter(Member::isPresent)
                        .count();
    }

    private static String members(TestNode node) {
        return node.corrosion().status().members().stream()
                .map(member -> member.name() + " " + member.state())
                .collect(Collectors.joining(", ", "itself, ", ""));
    }

    /**
     * Waits until all running nodes have the same versions, without gaps, and the same rows in all replicated tables.
     * Reads the complete tables.
     *
     * @throws AssertionError if the timeout expires, with the missing versions or differing rows
     */
    public void awaitConverged(Duration timeout) {
        await(timeout, "The nodes have not converged", () -> Convergence.differences(running()));
    }

    /** @param condition returns descriptions of what is missing; empty if it is met */
    private void await(Duration timeout, String what, Supplier<List<String>> condition) {
        long deadline = System.nanoTime() + timeout.toNanos();
        for (List<String> missing = condition.get(); !missing.isEmpty(); missing = condition.get()) {
            if (System.nanoTime() - deadline >= 0) {
                throw new AssertionError(
                        what + " after " + timeout.toMillis() + " ms: " + String.join("; ", missing) + ". " + this);
            }
            LockSupport.parkNanos(POLL.toNanos());
            if (Thread.currentThread().isInterrupted()) {
                throw new CorrosionException("Interrupted while waiting for a test cluster", null);
            }
        }
    }

    private List<TestNode> running() {
        return nodes.stream().filter(TestNode::isRunning).toList();
    }

    /** Returns the network faults and the seed. */
    @Override
    public String toString() {
        Faults faults = network.faults();
        List<String> problems = new ArrayList<>();
        nodes.stream().filter(node -> !node.isRunning()).forEach(node -> problems.add(node + " is not running"));
        for (TestNode from : nodes) {
            String cut = nodes.stream()
                    .filter(to -> faults.cut().contains(way(from, to)))
                    .map(TestNode::name)
                    .collect(Collectors.joining(", "));
            if (!cut.isEmpty()) {
                problems.add("blocked from " + from + " to " + cut);
            }
        }
        if (faults.loss() > 0) {
            problems.add("packet loss " + faults.loss());
        }
        if (!faults.delay().isZero() || !faults.delays().isEmpty()) {
            problems.add("messages are delayed");
        }
        return "Faults: " + (problems.isEmpty() ? "none" : String.join(", ", problems)) + ". Seed: " + seed
                + " (repeat with -D" + SEED_PROPERTY + "=" + seed + ")";
    }

    private void requireOwn(TestNode node) {
        requireOpen();
        if (!nodes.contains(node)) {
            throw new IllegalArgumentException(node + " does not belong to this cluster");
        }
        if (node.isApplication()) {
            throw new IllegalArgumentException(
                    node + " is opened and closed by the application context; isolate it or stop the context instead");
        }
    }

    private void requireOpen() {
        if (closed) {
            throw new CorrosionException("The test cluster is closed");
        }
    }

    private void locked(Runnable action) {
        lifecycle.lock();
        try {
            action.run();
        } finally {
            lifecycle.unlock();
        }
    }

    /** Stops all nodes and deletes their files. Closing a closed cluster has no effect. */
    @Override
    public void close() {
        locked(() -> {
            if (!closed) {
                closed = true;
                try {
                    closeAll();
                } finally {
                    network.close();
                    directory.delete();
                }
            }
        });
    }

    private void closeAll() {
        RuntimeException failure = null;
        for (TestNode node : nodes) {
            try {
                if (node.isRunning()) {
                    NodeInternals.of(node.corrosion()).limitHandOver(Duration.ZERO); // all files are deleted
                    node.corrosion().close();
                }
            } catch (RuntimeException e) { // continue with the other nodes
                if (failure == null) {
                    failure = e;
                } else {
                    failure.addSuppressed(e);
                }
            }
        }
        if (failure != null) {
            throw failure;
        }
    }
}
