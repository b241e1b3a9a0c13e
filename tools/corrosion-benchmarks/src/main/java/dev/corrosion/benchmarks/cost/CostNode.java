package dev.corrosion.benchmarks.cost;

import dev.corrosion.Corrosion;
import dev.corrosion.Statement;
import dev.corrosion.benchmarks.support.Answers;
import dev.corrosion.benchmarks.support.Nodes;
import dev.corrosion.benchmarks.support.Usage;
import dev.corrosion.http.HttpApi;
import dev.corrosion.http.HttpApiOptions;
import dev.corrosion.http.server.HttpServer;
import dev.corrosion.http.server.HttpServerOptions;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** Node process of the benchmark. Uses only what all builds of the core have. */
public final class CostNode implements Answers.Answerer {

    /** Name of the internal subcommand. */
    public static final String COMMAND = "cost-node";

    static final String SCHEMA =
            "CREATE TABLE item (id INTEGER NOT NULL PRIMARY KEY, name TEXT NOT NULL DEFAULT '', amount INTEGER);";
    private static final String INSERT = "INSERT INTO item VALUES (?, ?, ?)";
    private static final String TEXT = "some text of about sixty characters, as an address or a name";
    private static final int TRANSACTION = 1000;
    private static final int POLL_MILLIS = 5;

    private final Path directory;
    private @Nullable Corrosion node;
    private long next;

    public CostNode(Path directory) {
        this.directory = directory;
    }

    @Override
    public String answer(String question, List<String> words) throws InterruptedException {
        return switch (question) {
            case "open" -> open(words);
            case "members" -> Nodes.awaitMembers(node(), Integer.parseInt(words.get(0)));
            case "serve" -> serve();
            case "usage" -> Usage.now(node().status().counters()).toLine();
            case "paced" -> paced(Long.parseLong(words.get(0)), Long.parseLong(words.get(1)));
            case "bulk" -> bulk(Long.parseLong(words.get(0)));
            case "rows" -> rows(Long.parseLong(words.get(0)));
            default -> throw new IllegalArgumentException("unknown request");
        };
    }

    /** Opens the node. Parameters: secret, seed node. Returns its address and how long that took. */
    private String open(List<String> words) {
        long begun = System.nanoTime();
        node = Corrosion.open(Nodes.options(directory, SCHEMA, words).build());
        return Nodes.address(node()) + " " + (System.nanoTime() - begun);
    }

    /** Starts the HTTP API, which ends with the process. Returns its port. */
    private String serve() {
        HttpApi api = new HttpApi(node(), HttpApiOptions.DEFAULT);
        return Integer.toString(HttpServer.start(api, HttpServerOptions.of("127.0.0.1", 0))
                .address()
                .getPort());
    }

    /** Writes rows one by one at a constant rate. */
    private String paced(long rate, long count) {
        long period = TimeUnit.SECONDS.toNanos(1) / rate;
        long start = System.nanoTime();
        for (int i = 0; i < count; i++) {
            LockSupport.parkNanos(start + i * period - System.nanoTime());
            node().write(insert());
        }
        return "ok";
    }

    private Statement insert() {
        next++;
        return Statement.of(INSERT, next, TEXT, next % TRANSACTION);
    }

    /** Writes rows in large transactions. Returns the time at which they were committed. */
    private String bulk(long count) {
        Statement[] transaction = new Statement[TRANSACTION];
        for (long i = 0; i < count; i += TRANSACTION) {
            for (int k = 0; k < TRANSACTION; k++) {
                transaction[k] = insert();
            }
            node().write(transaction);
        }
        return Long.toString(System.nanoTime());
    }

    /** Waits until the table has this many rows. Returns the time. Counts them only once the last one is there. */
    private String rows(long count) throws InterruptedException {
        while (number("SELECT coalesce(max(id), 0) FROM item") < count || number("SELECT count(*) FROM item") < count) {
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
        return Long.toString(System.nanoTime());
    }

    private long number(String query) {
        return (long) node().query(Statement.of(query)).get(0).values().get(0);
    }

    private Corrosion node() {
        return Nodes.opened(node);
    }
}
