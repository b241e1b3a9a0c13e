package dev.corrosion.benchmarks.discovery;

import dev.corrosion.benchmarks.support.BenchmarkException;
import dev.corrosion.benchmarks.support.HttpConnection;
import dev.corrosion.benchmarks.support.Latencies;
import dev.corrosion.benchmarks.support.Parallel;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.springframework.util.StringUtils;

/** Registrations and blocking queries for three servers of Consul's API. Reads allow stale answers, so that Consul too answers locally. */
public final class ConsulApiLoad {

    static final int NODES = 3;

    /** Index of the node that gets the lookups. */
    static final int ASKED = NODES - 1;

    static final int INSTANCES_OF_SERVICE = 10;

    /** Number of instances that {@link #watch} registers. */
    static final int WATCHED = 100;

    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final int WRITERS = 6;
    private static final int PAUSE_MILLIS = 50;

    private final List<Integer> ports;

    ConsulApiLoad(List<Integer> ports) {
        this.ports = ports;
    }

    static String healthPath(String service) {
        return "/v1/health/service/" + service + "?passing&stale";
    }

    /** Counts the instances in a response to {@link #healthPath}. */
    static int instancesIn(String body) {
        return StringUtils.countOccurrencesOf(body, "\"Checks\":");
    }

    /** Registers instances of the services s0, s1 and so on, and waits until all nodes have them. */
    void registerAll(int registrations) throws IOException, InterruptedException {
        Parallel.run(WRITERS, number -> {
            try (HttpConnection connection = new HttpConnection(ports.get(number % NODES))) {
                for (int i = number; i < registrations; i += WRITERS) {
                    register(connection, "s" + i / INSTANCES_OF_SERVICE, i);
                }
            }
        });
        awaitServices("s", registrations);
    }

    private static void register(HttpConnection connection, String service, int number) throws IOException {
        register(connection, service, number, "127.1." + number / 250 + "." + (number % 250 + 1), 8000);
    }

    /** Registers an instance whose number is unique within its service. */
    public static void register(HttpConnection connection, String service, int number, String host, int port)
            throws IOException {
        String instance = String.format(Locale.ROOT, """
                {"ID": "%s-%d", "Name": "%s", "Address": "%s", "Port": %d, "Tags": ["a"], "Meta": {"zone": "z"}}""", service, number, service, host, port);
        connection.send("PUT", "/v1/agent/service/register", instance);
        connection.receive();
    }

    /** Measures the time from a registration to the answer of a blocking query at another node. */
    Latencies watch(String prefix) throws IOException, InterruptedException {
        long[] took = new long[WATCHED];
        try (HttpConnection watcher = new HttpConnection(ports.get(ASKED));
                HttpConnection first = new HttpConnection(ports.get(0));
                HttpConnection second = new HttpConnection(ports.get(1))) {
            for (int i = 0; i < WATCHED; i++) {
                String service = prefix + i / INSTANCES_OF_SERVICE;
                String path = healthPath(service);
                watcher.send("GET", path + "&index=" + watcher.get(path).index(), "");
                TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
                long start = System.nanoTime();
                register(i % 2 == 0 ? first : second, service, i);
                for (HttpConnection.Response answer = watcher.receive();
                        instancesIn(answer.body()) <= i % INSTANCES_OF_SERVICE; ) {
                    answer = watcher.get(path + "&index=" + answer.index());
                }
                took[i] = System.nanoTime() - start;
            }
        }
        return new Latencies(took);
    }

    /** Waits for the last service of some instances. Each node has the rows of a writer in their order. */
    void awaitServices(String prefix, int instances) throws IOException, InterruptedException {
        if (instances > 0) {
            int last = instances - 1;
            awaitEverywhere(
                    "/v1/catalog/service/" + prefix + last / INSTANCES_OF_SERVICE + "?stale",
                    "\"ServiceID\":",
                    last % INSTANCES_OF_SERVICE + 1);
        }
    }

    void awaitEverywhere(String path, String text, int count) throws IOException, InterruptedException {
        long end = System.nanoTime() + PATIENCE.toNanos();
        for (int port : ports) {
            try (HttpConnection connection = new HttpConnection(port)) {
                while (StringUtils.countOccurrencesOf(connection.get(path).body(), text) < count) {
                    if (System.nanoTime() - end > 0) {
                        throw new BenchmarkException(path + " is incomplete after " + PATIENCE.toSeconds() + " s");
                    }
                    TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
                }
            }
        }
    }
}
