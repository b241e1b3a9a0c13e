package dev.corrosion.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Statement;
import dev.corrosion.discovery.catalog.CatalogTables;
import dev.corrosion.discovery.catalog.LiveCatalog;
import dev.corrosion.discovery.foreign.ForeignRegistry;
import dev.corrosion.discovery.foreign.ForeignService;
import dev.corrosion.discovery.foreign.LocalService;
import dev.corrosion.discovery.foreign.TestRegistries;
import dev.corrosion.spring.LiveStreams;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.mockito.AdditionalAnswers;
import org.mockito.Mockito;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Schedulers;
import reactor.test.scheduler.VirtualTimeScheduler;

/** Limits for the work that discovery adds to a write, in calls and tasks, since processor time differs between machines. */
class RegistrationWorkTests {

    private static final int REGISTRATIONS = 100;
    private static final String HOOK = "hand-overs";

    @Test
    void registrationIsOneTransactionAndOneHandOverToTheCatalogue(@TempDir Path directory) {
        try (Corrosion node = open(directory);
                LiveCatalog catalog = LiveCatalog.complete(node);
                CorrosionDiscovery discovery =
                        new CorrosionDiscovery(node, new LiveStreams(), DiscoveryOptions.DEFAULT, catalog)) {
            Corrosion counted = counting(node);
            ForeignRegistry registry = TestRegistries.on(counted, VirtualTimeScheduler.create());
            registry.start();
            register(registry, catalog, "first");
            Mockito.clearInvocations(counted);

            AtomicInteger handOvers = new AtomicInteger();
            countHandOvers(handOvers);
            try {
                for (int i = 0; i < REGISTRATIONS; i++) {
                    register(registry, catalog, "web-" + i);
                }
            } finally {
                Schedulers.resetOnScheduleHook(HOOK);
                registry.stop();
            }

            List<String> calls = Mockito.mockingDetails(counted).getInvocations().stream()
                    .map(call -> call.getMethod().getName())
                    .toList();
            assertThat(Collections.frequency(calls, "write")).isEqualTo(REGISTRATIONS);
            assertThat(calls).doesNotContain("query");
            assertThat(handOvers).hasValueBetween(1, REGISTRATIONS + 10); // the start of the node may add a few
            assertThat(discovery.instances("web")).hasSize(REGISTRATIONS + 1);
        }
    }

    @Test
    void overlappingRegistrationsShareTransactionsAndASingleOneWaitsAtMostOnce(@TempDir Path directory) {
        try (Corrosion node = open(directory)) {
            Corrosion counted = counting(node);
            // Otherwise the thread of subscriptions would run some of the scheduler's tasks.
            Mockito.doReturn(Flux.never()).when(counted).updates(Mockito.anyString());
            VirtualTimeScheduler time = VirtualTimeScheduler.create();
            ForeignRegistry registry = TestRegistries.on(counted, time);
            Consumer<String> register =
                    id -> registry.local().register(new LocalService(service(id), false, "", ""), true);
            LongSupplier rows =
                    () -> node.query(Statement.of("SELECT 1 FROM services")).size();
            registry.start();
            Mockito.doAnswer(write -> {
                        register.accept("b1"); // while the transaction of a1 runs
                        return AdditionalAnswers.delegatesTo(node).answer(write);
                    })
                    .doAnswer(AdditionalAnswers.delegatesTo(node))
                    .when(counted)
                    .write(Mockito.any(Statement[].class));

            register.accept("a1");
            assertThat(rows.getAsLong()).isEqualTo(1);
            register.accept("a2");
            assertThat(rows.getAsLong()).isEqualTo(3);
            Mockito.verify(counted, Mockito.times(2)).write(Mockito.any(Statement[].class));

            register.accept("a3"); // the other caller does not come back
            CompletableFuture<Void> published = registry.published().toFuture();
            assertThat(published).isNotDone();
            time.advanceTimeBy(Duration.ofMillis(5));
            assertThat(published).isCompleted();
            assertThat(rows.getAsLong()).isEqualTo(4);

            register.accept("a4");
            assertThat(rows.getAsLong()).isEqualTo(5);
            registry.stop();
        }
    }

    private static Corrosion open(Path directory) {
        return Corrosion.open(CorrosionOptions.builder()
                .database(directory.resolve("data.db"))
                .schema(CatalogTables.SCHEMA.sql())
                .host("127.0.0.1")
                .port(0)
                .build());
    }

    private static Corrosion counting(Corrosion node) {
        Corrosion counted = Mockito.mock(Corrosion.class, AdditionalAnswers.delegatesTo(node));
        // The first result of the live query for the node's address causes one comparison of all rows, at any time.
        Mockito.doReturn(Flux.never()).when(counted).live(Mockito.any(Statement.class));
        return counted;
    }

    /** Counts the tasks that the thread of subscriptions schedules, and those that these schedule. */
    private static void countHandOvers(AtomicInteger count) {
        ThreadLocal<Boolean> caused = ThreadLocal.withInitial(() -> false);
        Schedulers.onScheduleHook(HOOK, task -> {
            if (!caused.get() && !Thread.currentThread().getName().startsWith("corrosion-subscriptions")) {
                return task;
            }
            count.incrementAndGet();
            return () -> {
                caused.set(true);
                try {
                    task.run();
                } finally {
                    caused.remove();
                }
            };
        });
    }

    private static void register(ForeignRegistry registry, LiveCatalog catalog, String id) {
        registry.local().register(new LocalService(service(id), false, "", ""), true);
        registry.published().block();
        catalog.whenApplied(Objects.requireNonNull(registry.lastWrite())).block();
    }

    private static ForeignService service(String id) {
        var address = new ForeignService.Address("127.0.0.1", 80, "http", "", 1, List.of(), Map.of());
        return new ForeignService(id, "web", "default", address, false, List.of());
    }
}
