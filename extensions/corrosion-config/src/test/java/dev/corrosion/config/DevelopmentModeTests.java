package dev.corrosion.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Statement;
import dev.corrosion.WriteResult;
import dev.corrosion.build.TestJvm;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;

/** Starts applications without any property of Corrosion as processes. */
class DevelopmentModeTests {

    private static final String ANSWER = "answer: ";

    private final Path machine;
    private final List<Process> processes = new ArrayList<>();

    DevelopmentModeTests(@TempDir Path machine) {
        this.machine = machine;
    }

    @AfterEach
    void stop() {
        processes.forEach(process -> process.destroyForcibly().onExit().join());
    }

    @Test
    @Tag("long")
    void applicationsThatStartTogetherInOneDirectoryFindEachOther() throws IOException {
        Application orders = start("project", "orders");
        Application stock = start("project", "stock");
        orders.ask("put greeting");
        await().until(() -> stock.ask("keys").equals("[greeting]"));
        assertThat(orders.ask("directory")).isNotEqualTo(stock.ask("directory"));
    }

    @Test
    @Tag("long")
    void applicationsMeetWhicheverOfThemWereKilled() throws IOException {
        Application first = start("a", "orders");
        first.ask("put greeting");
        Application second = start("b", "stock");
        assertThat(second.ask("greeting at the start")).isEqualTo("set");
        await().until(() -> second.ask("keys").equals("[greeting]"));
        first.kill();

        start("c", "gateway").ask("put later");
        Application again = start("a", "orders");
        await().until(() -> again.ask("keys").equals("[greeting, later]"));
    }

    @Test
    @Tag("long")
    void existingDatabaseStaysInUseAndIsSharedWithOtherProjectsOnRequest() throws IOException {
        try (Corrosion earlier = Corrosion.open(CorrosionOptions.builder()
                .database(machine.resolve("old/data/corrosion/corrosion.db"))
                .schema(ConfigTable.SCHEMA.sql())
                .port(0)
                .build())) {
            put(earlier, "old");
        }
        Application other = start("new", "stock");
        other.ask("put new");
        Application old = start("old", "orders");
        assertThat(old.ask("keys")).isEqualTo("[old]");
        assertThat(old.ask("seeds")).isEqualTo("[]");
        Application beside = start("old", "billing");
        await().until(() -> beside.ask("keys").equals("[old]"));
        assertThat(other.ask("keys")).isEqualTo("[new]");

        old.kill();
        start("old", "orders", "--corrosion.development-mode=true");
        await().until(() -> other.ask("keys").equals("[new, old]"));
    }

    @Test
    @Tag("long")
    void sharedDirectoryCatchesUpOrRunsAloneButDoesNotJoinARealCluster() throws IOException {
        Application peer = start("a", "stock");
        peer.ask("put first");
        Application orders = start("b", "orders");
        await().until(() -> orders.ask("keys").equals("[first]"));
        orders.kill();
        peer.ask("put greeting");

        Application alone = start("b", "orders", "--corrosion.development-mode=false");
        assertThatThrownBy(() -> start(
                                "a",
                                "stock",
                                "--corrosion.security.secret=the secret of production",
                                "--corrosion.cluster.host=127.0.0.1")
                        .ask("keys"))
                .hasMessageContaining("was shared with other applications in development mode");
        assertThat(alone.ask("keys")).isEqualTo("[first]");
        alone.kill();

        assertThat(start("b", "orders").ask("greeting at the start")).isEqualTo("set");
    }

    private Application start(String directory, String name, String... arguments) throws IOException {
        List<String> command = TestJvm.command(
                "-Djava.io.tmpdir=" + machine,
                App.class.getName(),
                "--spring.application.name=" + name,
                "--spring.config.import=corrosion:");
        command.addAll(List.of(arguments));
        Process process = new ProcessBuilder(command)
                .directory(Files.createDirectories(machine.resolve(directory)).toFile())
                .redirectErrorStream(true)
                .start();
        processes.add(process);
        return new Application(process);
    }

    private record Application(Process process) {

        void kill() {
            process.destroyForcibly().onExit().join();
        }

        String ask(String question) throws IOException {
            process.outputWriter(StandardCharsets.UTF_8)
                    .append(question)
                    .append('\n')
                    .flush();
            StringBuilder log = new StringBuilder();
            BufferedReader output = process.inputReader(StandardCharsets.UTF_8);
            for (String line = output.readLine(); line != null; line = output.readLine()) {
                if (line.startsWith(ANSWER)) {
                    return line.substring(ANSWER.length());
                }
                log.append(line).append('\n');
            }
            throw new AssertionError("The application has ended:\n" + log);
        }
    }

    private static WriteResult put(Corrosion node, String key) {
        return node.write(Statement.of("INSERT INTO config (key, value) VALUES (?, 'set')", key));
    }

    /** Answers the lines of its input. */
    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class App {

        private final String greeting;

        App(Environment environment) {
            greeting = environment.getProperty("greeting", "none");
        }

        public static void main(String[] arguments) {
            try (ConfigurableApplicationContext context = new SpringApplicationBuilder(App.class)
                    .web(WebApplicationType.NONE)
                    .run(arguments)) {
                new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))
                        .lines()
                        .forEach(line -> System.out.print(ANSWER + answer(context, line) + "\n"));
            }
        }

        private static Object answer(ApplicationContext context, String question) {
            Corrosion node = context.getBean(Corrosion.class);
            return switch (question) {
                case "keys" ->
                    node.query(Statement.of("SELECT key FROM config ORDER BY key")).stream()
                            .map(row -> row.getString("key"))
                            .toList();
                case "directory" -> node.status().database();
                case "seeds" ->
                    context.getBean(CorrosionOptions.class).cluster().bootstrap();
                case "greeting at the start" -> context.getBean(App.class).greeting;
                default -> put(node, question.substring("put ".length()));
            };
        }
    }
}
