package dev.corrosion.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.build.Project;
import dev.corrosion.cli.CorrosionCommand;
import dev.corrosion.http.autoconfigure.HttpServerLifecycle;
import dev.corrosion.spring.CorrosionTemplate;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.BeanUtils;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.test.util.ReflectionTestUtils;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;
import picocli.CommandLine;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Follows the steps of the pages for operators, and compares what they show with the answers of real nodes. */
@Tag("long")
@ExtendWith(OutputCaptureExtension.class)
class OperatingExamplesTests {

    private static final String CURL = "curl localhost:8080";

    private final Path directory;

    OperatingExamplesTests(@TempDir Path directory) {
        this.directory = directory;
    }

    @Test
    void stepsShowWhetherOneServiceSeesAnother(CapturedOutput output) throws Exception {
        List<MarkdownPage.CodeBlock> blocks = page("troubleshooting.md").blocks();
        try (var orders = application("orders")
                .properties(blocks.get(0).code().toArray(String[]::new))
                .run("--corrosion.http.port=0")) {
            RestClient caller = orders.getBean(RestClient.Builder.class).build();
            assertThatThrownBy(() ->
                            caller.get().uri("http://stock/level").retrieve().body(String.class))
                    .hasMessageContaining("No instances available for stock");

            try (var stock = application("stock").run(seed(orders))) {
                await().ignoreExceptions().until(() -> "42"
                        .equals(caller.get()
                                .uri("http://stock/level")
                                .retrieve()
                                .body(String.class)));

                Corrosion node = stock.getBean(Corrosion.class);
                int registered = indexOf(blocks, "grep 'Registered'");
                assertThat(output).contains(ofNode(blocks.get(registered + 1), stock, node));

                RestClient actuator = RestClient.create("http://127.0.0.1:" + port(orders));
                for (String path : List.of("corrosion/members", "health/corrosion", "loadbalancer/stock")) {
                    int command = indexOf(blocks, CURL + "/actuator/" + path);
                    String uri = blocks.get(command).text().strip().substring(CURL.length());
                    JsonNode shown = JsonMapper.shared().readTree(ofNode(blocks.get(command + 1), stock, node));
                    await().untilAsserted(() -> assertIncludes(
                            Objects.requireNonNull(
                                    actuator.get().uri(uri).retrieve().body(JsonNode.class)),
                            shown));
                }

                int names = indexOf(blocks, CURL + "/actuator/health/discoveryComposite");
                String pointer = "/components/discoveryClient/details/services";
                JsonNode known = Objects.requireNonNull(actuator.get()
                        .uri(blocks.get(names).text().strip().substring(CURL.length()))
                        .retrieve()
                        .body(JsonNode.class));
                assertThat(known.at(pointer).values())
                        .as("%s", known)
                        .isNotEmpty()
                        .containsExactlyInAnyOrderElementsOf(JsonMapper.shared()
                                .readTree(blocks.get(names + 1).text())
                                .at(pointer)
                                .values());

                assertThat(corrosion(blocks.get(indexOf(blocks, "corrosion services")), orders))
                        .containsPattern("(?i)service .* called +reason")
                        .containsPattern("(?m)^stock .* UP ");
                List<MarkdownPage.CodeBlock> operations = page("operations.md").blocks();
                assertThat(corrosion(operations.get(indexOf(operations, "corrosion status")), orders)
                                .strip())
                        .endsWith("All is well.");

                // Comes last, since an application that stops takes Reactor Netty's shared threads with it.
                try (var stranger = application("stranger")
                        .run(seed(orders), "--corrosion.cluster.id=other", "--corrosion.readiness.wait-for=nothing")) {
                    assertThat(stranger.isRunning()).isTrue();
                    Pattern grep = Pattern.compile(quoted(blocks.get(indexOf(blocks, "grep -E"))));
                    await().untilAsserted(
                                    () -> assertThat(output.getAll().lines().filter(grep.asPredicate()))
                                            .anyMatch(line -> line.contains("Corrosion node 'stranger'"))
                                            .anyMatch(line -> line.contains("the nodes belong to different clusters")));
                }
            }
        }
    }

