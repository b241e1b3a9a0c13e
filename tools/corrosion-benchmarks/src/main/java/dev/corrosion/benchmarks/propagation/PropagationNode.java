package dev.corrosion.benchmarks.propagation;

import dev.corrosion.ActorId;
import dev.corrosion.AwaitTimeoutException;
import dev.corrosion.Corrosion;
import dev.corrosion.Statement;
import dev.corrosion.benchmarks.support.Answers;
import dev.corrosion.benchmarks.support.Nodes;
import dev.corrosion.benchmarks.support.Parallel;
import dev.corrosion.benchmarks.support.Usage;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Node process of the propagation benchmark. Handles the requests of the benchmark.
 */
public final class PropagationNode implements Answers.Answerer {

    /** Name of the internal subcommand. */
    public static final String COMMAND = "propagation-node";

    static final String TABLE = "propagation";
    private static final String LOAD = "propagation_load";
    private static final String SCHEMA = "CREATE TABLE " + TABLE
            + " (node INTEGER NOT NULL, slot INTEGER NOT NULL, n INTEGER NOT NULL DEFAULT 0, text TEXT NOT NULL DEFAULT '',"
            + " PRIMARY KEY (node, slot)); CREATE TABLE " + LOAD
            + " (node INTEGER NOT NULL, n INTEGER NOT NULL, text TEXT NOT NULL DEFAULT '', PRIMARY KEY (node, n));";
    private static final String PACED = "INSERT INTO " + TABLE
            + " (node, slot, n, text) VALUES (?, ?, ?, ?) ON CONFLICT DO UPDATE SET n = excluded.n, text = excluded.text";
    private static final String SATURATION = "INSERT INTO " + LOAD + " (node, n, text) VALUES (?, ?, ?)";
    private static final String TEXT = "some text of about sixty characters, as an address or a name";

    /** Number of rows that each node overwrites in turn, which limits the size of the query result. */
    static final int SLOTS = 16;

    private final Path directory;
    private @Nullable Corrosion node;
    private @Nullable Sightings sightings;
    private int index;
    private long written;
    private long loaded;

    public PropagationNode(Path directory) {
        this.directory = directory;
    }

    @Override
    public String answer(String question, List<String> words) throws InterruptedException {
        return switch (question) {
            case "open" -> open(words);
            case "await-members" -> Nodes.awaitMembers(node(), Integer.parseInt(words.get(0)));
            case "position" -> position();
            case "record" -> follow(words);
            case "paced" -> paced(number(words, 0), number(words, 1), (int) number(words, 2));
            case "visibility" -> sightings().report(Duration.ofSeconds(number(words, 0)));
            case "saturate" -> saturate(number(words, 0), Duration.ofSeconds(number(words, 1)), (int) number(words, 2));
            case "await-versions" -> arrived(Duration.ofSeconds(number(words, 0)), words.subList(1, words.size()));

            case "usage" -> Usage.now(node().status().counters()).toLine();
            default -> throw new IllegalArgumentException("unknown request");
        };
    }

    private static long number(List<String> words, int at) {
        return Long.parseLong(words.get(at));
    }

    /** Opens the node. Parameters: index, secret, seed node. Returns its actor ID and address. */
    private String open(List<String> words) {
        index = Integer.parseInt(words.get(0));
        node = Corrosion.open(Nodes.options(directory, SCHEMA, words.subList(1, words.size()))
                .name("node-" + index)
                .build());
        return node().actorId() + " " + Nodes.address(node());
    }

    /** Returns the head of this node and the number of paced writes so far. */
    private String position() {
        return Nodes.head(node()) + " " + written;
    }

    /** Starts to record the writes of the other nodes. The parameters are those of {@link Sightings}. */
    private String follow(List<String> words) {
        Sightings previous = sightings;
        if (previous != null) {
            previous.close();
        }
        sightings = new Sightings(node(), index, words);
        return "ok";
    }

    /** Writes at a constant rate. Returns the version, the start time and the end time of each write. */
    private String paced(long start, long period, int count) {
        StringBuilder answer = new StringBuilder();
        for (int i = 0; i < count; i++) {
            Nodes.sleepUntil(start + i * period);
            long begun = System.nanoTime();
            long version = node().write(Statement.of(PACED, index, written % SLOTS, written, TEXT))
                    .version();
            long ended = System.nanoTime();
            written++;
            answer.append(version)
                    .append(' ')
                    .append(begun)
                    .append(' ')
                    .append(ended)
                    .append(' ');
        }
        return answer.toString().trim();
    }

    /** Writes as fast as possible. Returns the number of commits, the last version and the end time. */
    private String saturate(long start, Duration length, int threads) {
        AtomicLong next = new AtomicLong(loaded);
        AtomicLong last = new AtomicLong();
        Nodes.sleepUntil(start);
        Parallel.run(threads, number -> {
            while (System.nanoTime() - start < length.toNanos()) {
                long version = node().write(Statement.of(SATURATION, index, next.getAndIncrement(), TEXT))
                        .version();
                last.accumulateAndGet(version, Math::max);
            }
        });
        long ended = System.nanoTime();
        long committed = next.get() - loaded;
        loaded = next.get();
        return committed + " " + last.get() + " " + ended;
    }

    /**
     * Waits until versions of all nodes have been applied, which are given as {@code actor=version}. Returns the time and the number
     * of missing versions.
     */
    private String arrived(Duration timeout, List<String> words) throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        for (String word : words) {
            String[] parts = word.split("=", -1);
            try {
                node().await(
                                ActorId.parse(parts[0]),
                                Long.parseLong(parts[1]),
                                Duration.ofNanos(Math.max(1, deadline - System.nanoTime())));
            } catch (AwaitTimeoutException e) {
                break; // missing versions are counted below
            }
        }
        long missing = node().status().missingVersions();
        while (missing > 0 && System.nanoTime() < deadline) {
            Thread.sleep(10);
            missing = node().status().missingVersions();
        }
        return System.nanoTime() + " " + missing;
    }

    private Corrosion node() {
        return Nodes.opened(node);
    }

    private Sightings sightings() {
        return Objects.requireNonNull(sightings, "no writes are being recorded");
    }
}
