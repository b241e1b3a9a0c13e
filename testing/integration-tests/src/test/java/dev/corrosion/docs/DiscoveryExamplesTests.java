package dev.corrosion.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.Statement;
import dev.corrosion.build.Project;
import dev.corrosion.cli.CorrosionCommand;
import dev.corrosion.discovery.CorrosionDiscovery;
import dev.corrosion.discovery.CorrosionServiceInstance;
import dev.corrosion.discovery.Standing;
import dev.corrosion.http.autoconfigure.HttpServerLifecycle;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.BeanUtils;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.http.client.ClientHttpRequestFactoryBuilder;
import org.springframework.boot.http.client.JdkClientHttpRequestFactoryBuilder;
import org.springframework.boot.restclient.autoconfigure.RestClientBuilderConfigurer;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;
import org.springframework.core.io.DefaultResourceLoader;
import org.springframework.http.ResponseEntity;
import org.springframework.http.client.ReactorResourceFactory;
import org.springframework.test.util.ReflectionTestUtils;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.HttpClientErrorException;
import org.springframework.web.client.HttpServerErrorException;
import org.springframework.web.client.ResourceAccessException;
import org.springframework.web.client.RestClient;
import picocli.CommandLine;
import reactor.core.publisher.Mono;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Runs the examples of the guides to registration, load balancing, other languages and traffic rules. */
@Tag("long")
@ExtendWith(OutputCaptureExtension.class)
class DiscoveryExamplesTests {

    private static final String DISCOVERY = "docs/guides/discovery.md";
    private static final String BALANCING = "docs/guides/load-balancing.md";
    private static final String LANGUAGES = "docs/guides/foreign-services.md";
    private static final String TRAFFIC = "docs/operating/traffic.md";

    private static final Pattern CURL = Pattern.compile("http://localhost:8788([^\\s']+)(?: -d '([^']+)')?");
    private static final Pattern WORD = Pattern.compile("\"[^\"]*\"|\\S+");

    private final Path directory;
    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private final List<String> seeds = new ArrayList<>();

