package dev.corrosion.benchmarks.subscription;

import dev.corrosion.Corrosion;
import dev.corrosion.Statement;
import dev.corrosion.SubscriptionEvent;
import dev.corrosion.SubscriptionOptions;
import dev.corrosion.benchmarks.support.BenchmarkException;
import dev.corrosion.benchmarks.support.Nodes;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import reactor.core.Disposable;

/** Node with a table of services, in which row i belongs to service i modulo the number of services. */
final class SubscriptionNode implements AutoCloseable {

    /** One more than the maximum number of subscriptions, so that the last service never has one. */
    private static final int SERVICES = SubscriptionBenchmark.MAX_SUBSCRIPTIONS + 1;

    private static final String SCHEMA =
            "CREATE TABLE services (id INTEGER PRIMARY KEY NOT NULL, service TEXT, address TEXT,"
                    + " port INTEGER); CREATE INDEX services_service ON services (service);";
    private static final String QUERY = "SELECT id, address, port FROM services WHERE service = ?";
    private static final int ROWS_PER_WRITE = 10_000;
    private static final int MAX_PORT = 60_000;
    private static final int TIMEOUT_SECONDS = 120;

    private final Corrosion corrosion;

    /** @param directory empty directory for the database */
    SubscriptionNode(Path directory, int rows) {
        this.corrosion = Corrosion.open(Nodes.options(directory, SCHEMA).build());
        for (int first = 0; first < rows; first += ROWS_PER_WRITE) {
            write(Statement.of(
                    "WITH RECURSIVE n(i) AS (SELECT ? UNION ALL SELECT i + 1 FROM n WHERE i + 1 < ?) INSERT INTO services"
                            + " SELECT i, 'service-' || (i % ?), '10.0.0.' || (i % 250), 8080 FROM n",
                    first, Math.min(rows, first + ROWS_PER_WRITE), SERVICES));
        }
    }

    void write(Statement statement) {
        corrosion.write(statement);
    }

    /** Changes the first row of a random service among the first ones. */
    void writeTo(int services, Random random) {
        change(random.nextInt(services), random);
    }

    /** Changes the first row of a random service after the first ones. Changes nothing if the table has fewer rows. */
    void writeBeyond(int services, Random random) {
        change(services + random.nextInt(SERVICES - services), random);
    }

    private void change(int id, Random random) {
        write(Statement.of("UPDATE services SET port = ? WHERE id = ?", random.nextInt(MAX_PORT), id));
    }

    /** Subscribes to each of the first services and waits until all subscriptions have received their rows. */
    List<Disposable> subscribe(int services, boolean durable, Consumer<SubscriptionEvent.RowChange> changes)
            throws InterruptedException {
        SubscriptionOptions options = durable ? SubscriptionOptions.DEFAULT.durable() : SubscriptionOptions.DEFAULT;
        CountDownLatch begun = new CountDownLatch(services);
        List<Disposable> subscriptions = new ArrayList<>(services);
        for (int i = 0; i < services; i++) {
            subscriptions.add(corrosion
                    .subscribe(Statement.of(QUERY, "service-" + i), options)
                    .subscribe(
                            event -> {
                                if (event instanceof SubscriptionEvent.EndOfQuery) {
                                    begun.countDown();
                                } else if (event instanceof SubscriptionEvent.RowChange change) {
                                    changes.accept(change);
                                }
                            },
                            failure -> {
                                throw new BenchmarkException("subscription failed", failure);
                            }));
        }
        if (!begun.await(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
            throw new BenchmarkException(
                    "timeout while waiting for the rows of " + begun.getCount() + " subscriptions");
        }
        return subscriptions;
    }

    @Override
    public void close() {
        corrosion.close();
    }
}
