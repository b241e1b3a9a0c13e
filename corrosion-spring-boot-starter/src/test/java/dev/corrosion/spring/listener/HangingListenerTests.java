package dev.corrosion.spring.listener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.spring.Change;
import dev.corrosion.spring.CorrosionSchema;
import dev.corrosion.spring.autoconfigure.CorrosionAutoConfiguration;
import dev.corrosion.spring.autoconfigure.CorrosionListenerAutoConfiguration;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.context.LifecycleAutoConfiguration;
import org.springframework.boot.autoconfigure.context.PropertyPlaceholderAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import reactor.core.scheduler.Schedulers;

/** Tests shared listeners whose calls do not return, like those of a mail server without a time limit. */
class HangingListenerTests {

    private final Path directory;

    HangingListenerTests(@TempDir Path directory) {
        this.directory = directory;
    }

    static class Mailer {

        final AtomicInteger calls = new AtomicInteger();
        final AtomicInteger returned = new AtomicInteger();
        final CountDownLatch first = new CountDownLatch(1);
        final CountDownLatch others = new CountDownLatch(1);

        @CorrosionListener(
                value = "SELECT id FROM orders",
                name = "mailer",
                delivery = Delivery.ONE_INSTANCE,
                concurrency = 1000)
        void mail(Change<Long> order) {
            calls.incrementAndGet();
            CountDownLatch gate = order.value() == 1 ? first : others;
            while (gate.getCount() > 0) {
                try {
                    gate.await();
                } catch (InterruptedException e) {
                    // A read from a socket cannot be interrupted, either.
                }
            }
            returned.incrementAndGet();
        }
    }

    @Test
    void otherRowsAreStoredAndTheApplicationStopsWhileCallsHang() {
        int threads = Schedulers.DEFAULT_BOUNDED_ELASTIC_SIZE;
        Mailer mailer = new Mailer();

        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        PropertyPlaceholderAutoConfiguration.class,
                        LifecycleAutoConfiguration.class,
                        CorrosionAutoConfiguration.class,
                        CorrosionListenerAutoConfiguration.class))
                .withBean(
                        CorrosionSchema.class,
                        () -> new CorrosionSchema("orders", "CREATE TABLE orders (id INTEGER PRIMARY KEY)"))
                .withBean(Mailer.class, () -> mailer)
                .withPropertyValues(
                        "corrosion.node.data-directory=" + directory,
                        "corrosion.cluster.host=127.0.0.1",
                        "corrosion.cluster.port=0",
                        "spring.lifecycle.timeout-per-shutdown-phase=1s")
                .run(context -> {
                    Corrosion node = context.getBean(Corrosion.class);
                    node.write(Statement.of("INSERT INTO orders VALUES (1)"));
                    await().until(() -> mailer.calls.get() == 1);
                    node.write(Statement.of(
                            "WITH n(i) AS (SELECT 2 UNION ALL SELECT i + 1 FROM n WHERE i < ?)"
                                    + " INSERT INTO orders SELECT i FROM n",
                            threads + 5));
                    await().until(() -> mailer.calls.get() == threads);

                    mailer.first.countDown();
                    await().until(() -> node.query(Statement.of("SELECT row_key FROM corrosion_deliveries"))
                            .equals(List.of(Row.of(List.of("row_key"), "1"))));
                });

        // The context is closed, and only now can the other calls return.
        assertThat(mailer.returned).hasValue(1);
        mailer.others.countDown();
    }
}
