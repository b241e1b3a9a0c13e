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
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A process with many nodes, each of which has a subscriber. */
public final class CrowdNodes implements Answers.Answerer {

    public static final String COMMAND = "crowd-nodes";

    static final String LINKS = "corrosion.links.opened";

    static final String RELAY_CPU_NANOS = "relays.cpu";

    private static final String SCHEMA =
            "CREATE TABLE note (id TEXT PRIMARY KEY NOT NULL, written_at INTEGER, text TEXT)";
    private static final String PRESENT = "corrosion_members WHERE state IN ('ALIVE', 'SUSPECT')";

    /** Polling more often would take processor time from the nodes. */
    private static final int POLL_MILLIS = 250;

    private final Path directory;
    private final List<Corrosion> nodes = new ArrayList<>();
    private final Queue<Long> latencies = new ConcurrentLinkedQueue<>();
    private final List<RegionDelays> relays = new ArrayList<>();
    private final Map<Integer, ObservedView> views = new ConcurrentHashMap<>();

    /** The state and the number of each reachable member that a reachable node has not seen ALIVE. */
    private final Set<String> alarms = ConcurrentHashMap.newKeySet();

    private final Random random = new Random(1);

    /** Rows from before the start of this process arrive with the first copy, and are not measured. */
    private volatile long measuredFrom = System.nanoTime();

    private volatile Set<Integer> cutOff = Set.of();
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
            case "cut" -> cut(words.stream().map(Integer::valueOf).collect(Collectors.toSet()));
            case "missing" -> sumOfViews(view -> Math.max(0, Integer.parseInt(words.get(0)) - view.alive()));
            case "not-down" -> sumOfViews(view -> view.countNotDown(cutOff));
            case "alarms" -> takeAlarms();
            case "forget" -> forget();
            case "usage" -> usage();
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
            int number = firstNumber + nodes.size();
            CorrosionOptions.Builder options = Nodes.options(
                            directory.resolve("node-" + number), SCHEMA, secretAndSeeds)
                    .name(Integer.toString(number));
            if (regions > 1) {
                RegionDelays relay = new RegionDelays(regions, RegionDelays.AROUND_THE_WORLD_MILLIS);
                relay.place(options, number);
                relays.add(relay);
            }
            Corrosion node = Corrosion.open(options.build());
            node.members().map(ObservedView::of).subscribe(view -> observed(number, view));
            node.subscribe(Statement.of("SELECT id, written_at FROM note"), SubscriptionOptions.DEFAULT)
                    .ofType(SubscriptionEvent.RowChange.class)
                    .map(change -> change.row().getLong("written_at"))
                    .filter(written -> written - measuredFrom > 0 && !cutOff.contains(number))
                    .subscribe(written -> latencies.add(System.nanoTime() - written));
            nodes.add(node);
        }
        return nodes.stream().map(Nodes::address).collect(Collectors.joining(" "));
    }

    private void observed(int observer, ObservedView view) {
        views.put(observer, view);
        view.notAlive().forEach((member, state) -> {
            if (!cutOff.contains(observer) && !cutOff.contains(member)) {
                alarms.add(state + ":" + member);
            }
        });
    }

    private String takeAlarms() {
        List<String> taken = List.copyOf(alarms);
        taken.forEach(alarms::remove);
        return "ok " + String.join(" ", taken);
    }

    private String forget() {
        measuredFrom = System.nanoTime();
        latencies.clear();
        alarms.clear();
        return "ok";
    }

    private String cut(Set<Integer> numbers) {
        cutOff = numbers;
        relays.forEach(relay -> relay.cutOff(numbers));
        return "ok";
    }

    /** Returns the numbers of the nodes of this process that are not cut off. */
    private List<Integer> reachable() {
        return IntStream.range(firstNumber, firstNumber + nodes.size())
                .filter(number -> !cutOff.contains(number))
                .boxed()
                .toList();
    }

    private String sumOfViews(ToLongFunction<ObservedView> count) {
        return Long.toString(reachable().stream()
                .map(number -> views.getOrDefault(number, ObservedView.EMPTY))
                .mapToLong(count)
                .sum());
    }

    private String usage() {
        long relayNanos = relays.stream().mapToLong(RegionDelays::cpuNanos).sum();
        return Usage.now(Map.of(LINKS, openedLinks(), RELAY_CPU_NANOS, relayNanos))
                .toLine();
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
        List<Integer> writers = reachable();
        nodes.get(writers.get(random.nextInt(writers.size())) - firstNumber)
                .write(Statement.of(
                        "INSERT INTO note VALUES (?, ?, ?)",
                        UUID.randomUUID().toString(),
                        System.nanoTime(),
                        "x".repeat(200)));
        return "ok";
    }

    /** Waits until the subscribers have an event for each write. */
    private String takeLatencies(int writes) throws InterruptedException {
        int events = writes * reachable().size();
        Nodes.await(() -> latencies.size() >= events);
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
