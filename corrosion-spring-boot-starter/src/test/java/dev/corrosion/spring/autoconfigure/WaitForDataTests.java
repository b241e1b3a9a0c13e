package dev.corrosion.spring.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Statement;
import dev.corrosion.internal.BuiltInSchemas;
import dev.corrosion.spring.CorrosionSchema;
import dev.corrosion.spring.CorrosionTemplate;
import dev.corrosion.spring.actuate.CorrosionHealthIndicator;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.transaction.support.TransactionTemplate;

/** A new instance with default settings, whose seed node has rows but does not run at first. */
@Tag("medium")
@NullUnmarked
@ExtendWith(OutputCaptureExtension.class)
class WaitForDataTests {

    private static final String SCHEMA = "CREATE TABLE banned (id INTEGER NOT NULL PRIMARY KEY, seen INTEGER);";
    private static final String COUNT = "SELECT count(*) AS n FROM banned";
    private static final String UPDATE = "UPDATE banned SET seen = 1";
    private static final int ROWS = 20;

    @TempDir
    Path directory;

    @AutoClose("shutdownNow")
    private final ExecutorService threads = Executors.newCachedThreadPool();

    @AutoClose
    private Corrosion seed;

    private int seedPort;
    private String otherSeeds = "";
    private CorrosionSchema schema = new CorrosionSchema("banned", SCHEMA);

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration(CorrosionAutoConfiguration.class)
    static class Application {}

    @BeforeEach
    void fillSeedNode() {
        startSeedNode();
        for (int i = 0; i < ROWS; i++) {
            seed.write(Statement.of("INSERT INTO banned (id) VALUES (?)", i));
        }
        seedPort = seed.status().address().getPort();
        seed.close();
    }

    private void startSeedNode() {
        seed = Corrosion.open(CorrosionOptions.builder()
                .database(directory.resolve("seed.db"))
                .schema(SCHEMA)
                .port(seedPort)
                .build());
    }

    /** @param initialization runs while Spring creates the beans, like a method with {@code @PostConstruct} */
    private ConfigurableApplicationContext run(Consumer<GenericApplicationContext> initialization, String... settings) {
        String[] arguments = Stream.concat(
                        Stream.of(
                                "corrosion.node.data-directory=" + directory.resolve("data"),
                                "corrosion.cluster.port=0",
                                "corrosion.cluster.bootstrap=127.0.0.1:" + seedPort + otherSeeds),
                        Stream.of(settings))
                .map(setting -> "--" + setting)
                .toArray(String[]::new);
        return new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .initializers((GenericApplicationContext context) -> {
                    context.registerBean(CorrosionSchema.class, () -> schema);
                    context.registerBean(InitializingBean.class, () -> () -> initialization.accept(context));
                })
                .run(arguments);
    }

    @Test
    void noKindOfSqlSeesAPartOfTheRows() {
        run(context -> assertAllSee(ROWS, context, this::startSeedNode), "corrosion.readiness.timeout=1h")
                .close();
    }

    @Test
    void volumeThatWasRolledBackGetsItsOwnWritesBeforeAnySql() throws IOException {
        rollBackVolume();

        run(context -> assertAllSee(ROWS + 1, context, () -> {}), "corrosion.readiness.timeout=1h")
                .close();
    }

    @Test
    void liveQueryAloneEndsTheWaitOfAVolumeThatWasRolledBack() throws IOException {
        rollBackVolume();

        run(context -> assertThat(context.getBean(CorrosionTemplate.class)
                                .live(Long.class, "SELECT id FROM banned")
                                .blockFirst())
                        .hasSize(ROWS + 1))
                .close();
    }

