package dev.corrosion.spring.autoconfigure.databases;

import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Statement;
import dev.corrosion.spring.CorrosionDatabases;
import dev.corrosion.spring.CorrosionSchema;
import dev.corrosion.spring.CorrosionTemplate;
import dev.corrosion.spring.autoconfigure.CorrosionAutoConfiguration;
import dev.corrosion.spring.autoconfigure.CorrosionDataSourceAutoConfiguration;
import dev.corrosion.spring.autoconfigure.CorrosionEndpointAutoConfiguration;
import dev.corrosion.spring.autoconfigure.CorrosionHealthAutoConfiguration;
import dev.corrosion.spring.autoconfigure.CorrosionListenerAutoConfiguration;
import dev.corrosion.spring.autoconfigure.CorrosionMetricsAutoConfiguration;
import dev.corrosion.spring.autoconfigure.startup.CorrosionFailureAnalyzer;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.assertj.core.api.Assertions;
import org.jspecify.annotations.NullUnmarked;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.support.GenericApplicationContext;

/** Applications with real nodes, which form a cluster around one that declares no table. */
@NullUnmarked
final class DatabaseApplications implements AutoCloseable {

    static final String ORDERS = "CREATE TABLE orders (id INTEGER PRIMARY KEY, item TEXT, photo BLOB);";

    private final Path directory;
    private final List<ConfigurableApplicationContext> started = new CopyOnWriteArrayList<>();
    private final int seedPort;
    final Corrosion bystander;

    DatabaseApplications(Path directory) {
        this.directory = directory;
        this.bystander = Corrosion.open(CorrosionOptions.builder()
                .database(directory.resolve("bystander/corrosion.db"))
                .port(0)
                .build());
        this.seedPort = bystander.status().address().getPort();
    }

    /** @param instance the name of the application, a dash, and anything that tells its instances apart */
    ConfigurableApplicationContext start(String instance, String schema, String... properties) {
        return start(instance, schema, context -> {}, properties);
    }

    ConfigurableApplicationContext start(
            String instance, String schema, Consumer<GenericApplicationContext> beans, String... properties) {
        AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
        TestPropertyValues.of(
                        "spring.application.name=" + instance.substring(0, instance.indexOf('-')),
                        "corrosion.node.data-directory=" + directory.resolve(instance),
                        "corrosion.schema.locations=file:" + directory + "/schema/*.sql",
                        "corrosion.readiness.timeout=2m",
                        "corrosion.cluster.port=0",
                        "corrosion.cluster.sync-interval=500ms",
                        "corrosion.cluster.bootstrap=127.0.0.1:" + seedPort)
                .and(properties)
                .applyTo(context);
        context.registerBean(CorrosionSchema.class, () -> new CorrosionSchema("tables", schema));
        beans.accept(context);
        context.register(
                CorrosionAutoConfiguration.class,
                CorrosionDataSourceAutoConfiguration.class,
                CorrosionListenerAutoConfiguration.class,
                CorrosionHealthAutoConfiguration.class,
                CorrosionMetricsAutoConfiguration.class,
                CorrosionEndpointAutoConfiguration.class);
        context.refresh();
        started.add(context);
        return context;
    }

    /** Returns the error with which a start fails, as Spring Boot reports it. */
    static String refusal(Runnable start) {
        FailureAnalysis analysis =
                new CorrosionFailureAnalyzer().analyze(Objects.requireNonNull(Assertions.catchThrowable(start::run)));
        return Objects.requireNonNull(analysis).getDescription() + " " + analysis.getAction();
    }

    static Corrosion own(ConfigurableApplicationContext application) {
        return application.getBean(Corrosion.class);
    }

    static Corrosion global(ConfigurableApplicationContext application) {
        return application.getBean(CorrosionDatabases.class).global();
    }

    static void write(ConfigurableApplicationContext application, String sql) {
        application.getBean(CorrosionTemplate.class).execute(sql).block();
    }

    static List<Object> values(Corrosion database, String sql) {
        return database.query(Statement.of(sql)).stream()
                .flatMap(row -> row.values().stream())
                .toList();
    }

    static List<Object> items(ConfigurableApplicationContext application) {
        return values(own(application), "SELECT item FROM orders ORDER BY item");
    }

    /** Waits until the others have what an application wrote to the global database. */
    void awaitKnown(ConfigurableApplicationContext application) {
        Corrosion global = application.getBean("corrosion", Corrosion.class);
        // A count would miss updates, such as that of a holder that has got its data.
        String changes = "SELECT col_version FROM corrosion_changes ORDER BY col_version";
        await().until(() -> values(bystander, changes).equals(values(global, changes)));
    }

    void stop(ConfigurableApplicationContext application) {
        awaitKnown(application);
        application.close();
    }

    @Override
    public void close() {
        started.forEach(ConfigurableApplicationContext::close);
        bystander.close();
    }
}
