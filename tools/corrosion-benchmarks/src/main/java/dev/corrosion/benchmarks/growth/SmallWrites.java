package dev.corrosion.benchmarks.growth;

import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.benchmarks.support.BenchmarkException;
import dev.corrosion.benchmarks.support.Report;
import dev.corrosion.client.CorrosionClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;

/** Lets each agent write a row of its own again and again, and follow the rows of the others. Times are those of {@link System#nanoTime}. */
final class SmallWrites implements AutoCloseable {

    static final String SCHEMA = "CREATE TABLE marks (node INTEGER PRIMARY KEY NOT NULL, at INTEGER);\n";

    private static final int PAUSE_MILLIS = 200;

    private record Write(long author, long begun, long ended, boolean stored) {}

    private record Route(long author, long receiver) {}

    private final List<Agent> agents;
    private final List<CorrosionClient> clients = new ArrayList<>();
    private final Disposable.Composite subscriptions = Disposables.composite();
    private final ScheduledExecutorService writers;
    private final Queue<Write> writes = new ConcurrentLinkedQueue<>();

    /** Times of arrival by the begin of the write. A later write also stands for those that it has replaced. */
    private final Map<Route, NavigableMap<Long, Long>> arrivals = new ConcurrentHashMap<>();

    private volatile @Nullable Throwable failure;

    SmallWrites(List<Agent> agents) {
        this.agents = List.copyOf(agents);
        this.writers = Executors.newScheduledThreadPool(agents.size());
    }

    @SuppressWarnings("FutureReturnValueIgnored") // a write records its failure
    void start() {
        for (Agent agent : agents) {
            int node = clients.size();
            CorrosionClient client = Agent.newClient(agent.program());
            clients.add(client);
            subscriptions.add(client.live(Statement.of("SELECT node, at FROM marks"))
                    .subscribe(rows -> rows.forEach(row -> arrived(row, node)), cause -> failure = cause));
            writers.scheduleWithFixedDelay(
                    () -> write(client, node), PAUSE_MILLIS, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void write(CorrosionClient client, int node) {
        long begun = System.nanoTime();
        boolean stored = true;
        try {
            client.write(Statement.of(
                    "INSERT INTO marks VALUES (?, ?) ON CONFLICT DO UPDATE SET at = excluded.at", node, begun));
        } catch (RuntimeException e) {
            stored = false;
        }
        writes.add(new Write(node, begun, System.nanoTime(), stored));
    }

    private void arrived(Row mark, int receiver) {
        arrivals(mark.getLong("node"), receiver).putIfAbsent(mark.getLong("at"), System.nanoTime());
    }

    private NavigableMap<Long, Long> arrivals(long author, long receiver) {
        return arrivals.computeIfAbsent(new Route(author, receiver), route -> new ConcurrentSkipListMap<>());
    }

    /** Stops writing, waits until all writes have arrived, and prints the figures. */
    void finish(String step, Report report) throws InterruptedException {
        writers.shutdown();
        if (!writers.awaitTermination(Agent.PATIENCE.toSeconds(), TimeUnit.SECONDS)) {
            throw new BenchmarkException("a small write has not ended");
        }
        long longest = 0;
        long oldest = 0;
        for (Write write : writes) {
            longest = Math.max(longest, write.ended() - write.begun());
            for (int receiver = 0; receiver < agents.size(); receiver++) {
                if (write.stored() && receiver != write.author()) {
                    oldest = Math.max(oldest, awaitArrival(write, receiver) - write.ended());
                }
            }
        }
        report.line(step + ".longest write", "%.1f s", longest / 1e9);
        report.line(step + ".oldest write", "%.1f s", oldest / 1e9);
        report.line(
                step + ".failed writes",
                "%d of %d",
                writes.stream().filter(write -> !write.stored()).count(),
                writes.size());
    }

    private long awaitArrival(Write write, int receiver) throws InterruptedException {
        NavigableMap<Long, Long> since = arrivals(write.author(), receiver).tailMap(write.begun(), true);
        agents.get(receiver)
                .await("a small write of agent " + write.author(), () -> failure != null || !since.isEmpty());
        if (failure != null) {
            throw new BenchmarkException("a subscription has failed: " + failure, failure);
        }
        return since.firstEntry().getValue();
    }

    @Override
    public void close() {
        writers.shutdownNow();
        subscriptions.dispose();
        clients.forEach(CorrosionClient::close);
    }
}