    /** Leaves the files of an earlier run, as a disk snapshot does. Only the seed node has the row of the later run. */
    private void rollBackVolume() throws IOException {
        startSeedNode();
        run(context -> {}).close();
        Map<Path, byte[]> snapshot = new HashMap<>();
        try (Stream<Path> files = Files.walk(directory.resolve("data"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                snapshot.put(file, Files.readAllBytes(file));
            }
        }
        run(context -> context.getBean(Corrosion.class).write(Statement.of("INSERT INTO banned (id) VALUES (-1)")))
                .close();
        for (Map.Entry<Path, byte[]> file : snapshot.entrySet()) {
            Files.write(file.getKey(), file.getValue());
        }
    }

    private void assertAllSee(int rows, ConfigurableApplicationContext context, Runnable whileTheyWait) {
        List<Map.Entry<String, Future<Number>>> results =
                calls(context.getBean(Corrosion.class), context.getBean(CorrosionTemplate.class)).entrySet().stream()
                        .map(call -> Map.entry(call.getKey(), threads.submit(call.getValue())))
                        .toList();
        whileTheyWait.run();
        assertThat(results)
                .allSatisfy(result -> assertThat(result.getValue().get().intValue())
                        .as(result.getKey())
                        .isEqualTo(rows));
    }

    private static Map<String, Callable<Number>> calls(Corrosion node, CorrosionTemplate template) {
        DataSource source = node.dataSource();
        JdbcTemplate jdbc = new JdbcTemplate(source);
        TransactionTemplate transactions = new TransactionTemplate(new DataSourceTransactionManager(source));
        return Map.of(
                "query of the template",
                () -> template.queryOne(Long.class, COUNT).block(),
                "write of the template",
                () -> template.returning(Long.class, Statement.of(UPDATE + " RETURNING id"))
                        .count()
                        .block(),
                "template in a transaction",
                () -> transactions.execute(
                        status -> template.queryOne(Long.class, COUNT).block()),
                "live query",
                () -> template.live(Long.class, "SELECT id FROM banned")
                        .blockFirst()
                        .size(),
                "query of the node",
                () -> node.query(Statement.of(COUNT)).get(0).getLong("n"),
                "JDBC query",
                () -> jdbc.queryForObject(COUNT, Long.class),
                "JDBC batch",
                () -> jdbc.batchUpdate(UPDATE, List.<Object[]>of(new Object[0]))[0],
                "JDBC after a savepoint",
                () -> {
                    try (Connection connection = source.getConnection()) {
                        connection.setAutoCommit(false);
                        connection.setSavepoint();
                        return new JdbcTemplate(new SingleConnectionDataSource(connection, true)).update(UPDATE);
                    }
                });
    }

    @Test
    void staysUnreadyAfterTheTimeoutAndSaysWhy(CapturedOutput output) throws Exception {
        CompletableFuture<Corrosion> opened = new CompletableFuture<>();
        Future<ConfigurableApplicationContext> start = threads.submit(() ->
                run(context -> opened.complete(context.getBean(Corrosion.class)), "corrosion.readiness.timeout=200ms"));
        await().until(() -> start.isDone() || output.getOut().contains("stays unready"));
        Corrosion node = opened.get();
        String missing = "waits for the seed node 127.0.0.1:" + seedPort;

        assertThat(start).isNotDone();
        assertThatThrownBy(() -> node.query(Statement.of(COUNT)))
                .hasMessageContainingAll("corrosion.readiness.timeout", missing);
        assertThatThrownBy(() -> new JdbcTemplate(node.dataSource()).update(UPDATE))
                .hasStackTraceContaining(missing);
        assertThat(new CorrosionHealthIndicator(node).health().toString())
                .contains(missing, "empty corrosion.cluster.bootstrap");

        startSeedNode();
        try (ConfigurableApplicationContext context = start.get()) {
            assertThat(count(context)).isEqualTo(ROWS);
        }
        assertThat(output.getOut()).contains(missing);
    }

    @ParameterizedTest
    @ValueSource(strings = {"nothing", "joined"})
    void explicitSettingKeepsSqlFromWaiting(String condition) {
        run(
                        context -> assertThat(count(context)).isZero(),
                        "corrosion.readiness.wait-for=" + condition,
                        "corrosion.readiness.timeout=100ms")
                .close();
    }

    @Test
    void applicationWithOnlyDiscoveryDoesNotWait() {
        schema = new CorrosionSchema(BuiltInSchemas.DISCOVERY, SCHEMA);

        run(context -> assertThat(count(context)).isZero(), "corrosion.readiness.timeout=1h")
                .close();
    }

    @Test
    void holderOfANamedDatabaseDoesNotBeginItEmpty() {
        schema = new CorrosionSchema(BuiltInSchemas.DISCOVERY, SCHEMA);

        assertThatThrownBy(() -> run(
                                context -> {},
                                "corrosion.database.held[0].name=orders",
                                "corrosion.database.held[0].port=0",
                                "corrosion.readiness.timeout=200ms",
                                "corrosion.readiness.fail-on-timeout=true")
                        .close())
                .hasStackTraceContaining("waits for the seed node");
    }

    @ParameterizedTest
    @CsvSource({
        "banned, corrosion.readiness.wait-for=synced",
        "banned, corrosion.readiness.wait-for=joined",
        "banned, corrosion.database.name=own",
        BuiltInSchemas.DISCOVERY + ", corrosion.readiness.wait-for=synced"
    })
    void emptySeedNodeWaitsForTheOthersInsteadOfFailing(String schemaName, String setting, CapturedOutput output)
            throws Exception {
        schema = new CorrosionSchema(schemaName, SCHEMA);
        try (DatagramSocket published = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            String self = "127.0.0.1:" + published.getLocalPort();
            otherSeeds = "," + self;
            Future<ConfigurableApplicationContext> start = threads.submit(() -> run(
                    context -> {},
                    setting,
                    "corrosion.database.existing-tables=ignore",
                    "corrosion.cluster.advertised-host=" + self,
                    "corrosion.readiness.timeout=1500ms",
                    "corrosion.readiness.fail-on-timeout=true"));

            await().until(() -> start.isDone() || output.getAll().contains("stays unready"));
            assertThat(start).isNotDone();
            startSeedNode();

            start.get().close();
        }
    }

    private static long count(ConfigurableApplicationContext context) {
        return context.getBean(Corrosion.class)
                .query(Statement.of(COUNT))
                .get(0)
                .getLong("n");
    }
}
