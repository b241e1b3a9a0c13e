package dev.corrosion.spring.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Statement;
import dev.corrosion.spring.CorrosionDatabases;
import dev.corrosion.spring.CorrosionSchema;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Phaser;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.NestedExceptionUtils;

/** Two applications mean different tables by one name. */
@Tag("medium")
class ContradictingTablesTests {

    private static final String SHOP = "CREATE TABLE orders (id TEXT PRIMARY KEY, item TEXT);";
    private static final String BILLING = "CREATE TABLE orders (id TEXT PRIMARY KEY, cents INTEGER);";

    private final Path directory;
    private final List<AutoCloseable> running = new CopyOnWriteArrayList<>();

    /** Runs when Spring Boot has set up the logging of an application, which two threads must not do at once. */
    private volatile Runnable afterLogging = () -> {};

    ContradictingTablesTests(@TempDir Path directory) {
        this.directory = directory;
    }

    @AfterEach
    void stop() throws Exception {
        for (int i = running.size() - 1; i >= 0; i--) {
            running.get(i).close();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration(CorrosionAutoConfiguration.class)
    static class Application {}

    /** @param whileStarting gets the node while the beans are created */
    private ConfigurableApplicationContext run(
            String name, String schema, Consumer<Corrosion> whileStarting, String... properties) {
        String[] arguments = Stream.concat(
                        Stream.of(
                                "spring.application.name=" + name,
                                "corrosion.node.data-directory=" + directory.resolve(name),
                                "corrosion.cluster.port=0"),
                        Stream.of(properties))
                .map(property -> "--" + property)
                .toArray(String[]::new);
        ConfigurableApplicationContext context = new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .initializers((GenericApplicationContext beans) -> {
                    afterLogging.run();
                    beans.registerBean(CorrosionSchema.class, () -> new CorrosionSchema("orders", schema));
                    beans.registerBean(ApplicationRunner.class, () -> {
                        whileStarting.accept(beans.getBean(Corrosion.class));
                        return none -> {};
                    });
                })
                .run(arguments);
        running.add(context);
        return context;
    }

    private static String address(Corrosion node) {
        return "127.0.0.1:" + node.status().address().getPort();
    }

    @ParameterizedTest
    @ValueSource(strings = {"corrosion.readiness.wait-for=nothing", "corrosion.database.name=sales"})
    void secondApplicationIsRefusedBeforeItsBeansGetTheNode(String property) {
        ConfigurableApplicationContext shop = run("shop", SHOP, node -> {}, property);
        CorrosionDatabases named =
                shop.getBeanProvider(CorrosionDatabases.class).getIfAvailable();
        String seed = "corrosion.cluster.bootstrap="
                + address(named == null ? shop.getBean(Corrosion.class) : named.global());
        Consumer<Corrosion> empties = node -> {
            throw new AssertionError("a bean has got the node");
        };

        assertThatThrownBy(() -> run("billing", BILLING, empties, property, seed))
                .hasStackTraceContaining("application billing declares the table orders")
                .hasStackTraceContaining("application shop");
    }

    @Test
    void oneOfTwoApplicationsThatStartTogetherInDevelopmentModeIsRefused() {
        String[] development = {"corrosion.development-mode=true", "corrosion.cluster.id=" + directory.getFileName()};
        Semaphore logging = new Semaphore(1);
        Phaser together = new Phaser(2);
        afterLogging = () -> {
            logging.release();
            together.arriveAndAwaitAdvance();
        };

        List<CompletableFuture<String>> starts = Stream.of("shop", "billing")
                .map(name -> CompletableFuture.runAsync(
                                () -> {
                                    logging.acquireUninterruptibly();
                                    run(name, name.equals("shop") ? SHOP : BILLING, node -> {}, development);
                                },
                                task -> new Thread(task).start())
                        .handle((started, failure) -> failure == null
                                ? "started"
                                : NestedExceptionUtils.getMostSpecificCause(failure)
                                        .toString()))
                .toList();

        assertThat(starts.stream().map(CompletableFuture::join))
                .containsOnlyOnce("started")
                .anyMatch(outcome -> outcome.contains("declares the table orders"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"nothing", "synced"})
    void startFailsIfTheOwnerReturnsMeanwhile(String waitFor) {
        CorrosionOptions.Builder options = CorrosionOptions.builder()
                .database(directory.resolve("shop.db"))
                .application("shop")
                .schema(SHOP)
                .port(0);
        String seed;
        try (Corrosion shop = Corrosion.open(options.build())) {
            shop.write(Statement.of("INSERT INTO orders VALUES ('o', 'tea')"));
            seed = address(shop);
            try (Corrosion member = Corrosion.open(CorrosionOptions.builder()
                    .database(directory.resolve("member.db"))
                    .port(0)
                    .bootstrap(List.of(seed))
                    .build())) {
                await().until(() -> member.syncState().synced());
            }
        }
        Consumer<Corrosion> startsShop = billing -> {
            running.add(
                    Corrosion.open(options.bootstrap(List.of(address(billing))).build()));
            await().until(() -> billing.syncState().stopsRollout());
        };

        assertThatThrownBy(() -> run(
                        "billing",
                        BILLING,
                        startsShop,
                        "corrosion.cluster.bootstrap=" + seed,
                        "corrosion.readiness.wait-for=" + waitFor,
                        "corrosion.readiness.timeout=1h"))
                .hasStackTraceContaining("application billing declares the table orders");
    }
}
