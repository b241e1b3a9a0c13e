package dev.corrosion.benchmarks.support;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntFunction;

/**
 * Processes with separate directories and a common secret. They are killed when this process ends for any reason. Closing the group
 * ends them and deletes their files. Those that are started as nodes are addressed by their index.
 */
public class ProcessGroup implements AutoCloseable {

    private static final int SECRET_BYTES = 24;

    /** Interval at which the other processes are checked while waiting for a response. */
    private static final Duration LOOK = Duration.ofMillis(200);

    private final TemporaryDirectory directory;
    private final List<String> jvm;
    private final Duration patience;
    private final String secret;
    private final Map<String, NodeProcess> processes;
    private final Map<Integer, NodeProcess> nodes = new TreeMap<>();
    private final Thread killer;
    private String seed = "";

    /**
     * Creates an empty group.
     *
     * @param jvm JVM options of the processes
     * @param patience timeout of requests that have none of their own
     */
    public ProcessGroup(String name, List<String> jvm, Duration patience) throws IOException {
        this.directory = TemporaryDirectory.create(name);
        this.jvm = jvm;
        this.patience = patience;
        byte[] random = new byte[SECRET_BYTES];
        new SecureRandom().nextBytes(random);
        this.secret = Base64.getUrlEncoder().withoutPadding().encodeToString(random);
        Map<String, NodeProcess> started = new ConcurrentHashMap<>();
        this.processes = started;
        this.killer = new Thread(() -> started.values().forEach(NodeProcess::kill), "kill-nodes");
        Runtime.getRuntime().addShutdownHook(killer);
    }

    /** Returns a random secret of letters, digits, minus and underscore. */
    public String secret() {
        return secret;
    }

    /** Returns the arguments of {@code java} that name the program. */
    protected List<String> program() {
        return thisProgram();
    }

    /** Returns the arguments of {@code java} that name the benchmarks. */
    public static List<String> thisProgram() {
        String classPath = System.getProperty("java.class.path");
        boolean nested = ProcessGroup.class.getClassLoader() != ClassLoader.getSystemClassLoader();
        return nested ? List.of("-jar", classPath) : List.of("-cp", classPath, NodeProcess.MAIN_CLASS);
    }

    /** Starts a process. If an earlier process of the same name has ended, the new one uses its directory. */
    public NodeProcess start(String name, int index, String command) throws IOException {
        Path own = Files.createDirectories(directory.path().resolve(name));
        NodeProcess process = new NodeProcess(index, own, jvm, program(), command);
        processes.put(name, process);
        return process;
    }

    /** Starts a node, or replaces one that has ended. */
    public NodeProcess startNode(int index, String command) throws IOException {
        nodes.put(index, start("node-" + index, index, command));
        return node(index);
    }

    public NodeProcess node(int index) {
        return Objects.requireNonNull(nodes.get(index));
    }

    /** Returns the number of nodes. */
    public int size() {
        return nodes.size();
    }

    public String ask(int node, String question) {
        return node(node).ask(question, patience);
    }

    /** Sends a request to one node after the other and returns their responses. */
    public List<String> askInTurn(String question) {
        return nodes.keySet().stream().map(node -> ask(node, question)).toList();
    }

    /** Sends a request to all nodes concurrently and returns their responses. */
    public List<String> askAll(String question) {
        return askAll(node -> question, patience);
    }

    public List<String> askAll(IntFunction<String> question, Duration timeout) {
        return askEach(nodes.values(), question, timeout);
    }

    /** Sends a request to all nodes but one concurrently and returns their responses. */
    public List<String> askOthers(int node, IntFunction<String> question) {
        return askEach(
                nodes.values().stream().filter(other -> other.index() != node).toList(), question, patience);
    }

    private static List<String> askEach(Collection<NodeProcess> asked, IntFunction<String> question, Duration timeout) {
        asked.forEach(node -> node.ask(question.apply(node.index())));
        return asked.stream().map(node -> answer(node, asked, timeout)).toList();
    }

    /** Waits for a response. Also fails if another asked node has ended, which may be the reason for the delay. */
    private static String answer(NodeProcess node, Collection<NodeProcess> asked, Duration timeout) {
        long deadline = System.nanoTime() + timeout.toNanos();
        String answer = node.answer(LOOK);
        while (answer == null) {
            asked.forEach(NodeProcess::requireAlive);
            if (System.nanoTime() - deadline >= 0) {
                throw node.silent(timeout);
            }
            answer = node.answer(LOOK);
        }
        return answer;
    }

    /** Parses a response of numbers that are separated by spaces. */
    public static long[] numbers(String answer) {
        return Benchmark.words(answer).stream().mapToLong(Long::parseLong).toArray();
    }

    public List<Usage> usage() {
        return askAll("usage").stream().map(Usage::parse).toList();
    }

    /** Returns the CPU time of all nodes. */
    public long cpuNanos() {
        return usage().stream().mapToLong(Usage::cpuNanos).sum();
    }

    @Override
    public void close() {
        processes.values().forEach(NodeProcess::close);
        try {
            Runtime.getRuntime().removeShutdownHook(killer);
        } catch (IllegalStateException e) {
            return; // already shutting down: the hook kills the processes
        }
        directory.close();
    }

    /** Starts and opens another node, which joins the first. Returns the words of its answer, of which the first is its address. */
    public String[] join(String command) throws IOException {
        String[] answer = startNode(size(), command)
                .ask("open " + secret + seed, patience)
                .split(" ", -1);
        seed = seed.isEmpty() ? " " + answer[0] : seed;
        return answer;
    }
}
