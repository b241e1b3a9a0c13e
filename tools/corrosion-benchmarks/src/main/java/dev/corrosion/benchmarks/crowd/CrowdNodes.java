package dev.corrosion.benchmarks.crowd;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Statement;
import dev.corrosion.SubscriptionEvent;
import dev.corrosion.SubscriptionOptions;
import dev.corrosion.benchmarks.support.Answers;
import dev.corrosion.benchmarks.support.Nodes;
import dev.corrosion.benchmarks.support.Usage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;

/** A process with many nodes, each of which has a subscriber. */
public final class CrowdNodes implements Answers.Answerer {

    public static final String COMMAND = "crowd-nodes";

    static final String LINKS = "corrosion.links.opened";

    private static final String SCHEMA =
            "CREATE TABLE note (id TEXT PRIMARY KEY NOT NULL, written_at INTEGER, text TEXT)";
    private static final String PRESENT = "corrosion_members WHERE state IN ('ALIVE', 'SUSPECT')";

    /** Polling more often would take processor time from the nodes. */
    private static final int POLL_MILLIS = 250;

    private final Path directory;
    private final List<Corrosion> nodes = new ArrayList<>();
    private final Queue<Long> latencies = new ConcurrentLinkedQueue<>();
    private final Random random = new Random(1);

    /** Rows from before the start of this process arrive with the first copy, and are not measured. */
    private final long measuredFrom = System.nanoTime();

    private int regions = 1;
    private int firstNumber;

    public CrowdNodes(Path directory) {
        this.directory = directory;
    }

    @Override
    public String answer(String question, List<String> words) throws IOException, InterruptedException {
        return switch (question) {
            case "fill" -> fill(Integer.parseInt(words.get(0)), words.subList(1, words.size()));
            case "regions" -> spread(Integer.parseInt(words.get(0)), Integer.parseInt(words.get(1)));
            case "members" -> awaitCount(PRESENT, Integer.parseInt(words.get(0)));
            case "rows" -> awaitCount("note", Integer.parseInt(words.get(0)));
            case "write" -> write();
            case "latencies" -> takeLatencies(Integer.parseInt(words.get(0)));
            case "usage" -> Usage.now(Map.of(LINKS, openedLinks())).toLine();
            default -> throw new IllegalArgumentException("unknown request " + question);
        };
    }

    private String spread(int regions, int first) {
        this.regions = regions;
        firstNumber = first;
        return "ok";
    }

    /** Opens nodes until there are this many, and returns their addresses. */
    private String fill(int count, List<String> secretAndSeeds) throws IOException {
        while (nodes.size() < count) {
            CorrosionOptions.Builder options =
                    Nodes.options(directory.resolve("node-" + nodes.size()), SCHEMA, secretAndSeeds);
            if (regions > 1) {
                new RegionDelays(regions, RegionDelays.AROUND_THE_WORLD_MILLIS)
                        .place(options, firstNumber + nodes.size());
            }
            Corrosion node = Corrosion.open(options.build());
            node.subscribe(Statement.of("SELECT id, written_at FROM note"), SubscriptionOptions.DEFAULT)
                    .ofType(SubscriptionEvent.RowChange.class)
                    .map(change -> change.row().getLong("written_at"))
                    .filter(written -> written - measuredFrom > 0)
                    .subscribe(written -> latencies.add(System.nanoTime() - written));
            nodes.add(node);
        }
        return nodes.stream().map(Nodes::address).collect(Collectors.joining(" "));
    }

    private String awaitCount(String from, int count) throws InterruptedException {
        for (Corrosion node : nodes) {
            while (node.query(Statement.of("SELECT count(*) AS n FROM " + from))
                            .get(0)
                            .getLong("n")
                    != count) {
                Thread.sleep(POLL_MILLIS);
            }
        }
        return "ok";
    }

    private String write() {
        nodes.get(random.nextInt(nodes.size()))
                .write(Statement.of(
                        "INSERT INTO note VALUES (?, ?, ?)",
                        UUID.randomUUID().toString(),
                        System.nanoTime(),
                        "x".repeat(200)));
        return "ok";
    }

    /** Waits until the subscribers have an event for each write. */
    private String takeLatencies(int writes) throws InterruptedException {
        Nodes.await(() -> latencies.size() >= writes * nodes.size());
        String all = latencies.stream().map(String::valueOf).collect(Collectors.joining(" "));
        latencies.clear();
        return all;
    }

    private long openedLinks() {
        return nodes.stream()
                .flatMap(node -> node.operations().metrics().stream())
                .filter(metric -> metric.name().equals(LINKS))
                .mapToLong(metric -> (long) metric.value())
                .sum();
    }
}
