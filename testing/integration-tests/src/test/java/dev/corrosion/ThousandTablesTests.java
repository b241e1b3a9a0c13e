package dev.corrosion;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.agent.AgentApplication;
import dev.corrosion.build.Capability;
import dev.corrosion.build.Needs;
import dev.corrosion.build.TestJvm;
import dev.corrosion.cli.CorrosionCommand;
import dev.corrosion.client.ClientOptions;
import dev.corrosion.client.CorrosionClient;
import dev.corrosion.http.autoconfigure.HttpServerLifecycle;
import dev.corrosion.spring.CorrosionTemplate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;

/** An agent and an application with 1000 tables stay within the memory that the manual gives their containers. */
@Tag("long")
@Needs(Capability.PROC)
class ThousandTablesTests {

    private static final int TABLES = 1000;
    private static final long LIMIT_MIB = 768;
    private static final Duration PATIENCE = Duration.ofMinutes(10);
    private static final String CHANGED_TABLES =
            "SELECT count(DISTINCT \"table\") FROM corrosion_changes WHERE \"table\" GLOB 't[0-9]*'";

    @Test
    void startJoinChangeSchemaBackUpAndRestore(@TempDir Path directory) throws Exception {
        Path backup = directory.resolve("backup.db");
        try (Node agent = new Node(directory.resolve("agent"), AgentApplication.class, "", "")) {
            agent.client.write(IntStream.range(0, TABLES)
                    .mapToObj(i -> Statement.of("INSERT INTO t" + i + " (id, c0) VALUES (1, hex(zeroblob(10000)))"))
                    .toArray(Statement[]::new));
            Path home = directory.resolve("application");
            try (Node application = new Node(home, Application.class, "", agent.address())) {
                await().atMost(PATIENCE).until(() -> application.number("SELECT count(*) FROM t999") == 1);
                application.serveQueries();
            }
            try (Node application = new Node(home, Application.class, ", added TEXT", agent.address())) {
                application.client.write(Statement.of("UPDATE t900 SET added = 'new', c1 = 'both'"));
                await().until(() -> agent.number("SELECT count(*) FROM t900 WHERE c1 = 'both'") == 1);
                agent.serveQueries();
                command(directory, "--agent", agent.url, "backup", backup.toString());
                application.serveQueries();
            }
        }
        for (Class<?> main : List.of(AgentApplication.class, Application.class)) {
            Path home = directory.resolve("restored-" + main.getSimpleName());
            command(
                    directory,
                    "restore",
                    backup.toString(),
                    "--directory",
                    home.resolve("data").toString());
            try (Node restored = new Node(home, main, ", added TEXT", "")) {
                assertThat(restored.number(CHANGED_TABLES)).isEqualTo(TABLES);
                assertThat(restored.number("SELECT count(*) FROM t900 WHERE added = 'new'"))
                        .isOne();
                assertThat(restored.client
                                .write(Statement.of("DELETE FROM t999"))
                                .version())
                        .isPositive();
            }
        }
    }

    private static void command(Path directory, String... arguments) throws IOException {
        String[] all = new String[arguments.length + 1];
        all[0] = CorrosionCommand.class.getName();
        System.arraycopy(arguments, 0, all, 1, arguments.length);
        TestJvm.run(directory.resolve("command.log"), all);
    }

    /** @param added a further column of every hundredth table */
    private static String schema(String added) {
        String columns =
                IntStream.range(0, 14).mapToObj(i -> ", c" + i + " TEXT").collect(Collectors.joining());
        return IntStream.range(0, TABLES)
                .mapToObj(i -> "CREATE TABLE t" + i + " (id INTEGER PRIMARY KEY" + columns + (i % 100 == 0 ? added : "")
                        + ");\n")
                .collect(Collectors.joining());
    }

    /** Serves the HTTP API, through which the test reaches it. */
    @EnableAutoConfiguration
    static class Application {