    @Test
    void commandLineNeedsOnlyThePort() throws Exception {
        List<MarkdownPage.CodeBlock> blocks = page("operations.md").blocks();
        String port = blocks.get(indexOf(blocks, "corrosion.http.port")).text().strip();
        try (var orders = application("orders").run("--" + port.replace("8788", "0"))) {
            await().untilAsserted(() -> assertThat(corrosion(blocks.get(indexOf(blocks, "corrosion status")), orders))
                    .contains("All is well."));
        }
    }

    @Test
    void commandLineNeedsTheTokenOfAContainer() throws Exception {
        List<MarkdownPage.CodeBlock> blocks = page("operations.md").blocks();
        int settings = indexOf(blocks, "CORROSION_HTTP_HOST");
        String token = "a-token-only-for-this-test";
        String variables = blocks.get(settings).text().replace("0.0.0.0", "127.0.0.1");
        try (var orders = application("orders")
                .environment(environment(variables.replace("${OPERATOR_TOKEN}", token)))
                .run("--corrosion.http.port=0")) {
            String command = blocks.get(settings + 1).text().replace("\"$OPERATOR_TOKEN\"", token);
            await().untilAsserted(() -> assertThat(corrosion(command, orders)).contains("All is well."));
            assertThat(corrosion(command.replace(token, "another-token-of-this-test"), orders))
                    .doesNotContain("All is well.");
        }
    }

    @Test
    void nodesOfSuccessiveRoundsOfARotationJoinEachOther() throws Exception {
        List<String> rounds = page("security.md").blocks().stream()
                .map(MarkdownPage.CodeBlock::text)
                .filter(text -> text.startsWith("CORROSION_SECURITY_SECRET="))
                .map(text -> text.replace("OLD", "random-key:" + "A".repeat(43) + "=")
                        .replace("NEW", "random-key:" + "E".repeat(43) + "="))
                .toList();
        assertThat(rounds).hasSize(3);
        String[] strict = {"corrosion.readiness.wait-for=synced", "corrosion.readiness.fail-on-timeout=true"};
        try (var first = application("first")
                        .environment(environment(rounds.get(0)))
                        .run();
                var second = application("second")
                        .environment(environment(rounds.get(1)))
                        .properties(strict)
                        .run(seed(first));
                var third = application("third")
                        .environment(environment(rounds.get(2)))
                        .properties(strict)
                        .run(seed(second))) {
            assertThat(third.isRunning()).isTrue();
        }
    }

    @Test
    void requestTakesAnInstanceOutOfService() throws Exception {
        List<MarkdownPage.CodeBlock> blocks = page("../reference/actuator.md").blocks();
        String command =
                blocks.get(indexOf(blocks, CURL + "/actuator/serviceregistry")).text();
        try (var orders = application("orders").run("--management.endpoints.web.exposure.include=serviceregistry")) {
            RestClient endpoint = RestClient.create("http://127.0.0.1:" + port(orders) + "/actuator/serviceregistry");
            endpoint.post()
                    .header("Content-Type", "application/json")
                    .body(command.substring(command.indexOf('{'), command.indexOf('}') + 1))
                    .retrieve()
                    .toBodilessEntity();
            await().untilAsserted(() ->
                    assertThat(endpoint.get().retrieve().body(String.class)).contains("\"status\":\"OUT_OF_SERVICE\""));
        }
    }

    @Test
    void jobFailsUnlessAnotherNodeHasItsRow() throws Exception {
        MarkdownPage page = page("operations.md");
        Path classes = directory.resolve("classes");
        assertThat(JavaBlocks.errors(page, classes)).isEmpty();
        String schema = "--corrosion.schema.locations="
                + Files.writeString(
                                directory.resolve("schema.sql"),
                                "CREATE TABLE reports (/* @corrosion shared */ id TEXT PRIMARY KEY);")
                        .toUri();
        try (var examples = new URLClassLoader(
                        new URL[] {classes.toUri().toURL()}, getClass().getClassLoader());
                var job = application("job").run(schema)) {
            Object example = BeanUtils.instantiateClass(examples.loadClass(JavaBlocks.classWith(page, "orThrow")));
            CorrosionTemplate template = job.getBean(CorrosionTemplate.class);
            assertThatThrownBy(() -> ReflectionTestUtils.invokeMethod(example, "save", template))
                    .isInstanceOf(CorrosionException.class);
            template.execute("DELETE FROM reports").block();

            try (var other = application("other").run(schema, seed(job), "--corrosion.readiness.wait-for=synced")) {
                ReflectionTestUtils.invokeMethod(example, "save", template);
                assertThat(other.getBean(CorrosionTemplate.class)
                                .queryOne(String.class, "SELECT id FROM reports")
                                .block())
                        .isEqualTo("march");
            }
        }
    }

