package dev.corrosion.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.build.Project;
import dev.corrosion.build.TestJvm;
import dev.corrosion.spring.CorrosionTemplate;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.io.DefaultResourceLoader;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Runs examples from the text of their pages, since one that lacks an annotation still compiles. */
@Tag("long")
@ExtendWith(OutputCaptureExtension.class)
class RunningExamplesTests {

    /** A request of the actuator's page with the response below it. */
    private static final Pattern SECTION = Pattern.compile("`GET (/[^`]+)`.*\n\n```json\n([^`]+)");

    /** A row of that page with a path and its response. */
    private static final Pattern ROW = Pattern.compile("(?m)^\\| `(/[^`]+)`.*\\| `([^`]+)` \\|$");

    private final Path directory;

    RunningExamplesTests(@TempDir Path directory) {
        this.directory = directory;
    }

    @Test
    void eachUserFollowsTheirOwnInbox() throws Exception {
        MarkdownPage readme = compile("README.md", text -> text);
        try (URLClassLoader examples = examples();
                var inbox = application("inbox", examples.loadClass("com.example.demo.Inbox"))
                        .sources(Stock.class)
                        .run(schema(block(readme, "sql").text()))) {
            CorrosionTemplate template = inbox.getBean(CorrosionTemplate.class);
            StepVerifier.create(WebClient.create(url(inbox))
                            .get()
                            .uri("/inbox/first")
                            .retrieve()
                            .bodyToFlux(String.class))
                    .expectNext("[]")
                    .then(() -> template.execute(
                                    "INSERT INTO messages VALUES ('second', '1', 'private'), ('first', '2', 'hello')")
                            .block())
                    .expectNext("[\"hello\"]")
                    .thenCancel()
                    .verify(Duration.ofMinutes(2));
        }
    }

    @Test
    void actuatorAnswersWithTheFieldsOfItsPage() throws Exception {
        MarkdownPage page = compile("docs/reference/actuator.md", text -> text);
        try (var stock = application("stock", Orders.class)
                .sources(Stock.class)
                .properties(block(page, "properties").code().toArray(String[]::new))
                .run(
                        schema("CREATE TABLE orders (id TEXT PRIMARY KEY);"),
                        "--corrosion.database.held[0].name=carts",
                        "--corrosion.backup.directory=" + directory.resolve("backups"))) {
            RestClient client = RestClient.create(url(stock));
            await().ignoreExceptions().until(() -> "42"
                    .equals(client.get().uri("/order").retrieve().body(String.class)));

            Map<String, String> responses = new TreeMap<>();
            SECTION.matcher(page.text()).results().forEach(found -> responses.put(found.group(1), found.group(2)));
            ROW.matcher(page.text())
                    .results()
                    .forEach(found -> responses.put("/actuator/corrosion" + found.group(1), found.group(2)));

            assertThat(responses)
                    .hasSizeGreaterThan(20)
                    .allSatisfy((path, shown) -> assertHasFields(
                            path,
                            Objects.requireNonNull(
                                    client.get().uri(path).retrieve().body(JsonNode.class)),
                            JsonMapper.shared().readTree(shown)));
        }
    }

    /** Leaves out the keys that are actor IDs or releases, and the entries of lists that are empty on a single node. */
    private static void assertHasFields(String path, JsonNode actual, JsonNode shown) {
        assertThat(actual.getNodeType()).as(path).isEqualTo(shown.getNodeType());
        if (shown.has(0) && actual.has(0)) {
            assertHasFields(path, actual.path(0), shown.path(0));
        }
        for (String name : shown.propertyNames()) {
            if (!name.contains("-")) {
                assertHasFields(path + " " + name, actual.path(name), shown.path(name));
            }
        }
    }

    @Test
    void scheduledJobRuns(CapturedOutput output) throws Exception {
        compile("docs/guides/shared-listeners.md", text -> text.replace("0 0 4 * * *", "* * * * * *"));
        try (URLClassLoader examples = examples();
                var reports = application("reports", examples.loadClass("Reports"))
                        .sources(Stock.class)
                        .run()) {
            assertThat(reports.isRunning()).isTrue();
            assertThat(output).doesNotContain("add @EnableScheduling");
            await().untilAsserted(() -> assertThat(output).contains("Report of the day"));
        }
    }

    @Test
    void twoNodesReplicateWithoutSpring() throws Exception {
        compile("docs/reference/java-api.md", text -> text);
        String libraries = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(entry -> !entry.contains("springframework") && !entry.endsWith("test-classes"))
                .collect(Collectors.joining(File.pathSeparator));
        Path log = directory.resolve("log");
        // Of two class paths, the last counts.
        Process process = new ProcessBuilder(
                        TestJvm.command("-cp", classes() + File.pathSeparator + libraries, "TwoNodes"))
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            await().until(() -> !process.isAlive());
            assertThat(log).content().contains("Received hello");
            assertThat(process.exitValue()).isZero();
        } finally {
            process.destroyForcibly().waitFor();
        }
    }

    private MarkdownPage compile(String path, UnaryOperator<String> edit) throws IOException {
        String text = edit.apply(Files.readString(Project.ROOT.resolve(path)));
        MarkdownPage page = MarkdownPage.parse(Path.of(path), text.lines().toList());
        assertThat(JavaBlocks.errors(page, classes())).isEmpty();
        return page;
    }

    private static MarkdownPage.CodeBlock block(MarkdownPage page, String language) {
        return page.blocks().stream()
                .filter(block -> block.language().equals(language))
                .findFirst()
                .orElseThrow();
    }

    /** Returns the argument that makes this the only schema file. */
    private String schema(String sql) throws IOException {
        return "--corrosion.schema.locations="
                + Files.writeString(directory.resolve("schema.sql"), sql).toUri();
    }

    private Path classes() {
        return directory.resolve("classes");
    }

    private URLClassLoader examples() throws IOException {
        return new URLClassLoader(
                new URL[] {classes().toUri().toURL()}, getClass().getClassLoader());
    }

    /** Leaves out the sample's settings, and what else of this class path a reader would not have. */
    private SpringApplicationBuilder application(String name, Class<?> source) {
        return new SpringApplicationBuilder(new DefaultResourceLoader(source.getClassLoader()), source)
                .web(WebApplicationType.REACTIVE)
                .properties(
                        "spring.config.name=none",
                        "spring.cloud.gateway.server.webflux.enabled=false",
                        "spring.autoconfigure.exclude=org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration",
                        "spring.application.name=" + name,
                        "server.address=127.0.0.1",
                        "server.port=0",
                        "corrosion.cluster.host=127.0.0.1",
                        "corrosion.cluster.port=0",
                        "corrosion.security.secret=random-key:AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8=",
                        "corrosion.node.data-directory=" + directory.resolve(name));
    }

    private static String url(ConfigurableApplicationContext application) {
        return "http://127.0.0.1:" + application.getEnvironment().getRequiredProperty("local.server.port");
    }

    @RestController
    static class Orders {

        private final WebClient stock;

        Orders(WebClient.Builder clients) {
            this.stock = clients.baseUrl("http://stock").build();
        }

        @GetMapping("/order")
        Mono<String> order() {
            return stock.get().uri("/level").retrieve().bodyToMono(String.class);
        }

        @Bean
        @LoadBalanced
        static WebClient.Builder clients() {
            return WebClient.builder();
        }
    }

    @EnableAutoConfiguration
    @RestController
    static class Stock {

        @GetMapping("/level")
        String level() {
            return "42";
        }
    }
}
