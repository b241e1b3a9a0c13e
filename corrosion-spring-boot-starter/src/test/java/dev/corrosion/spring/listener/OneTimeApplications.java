package dev.corrosion.spring.listener;

import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.spring.CorrosionSchema;
import dev.corrosion.spring.actuate.CorrosionHealthIndicator;
import dev.corrosion.spring.autoconfigure.CorrosionAutoConfiguration;
import dev.corrosion.spring.autoconfigure.CorrosionDataSourceAutoConfiguration;
import dev.corrosion.spring.autoconfigure.CorrosionHealthAutoConfiguration;
import dev.corrosion.spring.autoconfigure.CorrosionJobsOffAutoConfiguration;
import dev.corrosion.spring.autoconfigure.CorrosionListenerAutoConfiguration;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.context.PropertyPlaceholderAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.event.ApplicationStartedEvent;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.JdbcTemplateAutoConfiguration;
import org.springframework.boot.transaction.autoconfigure.TransactionAutoConfiguration;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;

/** Instances of a shop with real nodes, which Spring Boot starts with their runners. */
final class OneTimeApplications implements AutoCloseable {

    /** What the instances have called, and what a call does next. */
    static final class Calls {

        interface Step {
            void run() throws Exception;
        }

        final List<String> names = new CopyOnWriteArrayList<>();
        volatile Step then = () -> {};

        void add(String name) throws Exception {
            names.add(name);
            then.run();
        }
    }

    /**
     * @param started completes before the runners
     * @param ready completes after them
     */
    record Instance(CompletableFuture<ConfigurableApplicationContext> started, CompletableFuture<?> ready) {

        ConfigurableApplicationContext context() {
            return started.join();
        }

        Corrosion node() {
            return context().getBean(Corrosion.class);
        }

        Instance whenReady() {
            ready.join();
            return this;
        }

        List<Row> query(String sql) {
            return node().query(Statement.of(sql));
        }

        void write(String sql) {
            node().write(Statement.of(sql));
        }

        long price() {
            return query("SELECT total(n) FROM prices").stream()
                    .mapToLong(row -> ((Number) Objects.requireNonNull(row.get(0))).longValue())
                    .sum();
        }

        String health(String detail) {
            return String.valueOf(Objects.requireNonNull(
                            context().getBean(CorrosionHealthIndicator.class).health())
                    .getDetails()
                    .get(detail));
        }

        void awaitWaiting(String text) {
            await().until(() -> health("waiting").contains(text));
        }

        String seed() {
            return "corrosion.cluster.bootstrap=127.0.0.1:"
                    + node().status().address().getPort();
        }
    }

    @ImportAutoConfiguration({
        PropertyPlaceholderAutoConfiguration.class,
        CorrosionAutoConfiguration.class,
        CorrosionDataSourceAutoConfiguration.class,
        CorrosionListenerAutoConfiguration.class,
        CorrosionJobsOffAutoConfiguration.class,
        CorrosionHealthAutoConfiguration.class,
        DataSourceTransactionManagerAutoConfiguration.class,
        JdbcTemplateAutoConfiguration.class,
        TransactionAutoConfiguration.class
    })
    static class Shop {
        @Bean
        static CorrosionSchema prices(@Value("${table:prices}") String table) {
            return new CorrosionSchema(
                    "prices",
                    "CREATE TABLE " + table + " (\n-- @corrosion shared\nid TEXT NOT NULL PRIMARY KEY, n INTEGER);");
        }
    }

    final Calls calls = new Calls();
    private final Path directory;
    private final List<Instance> instances = new ArrayList<>();

    OneTimeApplications(Path directory) {
        this.directory = directory;
    }

    /** Starts an instance that has the price 5 and no migration. */
    Instance withPrice(String name, String... properties) {
        Instance first = start(name, List.of(), properties).whenReady();
        first.write("INSERT INTO prices VALUES ('tea', 5)");
        return first;
    }

    /** Begins a start on another thread. */
    Instance start(String name, List<Class<?>> beans, String... properties) {
        CompletableFuture<ConfigurableApplicationContext> started = new CompletableFuture<>();
        SpringApplicationBuilder builder = new SpringApplicationBuilder(
                        Stream.concat(beans.stream(), Stream.of(Shop.class)).toArray(Class<?>[]::new))
                .web(WebApplicationType.NONE)
                .bannerMode(Banner.Mode.OFF)
                .registerShutdownHook(false)
                .initializers(context -> context.getBeanFactory().registerSingleton("calls", calls))
                .listeners((ApplicationListener<?>) event -> {
                    if (event instanceof ApplicationStartedEvent begun) {
                        started.complete(begun.getApplicationContext());
                    }
                })
                .properties(
                        "spring.application.name=shop",
                        "corrosion.node.data-directory=" + directory.resolve(name),
                        "corrosion.datasource.mode=primary",
                        "corrosion.cluster.host=127.0.0.1",
                        "corrosion.cluster.port=0",
                        "corrosion.security.secret=random-key:AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8=")
                .properties(properties);
        CompletableFuture<?> ready = CompletableFuture.runAsync(builder::run, task -> new Thread(task, name).start())
                .whenComplete((done, failure) -> {
                    if (failure != null) {
                        started.completeExceptionally(failure);
                    }
                });
        Instance instance = new Instance(started, ready);
        instances.add(0, instance);
        return instance;
    }

    @Override
    public void close() {
        instances.forEach(instance -> instance.started()
                .thenAccept(ConfigurableApplicationContext::close)
                .exceptionally(failedStart -> null)
                .join());
    }
}