    /** Puts the lines, such as {@code A=1} or {@code A: 1}, in the place of the environment variables. */
    private static StandardEnvironment environment(String lines) {
        Map<String, Object> variables = new HashMap<>();
        lines.lines().map(line -> line.split("=|: ", 2)).forEach(parts -> variables.put(parts[0], parts[1]));
        String name = StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;
        StandardEnvironment environment = new StandardEnvironment();
        environment.getPropertySources().replace(name, new SystemEnvironmentPropertySource(name, variables));
        return environment;
    }

    private static MarkdownPage page(String name) throws IOException {
        Path path = Path.of("docs/operating", name);
        return MarkdownPage.parse(path, Files.readAllLines(Project.ROOT.resolve(path)));
    }

    private static int indexOf(List<MarkdownPage.CodeBlock> blocks, String start) {
        return blocks.indexOf(blocks.stream()
                .filter(block -> block.text().startsWith(start))
                .findFirst()
                .orElseThrow());
    }

    private static String quoted(MarkdownPage.CodeBlock block) {
        return block.text()
                .substring(block.text().indexOf('\'') + 1, block.text().lastIndexOf('\''));
    }

    /** Puts the ID and the addresses of a running application in the place of those that the page shows. */
    private static String ofNode(MarkdownPage.CodeBlock shown, ConfigurableApplicationContext stock, Corrosion node) {
        return shown.text()
                .strip()
                .replaceAll(
                        "10\\.0\\.0\\.7:8787\\b",
                        "127.0.0.1:" + node.status().address().getPort())
                .replace("10.0.0.7", "127.0.0.1")
                .replaceAll(":8081\\b", ":" + port(stock))
                .replace("4998c3a1", node.status().actorId().shortId());
    }

    /** The page leaves fields out, but shows all entries of a list. */
    private static void assertIncludes(JsonNode actual, JsonNode shown) {
        if (shown.isObject()) {
            shown.propertyNames().forEach(name -> assertIncludes(actual.path(name), shown.path(name)));
        } else if (shown.isArray() && !shown.isEmpty()) {
            assertThat(actual.size()).isOne();
            assertIncludes(actual.path(0), shown.path(0));
        } else {
            assertThat(actual.toString()).isEqualTo(shown.toString());
        }
    }

    private static String corrosion(MarkdownPage.CodeBlock command, ConfigurableApplicationContext application) {
        return corrosion(command.text(), application);
    }

    private static String corrosion(String command, ConfigurableApplicationContext application) {
        String port =
                String.valueOf(application.getBean(HttpServerLifecycle.class).port());
        StringWriter out = new StringWriter();
        new CommandLine(new CorrosionCommand())
                .setOut(new PrintWriter(out, true))
                .execute(Stream.of(command.strip().replace("8788", port).split(" ", -1))
                        .skip(1)
                        .toArray(String[]::new));
        return out.toString();
    }

    private static String seed(ConfigurableApplicationContext application) {
        return "--corrosion.cluster.bootstrap=127.0.0.1:"
                + application.getBean(Corrosion.class).status().address().getPort();
    }

    private static String port(ConfigurableApplicationContext application) {
        return application.getEnvironment().getRequiredProperty("local.server.port");
    }

    /** Leaves out the sample's settings, and what else of this class path a reader would not have. */
    private SpringApplicationBuilder application(String name) {
        return new SpringApplicationBuilder(Service.class)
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

    @EnableAutoConfiguration
    @RestController
    static class Service {

        @GetMapping("/level")
        String level() {
            return "42";
        }

        @Bean
        @LoadBalanced
        static RestClient.Builder clients() {
            return RestClient.builder();
        }
    }
}