    DiscoveryExamplesTests(@TempDir Path directory) {
        this.directory = directory;
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable one : opened) {
            one.close();
        }
    }

    @Test
    void callersFindWhatAnInstanceRegisters(CapturedOutput output) throws Exception {
        var orders = start(Stock.class, "--spring.application.name=orders");
        CorrosionDiscovery discovery = orders.getBean(CorrosionDiscovery.class);
        ClassLoader examples = compile(DISCOVERY);
        run(examples, "addListener", "listen", discovery);
        await().untilAsserted(() -> assertThat(output).contains("Instances: 0"));

        // The registered address is only read, never called.
        var stock = start(
                Stock.class,
                yaml(DISCOVERY, "name: stock", "hostname:", "team: checkout"),
                "--corrosion.discovery.hostname=localhost",
                "--corrosion.discovery.version=2.1");
        await().untilAsserted(() -> assertThat(output).contains("Instances: 1"));
        assertThat(output)
                .containsPattern(
                        "Registered CorrosionRegistration\\[stock:\\w{8}:18080 at http://localhost:18080] as UP");
        assertThat(run(examples, "getMetadata", "read", orders.getBean(DiscoveryClient.class)))
                .isEqualTo(List.of("north", "canary", "checkout"));
        assertThat(run(examples, "InstanceQuery", "find", discovery)).isEqualTo(List.of(1, 1, 1));

        stock.close();
        await().untilAsserted(() -> assertThat(output).containsPattern("(?s)Instances: 1.*Instances: 0"));
    }

    @Test
    void healthGroupLeavesAnIndicatorOut() throws Exception {
        var plain = start(WithMail.class, "--spring.application.name=plain");
        start(WithMail.class, "--spring.application.name=stock", yaml(DISCOVERY, "exclude: mail"));
        CorrosionDiscovery discovery = plain.getBean(CorrosionDiscovery.class);
        await().untilAsserted(() -> assertThat(Stream.of("plain", "stock")
                        .flatMap(service -> discovery.instances(service).stream())
                        .map(instance -> ((CorrosionServiceInstance) instance).getStanding()))
                .containsExactly(Standing.KEPT, Standing.UP));
    }

    @Test
    void callsStayInTheirZoneWhileItHasAnInstance() throws Exception {
        String zones = yaml(BALANCING, "zone-preference");
        RestClient client = client(startCaller(zones));
        startStock("south", zones, "--corrosion.discovery.zone=south");
        var north = startStock("north", zones);
        awaitOnly(client, "north");

        north.getBean(Stock.class).failing = true;
        awaitOnly(client, "south");
        north.getBean(Stock.class).failing = false;
        awaitOnly(client, "north");

        north.close();
        assertThat(answers(client)).containsOnly("south");
        startStock("north again", zones);
        awaitOnly(client, "north again");
    }

    @Test
    void weightGivesMoreCalls() throws Exception {
        RestClient client = client(startCaller());
        startStock("small");
        startStock("large", yaml(BALANCING, "weight: 3"));
        await().untilAsserted(() ->
                assertThat(Collections.frequency(answers(client), "large")).isEqualTo(30));
    }

    @Test
    void callOfAHangingInstanceEnds() throws Exception {
        startStock("hanging");
        var orders = startCaller(yaml(BALANCING, "read-timeout") + "," + file(DISCOVERY, "factory: jdk"));
        assertThat(orders.getBean(ClientHttpRequestFactoryBuilder.class))
                .isInstanceOf(JdkClientHttpRequestFactoryBuilder.class);
        RestClient client = client(orders);
        awaitOnly(client, "hanging");

        long began = System.nanoTime();
        assertThatThrownBy(() -> client.get().uri("/never").retrieve().toBodilessEntity())
                .isInstanceOf(ResourceAccessException.class);
        assertThat((System.nanoTime() - began) / 1e9).isGreaterThan(4.9);
    }

    @Test
    void otherProgramsRegisterWithAToken() throws Exception {
        String token = "0123456789abcdef";
        var node = startStock(
                "node", "--corrosion.http.port=0", yaml(LANGUAGES, "tokens:"), "--REGISTRATION_TOKEN=" + token);
        // The web server of the application stands in for the database.
        String port = node.getEnvironment().getRequiredProperty("local.server.port");
        MarkdownPage page = page(LANGUAGES);
        List<MatchResult> requests = CURL.matcher(
                        page.text().replace("10.0.0.7", "127.0.0.1").replace("5432", port))
                .results()
                .toList();
        RestClient anonymous = RestClient.create(api(node));
        RestClient client =
                anonymous.mutate().defaultHeader("X-Consul-Token", token).build();
        DiscoveryClient discovery = node.getBean(DiscoveryClient.class);

        assertThatThrownBy(() -> put(anonymous, requests.get(0)))
                .isInstanceOf(HttpClientErrorException.Unauthorized.class);
        put(client, requests.get(0));
        await().until(() -> discovery.getInstances("db").size() == 1);

        JsonNode shown = JsonMapper.shared()
                .readTree(block(page, "[{\"Service\"")
                        .replace("10.0.0.7", "127.0.0.1")
                        .replace("5432", port));
        await().untilAsserted(() -> assertThat(Objects.requireNonNull(client.get()
                                .uri(requests.get(1).group(1))
                                .retrieve()
                                .body(JsonNode.class))
                        .at("/0/Service")
                        .properties())
                .containsAll(shown.at("/0/Service").properties()));

        put(client, requests.get(2));
        await().until(() -> discovery.getInstances("db").isEmpty());
    }

    @Test
    void commandsDrainAndGiveShares() throws Exception {
        String name = "--spring.application.name=orders";
        var first = start(
                Stock.class,
                name,
                "--corrosion.http.port=0",
                "--corrosion.discovery.instance-id=orders-1",
                "--corrosion.discovery.version=1");
        start(
                Stock.class,
                name,
                "--corrosion.node.name=web-3",
                "--corrosion.discovery.instance-id=orders-2",
                "--corrosion.discovery.version=2");
        awaitWeights(first, "orders-1=1", "orders-2=1");

        command(first, "drain orders --instance");
        awaitWeights(first, "orders-2=1");
        command(first, "resume orders --instance");
        awaitWeights(first, "orders-1=1", "orders-2=1");
        command(first, "weight orders");
        awaitWeights(first, "orders-1=19", "orders-2=1");
        command(first, "resume orders --version");
        awaitWeights(first, "orders-1=1", "orders-2=1");
        command(first, "drain --machine");
        awaitWeights(first, "orders-1=1");
    }

    @Test
    void drainTakesACanaryBackButLeavesItsJobs() throws Exception {
        var canary = startOrders("canary", 2);
        awaitWeights(canary, "canary=1");
        assertThatThrownBy(() -> command(canary, "faulty release")).isInstanceOf(AssertionError.class);
        var stable = startOrders("stable", 1);
        awaitWeights(canary, "stable=1", "canary=1");
        command(canary, "weight orders");
        awaitWeights(stable, "stable=19", "canary=1");

        command(canary, "faulty release");
        awaitWeights(stable, "stable=1");
        assertThat(canary.getBean(Corrosion.class)
                        .query(Statement.of("SELECT share FROM traffic_rules WHERE expires_at IS NULL")))
                .extracting(row -> row.getLong("share"))
                .containsExactly(0L);
        var late = startOrders("late", 2);
        await().until(() -> stable.getBean(Corrosion.class)
                        .query(Statement.of("SELECT 1 FROM service_instances WHERE version = '2' AND standing = 'OUT'"))
                        .size()
                == 2);

        SharedWork.addRows(stable, 40);
        await().until(() ->
                SharedWork.of(canary).rows.get() + SharedWork.of(late).rows.get() > 0);

        late.close();
        canary.close();
        command(stable, "resume orders --version");
        awaitWeights(stable, "stable=1");
    }

    private ConfigurableApplicationContext startOrders(String id, int version) throws IOException {
        return start(
                application(Stock.class).sources(SharedWork.class),
                "--spring.application.name=orders",
                "--corrosion.http.port=0",
                "--corrosion.discovery.instance-id=" + id,
                "--corrosion.discovery.version=" + version);
    }

    /** Runs the commands of the block with this text. */
    private static void command(ConfigurableApplicationContext node, String text) throws IOException {
        for (String line : block(page(TRAFFIC), text).lines().toList()) {
            Stream<String> words = WORD.matcher(line.replaceAll("#.*", ""))
                    .results()
                    .skip(1)
                    .map(word -> word.group().replace("\"", ""));
            assertThat(new CommandLine(new CorrosionCommand())
                            .execute(Stream.concat(words, Stream.of("--agent=" + api(node)))
                                    .toArray(String[]::new)))
                    .as(line)
                    .isZero();
        }
    }

    private static void awaitWeights(ConfigurableApplicationContext node, String... weights) {
        await().untilAsserted(
                        () -> assertThat(node.getBean(CorrosionDiscovery.class).instances("orders"))
                                .map(DiscoveryExamplesTests::idAndWeight)
                                .containsExactlyInAnyOrder(weights));
    }

    private static String idAndWeight(ServiceInstance instance) {
        return instance.getInstanceId() + "="
                + Objects.requireNonNull(instance.getMetadata()).get("weight");
    }

    private static void put(RestClient client, MatchResult curl) {
        client.put()
                .uri(curl.group(1))
                .body(Objects.requireNonNullElse(curl.group(2), ""))
                .retrieve()
                .toBodilessEntity();
    }

    private static String api(ConfigurableApplicationContext node) {
        return "http://127.0.0.1:" + node.getBean(HttpServerLifecycle.class).port();
    }

    private static RestClient client(ConfigurableApplicationContext caller) {
        return caller.getBean("clients", RestClient.Builder.class)
                .baseUrl("http://stock")
                .build();
    }

    /** Ignores the exceptions of calls that begin before the caller knows an instance. */
    private static void awaitOnly(RestClient client, String answer) {
        await().ignoreExceptions()
                .untilAsserted(() -> assertThat(answers(client)).containsOnly(answer));
    }

    private static List<String> answers(RestClient client) {
        List<String> answers = new ArrayList<>();
        for (int i = 0; i < 40; i++) {
            try {
                answers.add(String.valueOf(client.get().uri("/level").retrieve().body(String.class)));
            } catch (HttpServerErrorException e) {
                answers.add("failed");
            }
        }
        return answers;
    }

    static MarkdownPage page(String path) throws IOException {
        return MarkdownPage.parse(Path.of(path), Files.readAllLines(Project.ROOT.resolve(path)));
    }

    static String block(MarkdownPage page, String text) {
        return page.blocks().stream()
                .map(MarkdownPage.CodeBlock::text)
                .filter(block -> block.contains(text))
                .findFirst()
                .orElseThrow();
    }

    /** Returns the argument that loads the blocks with these texts. */
    private String yaml(String path, String... texts) throws IOException {
        List<String> files = new ArrayList<>();
        for (String text : texts) {
            files.add(file(path, text));
        }
        return "--spring.config.additional-location=" + String.join(",", files);
    }

    private String file(String path, String text) throws IOException {
        return Files.writeString(Files.createTempFile(directory, "block", ".yaml"), block(page(path), text))
                .toUri()
                .toString();
    }

    private ClassLoader compile(String path) throws IOException {
        Path classes = Files.createTempDirectory(directory, "classes");
        assertThat(JavaBlocks.errors(page(path), classes)).isEmpty();
        URLClassLoader loader = new URLClassLoader(
                new URL[] {classes.toUri().toURL()}, getClass().getClassLoader());
        opened.push(loader);
        return loader;
    }

    private static Object run(ClassLoader examples, String text, String method, Object argument) throws Exception {
        Object block = BeanUtils.instantiateClass(examples.loadClass(JavaBlocks.classWith(page(DISCOVERY), text)));
        return Objects.requireNonNull(ReflectionTestUtils.invokeMethod(block, method, argument));
    }

    /** Starts {@code orders} with the builder of the page. With WebFlux, Spring Boot would select no blocking client. */
    private ConfigurableApplicationContext startCaller(String... arguments) throws Exception {
        Class<?> clients = compile(BALANCING)
                .loadClass(JavaBlocks.classWith(page(BALANCING), RestClientBuilderConfigurer.class.getSimpleName()));
        return start(
                application(clients)
                        .sources(Stock.class)
                        .web(WebApplicationType.NONE)
                        .properties("spring.application.name=orders", "corrosion.discovery.register=false"),
                arguments);
    }

    private ConfigurableApplicationContext startStock(String answer, String... arguments) throws IOException {
        return start(
                application(Stock.class).properties("spring.application.name=stock", "answer=" + answer), arguments);
    }

    private ConfigurableApplicationContext start(Class<?> source, String... arguments) throws IOException {
        return start(application(source), arguments);
    }

    private ConfigurableApplicationContext start(SpringApplicationBuilder application, String... arguments) {
        ConfigurableApplicationContext context = application.run(arguments);
        opened.push(context);
        seeds.add("127.0.0.1:"
                + context.getBean(Corrosion.class).status().address().getPort());
        return context;
    }

    /** Leaves out the sample's settings, and what else of this class path a reader would not have. */
    private SpringApplicationBuilder application(Class<?> source) throws IOException {
        return new SpringApplicationBuilder(new DefaultResourceLoader(source.getClassLoader()), source)
                .web(WebApplicationType.REACTIVE)
                .properties(
                        "spring.config.name=none",
                        "spring.cloud.gateway.server.webflux.enabled=false",
                        "spring.autoconfigure.exclude=org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration",
                        "server.address=127.0.0.1",
                        "server.port=0",
                        "server.shutdown=immediate",
                        "corrosion.cluster.host=127.0.0.1",
                        "corrosion.cluster.port=0",
                        "corrosion.cluster.bootstrap=" + String.join(",", seeds),
                        "corrosion.security.secret=random-key:AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8=",
                        "corrosion.node.data-directory=" + Files.createTempDirectory(directory, "data"));
    }

    @EnableAutoConfiguration
    @RestController
    static class Stock {

        private final String answer;
        volatile boolean failing;

        Stock(Environment environment) {
            this.answer = environment.getProperty("answer", "42");
        }

        /** With the global event loops, the first application that stops would close the ports of all others. */
        @Bean
        static ReactorResourceFactory ownEventLoops() {
            ReactorResourceFactory resources = new ReactorResourceFactory();
            resources.setUseGlobalResources(false);
            return resources;
        }

        @GetMapping("/level")
        ResponseEntity<String> level() {
            return ResponseEntity.status(failing ? 500 : 200).body(answer);
        }

        @GetMapping("/never")
        Mono<String> never() {
            return Mono.never();
        }
    }

    @EnableAutoConfiguration
    static class WithMail {

        @Bean
        HealthIndicator mailHealthIndicator() {
            return () -> Health.down().build();
        }
    }
}
