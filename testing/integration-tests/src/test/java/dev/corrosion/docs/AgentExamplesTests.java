package dev.corrosion.docs;

import static dev.corrosion.docs.DiscoveryExamplesTests.block;
import static dev.corrosion.docs.DiscoveryExamplesTests.page;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.Statement;
import dev.corrosion.agent.AgentApplication;
import dev.corrosion.build.Capability;
import dev.corrosion.build.Needs;
import dev.corrosion.build.TestJvm;
import dev.corrosion.docs.DiscoveryExamplesTests.Stock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.web.client.RestClient;

/** Runs the examples in which a laptop and a program in Node.js use a real agent. */
@Tag("long")
class AgentExamplesTests {

    private static final String LAPTOP = "docs/guides/test-environment.md";
    private static final String LANGUAGES = "docs/guides/foreign-services.md";

    private static final String TOKEN = "a-token-only-for-this-test";
    private static final String SECRET =
            "corrosion.security.secret=random-key:AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8=";

    private final Path directory;
    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private String seed = "";

    AgentExamplesTests(@TempDir Path directory) {
        this.directory = directory;
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable one : opened) {
            one.close();
        }
    }

    @Test
    void laptopCallsAndReadsThroughAnAgent() throws Exception {
        var stock = startStock();
        var orders = start(node("orders").sources(SharedWork.class));
        String agent = startAgent(block(page(LAPTOP), "scopes: read").replace("0.0.0.0", "127.0.0.1"));
        List<String> profile = laptopProfile(agent);

        assertThatThrownBy(() -> start(laptop(application("orders"), profile.subList(0, 3))))
                .hasStackTraceContaining("needs a node in the application");
        var laptop = start(laptop(application("orders"), profile));

        assertCallsWithoutTakingWork(laptop, orders);
        assertThat(stock.getBean(DiscoveryClient.class).getInstances("orders")).hasSize(1);
        Corrosion client = laptop.getBean(Corrosion.class);
        await().untilAsserted(() ->
                assertThat(client.query(Statement.of("SELECT id FROM work"))).hasSize(40));
        assertThatThrownBy(() -> client.write(Statement.of("DELETE FROM work")))
                .isInstanceOf(CorrosionException.class)
                .hasMessageContaining("token");
    }

    @Test
    void laptopWithANodeTakesNoWork() throws Exception {
        startStock();
        var orders = start(node("orders").sources(SharedWork.class));

        SpringApplicationBuilder undecided =
                laptop(node("orders"), laptopProfile("").subList(2, 3));
        // On another thread, since an application that a test starts is exempt.
        assertThatThrownBy(CompletableFuture.runAsync(() -> start(undecided), task -> new Thread(task).start())::join)
                .hasStackTraceContaining("corrosion.listener.enabled=false");
        var laptop = start(laptop(node("orders"), laptopProfile("").subList(2, 4)));

        assertCallsWithoutTakingWork(laptop, orders);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Needs(Capability.POSIX_SHELL) // elsewhere, destroy() sends no SIGTERM
    void nodeJsRegistersAndLooksUp(boolean withToken) throws Exception {
        var stock = startStock();
        DiscoveryClient discovery = stock.getBean(DiscoveryClient.class);
        String agent = startAgent(withToken ? block(page(LANGUAGES), "tokens:") : "");
        ProcessBuilder command = new ProcessBuilder("node", "reports.mjs");
        command.environment().remove("HOST");
        command.environment().putAll(Map.of("AGENT", agent, "PORT", "0", "AGENT_TOKEN", withToken ? TOKEN : ""));
        Files.writeString(directory.resolve("reports.mjs"), block(page(LANGUAGES), "createServer"));

        Process stopping = run(command, "reports.log");
        await().until(() ->
                !stopping.isAlive() || !discovery.getInstances("reports").isEmpty());
        assertThat(directory.resolve("reports.log")).isEmptyFile();
        awaitAnswer(stock, "http://reports", "Report: 42 in stock");

        stopping.destroy();
        assertThat(stopping.waitFor()).isZero();
        await().until(() -> stock.getBean(Corrosion.class)
                .query(Statement.of("SELECT 1 FROM services WHERE service = 'reports'"))
                .isEmpty());

        Process crashing = run(command, "reports.log");
        awaitAnswer(stock, "http://reports", "Report: 42 in stock");
        crashing.destroyForcibly();
        await().until(() -> discovery.getInstances("reports").isEmpty());
    }

    private static void assertCallsWithoutTakingWork(
            ConfigurableApplicationContext laptop, ConfigurableApplicationContext orders) {
        awaitAnswer(laptop, "http://stock/level", "42 in stock");
        int runsBefore = SharedWork.of(orders).runs.get();
        SharedWork.addRows(orders, 40);
        await().until(() -> SharedWork.of(orders).rows.get() >= 40
                && SharedWork.of(orders).runs.get() >= runsBefore + 8);
        assertThat(SharedWork.of(laptop).rows).hasValue(0);
        assertThat(SharedWork.of(laptop).runs).hasValue(0);
        assertThat(orders.getBean(DiscoveryClient.class).getInstances("orders")).hasSize(1);
    }

    /** Ignores the exceptions of calls that begin before the caller knows an instance. */
    private static void awaitAnswer(ConfigurableApplicationContext caller, String url, String answer) {
        RestClient client = caller.getBean("clients", RestClient.Builder.class).build();
        await().ignoreExceptions()
                .untilAsserted(() -> assertThat(client.get().uri(url).retrieve().body(String.class))
                        .isEqualTo(answer));
    }

    private static List<String> laptopProfile(String agent) throws IOException {
        return block(page(LAPTOP), "corrosion.agent=")
                .replace("http://agent.test.example.com:8788", agent)
                .lines()
                .toList();
    }

    private static SpringApplicationBuilder laptop(SpringApplicationBuilder application, List<String> profile) {
        return application
                .sources(SharedWork.class)
                .properties("LAPTOP_TOKEN=" + TOKEN)
                .properties(profile.toArray(String[]::new));
    }

    /** Returns the URL of an agent that has this file of settings. */
    private String startAgent(String yaml) throws IOException {
        Files.writeString(directory.resolve("corrosion.yaml"), yaml);
        Files.writeString(Files.createDirectory(directory.resolve("schema")).resolve("work.sql"), SharedWork.TABLE);
        Process agent = run(
                new ProcessBuilder(TestJvm.command(
                        AgentApplication.class.getName(),
                        "--logging.level.dev.corrosion=info",
                        "--corrosion.http.port=0",
                        "--corrosion.cluster.host=127.0.0.1",
                        "--corrosion.cluster.port=0",
                        "--corrosion.cluster.bootstrap=" + seed,
                        "--" + SECRET,
                        "--LAPTOP_TOKEN=" + TOKEN,
                        "--REGISTRATION_TOKEN=" + TOKEN)),
                "agent.log");
        Path log = directory.resolve("agent.log");
        await().until(() -> !agent.isAlive() || Files.readString(log).contains("Agent ready"));
        assertThat(Files.readString(log)).contains("Agent ready");
        return Files.readString(log).replaceFirst("(?s).*--agent (\\S+) .*", "$1");
    }

    private Process run(ProcessBuilder command, String log) throws IOException {
        Process process = command.directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve(log).toFile())
                .start();
        opened.push(() -> process.destroyForcibly().waitFor());
        return process;
    }

    private ConfigurableApplicationContext startStock() throws IOException {
        var stock = start(node("stock").properties("answer=42 in stock"));
        seed = "127.0.0.1:" + stock.getBean(Corrosion.class).status().address().getPort();
        return stock;
    }

    private ConfigurableApplicationContext start(SpringApplicationBuilder application) {
        ConfigurableApplicationContext context = application.run();
        opened.push(context);
        return context;
    }

    private SpringApplicationBuilder node(String name) throws IOException {
        return application(name)
                .properties(
                        "corrosion.cluster.host=127.0.0.1",
                        "corrosion.cluster.port=0",
                        "corrosion.cluster.bootstrap=" + seed,
                        SECRET,
                        "corrosion.node.data-directory=" + Files.createTempDirectory(directory, "data"));
    }

    /** Leaves out the sample's settings, and what else of this class path a reader would not have. */
    private static SpringApplicationBuilder application(String name) {
        return new SpringApplicationBuilder(Stock.class, Clients.class)
                .web(WebApplicationType.REACTIVE)
                .properties(
                        "spring.application.name=" + name,
                        "spring.config.name=none",
                        "spring.cloud.gateway.server.webflux.enabled=false",
                        "spring.autoconfigure.exclude=org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration",
                        "server.address=127.0.0.1",
                        "server.port=0",
                        "server.shutdown=immediate");
    }

    static class Clients {

        @Bean
        @LoadBalanced
        static RestClient.Builder clients() {
            return RestClient.builder();
        }
    }
}