        public static void main(String[] arguments) {
            System.setProperty("spring.config.name", "none");
            System.setProperty("spring.application.name", "orders");
            System.setProperty("spring.main.web-application-type", "none");
            System.setProperty("spring.cloud.gateway.server.webflux.enabled", "false");
            System.setProperty(
                    "spring.autoconfigure.exclude",
                    "org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration");
            ConfigurableApplicationContext context = SpringApplication.run(Application.class, arguments);
            context.getBean(CorrosionTemplate.class)
                    .live(Long.class, "SELECT id FROM t0")
                    .blockFirst();
            System.out.println("Application ready: --agent http://127.0.0.1:"
                    + context.getBean(HttpServerLifecycle.class).port() + " status");
        }
    }

    /** A process with the heap and the allocator of the images. Closing checks the peak of its memory, and kills it. */
    private static final class Node implements AutoCloseable {

        private final Process process;
        private final Path home;
        final String url;
        final CorrosionClient client;

        Node(Path home, Class<?> main, String added, String seed) throws IOException {
            this.home = Files.createDirectories(home);
            Path log = home.resolve("log");
            ProcessBuilder builder = new ProcessBuilder(TestJvm.command(
                            "-Xmx256m",
                            "-XX:-UseTransparentHugePages",
                            "-Djava.io.tmpdir=" + home.getParent(), // has the secret that the nodes share
                            main.getName(),
                            "--logging.level.dev.corrosion=info",
                            "--corrosion.schema.locations="
                                    + Files.writeString(home.resolve("tables.sql"), schema(added))
                                            .toUri(),
                            "--corrosion.node.data-directory=data",
                            "--corrosion.http.port=0",
                            "--corrosion.cluster.host=127.0.0.1",
                            "--corrosion.cluster.port=0",
                            "--corrosion.cluster.bootstrap=" + seed))
                    .directory(home.toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(log.toFile());
            builder.environment().put("MALLOC_ARENA_MAX", "2");
            Process started = builder.start();
            process = started;
            try {
                await().atMost(PATIENCE)
                        .until(() -> !started.isAlive() || Files.readString(log).contains("--agent "));
                assertThat(started.isAlive()).as(Files.readString(log)).isTrue();
                url = Files.readString(log).replaceFirst("(?s).*--agent (\\S+) status.*", "$1");
                client = CorrosionClient.connect(ClientOptions.of(List.of(url)).withTimeouts(PATIENCE, PATIENCE));
            } catch (RuntimeException | AssertionError e) {
                started.destroyForcibly();
                throw e;
            }
        }

        String address() {
            return "127.0.0.1:" + client.status().address().getPort();
        }

        long number(String sql) {
            return ((Number) Objects.requireNonNull(
                            client.query(Statement.of(sql)).get(0).get(0)))
                    .longValue();
        }

        void serveQueries() {
            String sql =
                    "WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n LIMIT 100000) SELECT count(*) FROM n, t0";
            ExecutorService callers = Executors.newFixedThreadPool(24);
            try {
                IntStream.range(0, 24)
                        .mapToObj(i -> CompletableFuture.supplyAsync(() -> number(sql), callers))
                        .toList()
                        .forEach(answer -> assertThat(answer.join()).isEqualTo(100_000));
            } finally {
                callers.shutdown();
            }
        }

        @Override
        public void close() throws IOException {
            try (client) {
                String status = Files.readString(Path.of("/proc/" + process.pid() + "/status"));
                long peak = Long.parseLong(status.replaceFirst("(?s).*VmHWM:\\s*(\\d+).*", "$1")) / 1024;
                System.out.println("Peak of " + home.getFileName() + ": " + peak + " MiB");
                assertThat(peak).as("peak of resident MiB in %s", home).isLessThan(LIMIT_MIB);
            } finally {
                process.destroyForcibly().onExit().join();
            }
        }
    }
}
