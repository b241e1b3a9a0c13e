package dev.corrosion.config;

import static org.assertj.core.api.Assertions.as;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Statement;
import dev.corrosion.http.HttpApi;
import dev.corrosion.http.HttpApiOptions;
import dev.corrosion.http.server.HttpServer;
import dev.corrosion.http.server.HttpServerOptions;
import dev.corrosion.internal.BuiltInSchemas;
import dev.corrosion.sql.ModuleQuery;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;

/** Tests complete applications that import their configuration from real nodes. */
class ConfigTests {

    private final Path directory;
    private final List<AutoCloseable> open = new ArrayList<>();
    private int port;

    ConfigTests(@TempDir Path directory) {
        this.directory = directory;
    }

    @AfterEach
    void close() throws Exception {
        for (int i = open.size() - 1; i >= 0; i--) {
            open.get(i).close();
        }
    }

    @Test
    void followsTheTableRowByRow() {
        peer();
        Corrosion node = run("a").getBean(Corrosion.class);
        await().until(() -> !node.status().subscriptions().isEmpty());
        String sql = node.status().subscriptions().get(0).sql();

        assertThat(ModuleQuery.is(sql)).isTrue();
        assertThat(node.explain(Statement.of(sql, "")).tier()).isEqualTo(1);
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void warnsIfSpringCloudsRefreshIsOff(CapturedOutput output) {
        peer();
        run("a", "--spring.cloud.refresh.enabled=false");

        assertThat(output).containsOnlyOnce("take effect only at the next start");
    }

    @Test
    void firstStartWaitsForConfigurationOfPeer() {
        Corrosion peer = peer();
        put(peer, "orders", "", "greeting", "hello");
        ConfigurableApplicationContext app = run("a");
        assertThat(app.getEnvironment().getProperty("greeting")).isEqualTo("hello");
        assertThat(app.getBean(Greeting.class).text()).isEqualTo("hello");
    }

    @Test
    void specificRowsOverrideGeneralOnesAndValuesOverrideDocuments() {
        Corrosion peer = peer();
        put(peer, "application", "", "a", "shared");
        put(peer, "application", "", "b", "shared");
        put(peer, "application", "", "c", "shared");
        put(peer, "application", "", "d", "shared");
        put(peer, "application", "prod", "b", "shared in prod");
        put(peer, "orders", "", "c", "of orders");
        put(peer, "orders", "", "d", "of orders");
        put(peer, "orders", "prod", "d", "of orders in prod");
        put(peer, "orders", "eu", "e", "in eu");
        put(peer, "orders", "prod", "e", "in prod");
        put(peer, "orders", "test", "a", "of another profile");
        put(peer, "stock", "", "a", "of another application");
        document(peer, "base.yml", "yaml", "f:\n  g: yaml\nc: of a document\n");
        document(peer, "more.properties", "properties", "f.h=properties\nf.g=later document\n");
        document(peer, "most.json", "json", "{\"f\": {\"i\": [1, 2]}}");
        ConfigurableApplicationContext app = run("a", "--spring.profiles.active=prod,eu");
        assertThat(properties(app, "a", "b", "c", "d", "e", "f.g", "f.h", "f.i[1]"))
                .containsExactly(
                        "shared",
                        "shared in prod",
                        "of orders",
                        "of orders in prod",
                        "in eu",
                        "later document",
                        "properties",
                        "2");
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void conditionsApplyToTheirDocumentOnly(CapturedOutput output) {
        Corrosion peer = peer();
        put(peer, "orders", "", "spring.config.activate.on-profile", "dev");
        put(peer, "orders", "", "spring.profiles.include", "dev");
        put(peer, "orders", "", "greeting", "hello");
        document(peer, "a.properties", "properties", "a=all\n#---\nspring.config.activate.on-profile=dev\na=dev");
        document(peer, "b.yml", "yaml", """
                spring.config.activate: {on-profile: 'prod & !dev', on-cloud-platform: heroku}
                b: heroku
                ---
                spring.config.activate.on-cloud-platform: kubernetes
                b: kubernetes
                """);
        ConfigurableApplicationContext app =
                run("a", "--spring.profiles.active=prod", "--spring.main.cloud-platform=heroku");
        assertThat(properties(app, "greeting", "a", "b")).containsExactly("hello", "all", "heroku");
        assertThat(output.getAll())
                .contains(
                        "Ignoring the row spring.config.activate.on-profile of corrosion:default/orders",
                        "spring.profiles.include of corrosion:default/orders has no effect");
        put(peer, "orders", "", "greeting", "good day");
        await().untilAsserted(() ->
                assertThat(properties(app, "greeting", "a", "b")).containsExactly("good day", "all", "heroku"));
        document(peer, "c.yml", "yaml", "spring.profiles: dev\na: dev");
        await().until(() -> output.getAll().contains("has replaced spring.profiles"));
        assertThat(properties(app, "a")).containsExactly("all");
    }

    @Test
    void listIsReplacedAsAWholeUnlessOnlyLaterElementsAreSet() {
        Corrosion peer = peer();
        document(peer, "a.yml", "yaml", "admins: [ann, bob]\nhosts: [a, b]\nmax-size: 1");
        put(peer, "orders", "prod", "admins[0]", "cy");
        put(peer, "orders", "prod", "hosts[1]", "c");
        put(peer, "orders", "prod", "maxSize", "2");
        ConfigurableApplicationContext app = run("a", "--spring.profiles.active=prod");
        Function<String, String[]> list = name ->
                Binder.get(app.getEnvironment()).bind(name, String[].class).orElseGet(() -> new String[0]);
        assertThat(list.apply("admins")).containsExactly("cy");
        assertThat(list.apply("hosts")).containsExactly("a", "c");
        assertThat(properties(app, "max-size")).containsExactly("2");
        peer.write(Statement.of("DELETE FROM config"));
        await().untilAsserted(() -> assertThat(list.apply("admins")).isEmpty());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void changesAreAppliedToPropertiesAndRefreshScopedBeans(boolean bootstrap) {
        Corrosion peer = peer();
        put(peer, "orders", "", "greeting", "hello");
        ConfigurableApplicationContext app = run("a", "--spring.cloud.bootstrap.enabled=" + bootstrap);
        Greeting greeting = app.getBean(Greeting.class);
        Settings settings = app.getBean(Settings.class);
        assertThat(greeting.text()).isEqualTo("hello");
        put(peer, "orders", "", "greeting", "good day");
        put(peer, "orders", "", "settings.limit", "7");
        await().untilAsserted(() -> assertThat(greeting.text()).isEqualTo("good day"));
        await().untilAsserted(() -> assertThat(settings.getLimit()).isEqualTo(7));
        peer.write(Statement.of("DELETE FROM config WHERE key = 'greeting'"));
        await().untilAsserted(() -> assertThat(greeting.text()).isEqualTo("nothing"));
    }

    @Test
    void applicationWithAgentReadsItsConfigurationThere() {
        Corrosion node = peer();
        put(node, "orders", "", "greeting", "hello");
        HttpApi api = new HttpApi(node, HttpApiOptions.DEFAULT);
        open.add(api);
        HttpServer server = HttpServer.start(api, HttpServerOptions.of("127.0.0.1", 0));
        open.add(server);

        ConfigurableApplicationContext app = run(
                "a", "--corrosion.agent=http://127.0.0.1:" + server.address().getPort());

        assertThat(app.getEnvironment().getProperty("greeting")).isEqualTo("hello");
        put(node, "orders", "", "greeting", "good day");
        await().untilAsserted(
                        () -> assertThat(app.getBean(Greeting.class).text()).isEqualTo("good day"));
        assertThat(directory.resolve("a")).doesNotExist();
    }

    /** Refreshing copies some property sources of the application only, not those of tests for example. */
    @Test
    void refreshAppliesRowsOfTheNodeWhereverItsDirectoryIsConfigured() {
        StandardEnvironment environment = new StandardEnvironment();
        environment
                .getPropertySources()
                .addFirst(new MapPropertySource(
                        "of a test",
                        Map.of(
                                "corrosion.node.data-directory",
                                directory.resolve("a").toString())));
        ConfigurableApplicationContext app = new SpringApplicationBuilder(App.class)
                .web(WebApplicationType.NONE)
                .environment(environment)
                .run(
                        "--spring.application.name=orders",
                        "--spring.config.import=optional:corrosion:",
                        "--corrosion.cluster.port=0");
        open.add(app);
        put(app.getBean(Corrosion.class), "orders", "", "greeting", "hello");
        await().untilAsserted(
                        () -> assertThat(app.getBean(Greeting.class).text()).isEqualTo("hello"));
    }

    @Test
    void deletedRowsRemoveTheirProperties() {
        Corrosion peer = peer();
        put(peer, "application", "", "greeting", "hello to all");
        put(peer, "orders", "prod", "greeting", "hello");
        document(peer, "more.yml", "yaml", "settings.limit: 7");
        ConfigurableApplicationContext app = run("a", "--spring.profiles.active=prod");
        assertThat(properties(app, "greeting", "settings.limit")).containsExactly("hello", "7");
        peer.write(Statement.of("DELETE FROM config WHERE application = 'orders'"));
        await().untilAsserted(() ->
                assertThat(properties(app, "greeting", "settings.limit")).containsExactly("hello to all", "null"));
        peer.write(Statement.of("DELETE FROM config"));
        await().untilAsserted(
                        () -> assertThat(app.getBean(Greeting.class).text()).isEqualTo("nothing"));
        put(peer, "orders", "", "greeting", "hello again");
        await().untilAsserted(
                        () -> assertThat(app.getBean(Greeting.class).text()).isEqualTo("hello again"));
    }

    @Test
    void documentsSupportUnicodeInEachFormat() {
        Corrosion peer = peer();
        document(
                peer,
                "a.properties",
                "properties",
                "\uFEFFcity=Z\u00fcrich \u5317\u4eac\nfolder=C:\\\\\u00e9t\u00e9\\\u00fc\n");
        document(peer, "b.yml", "yaml", "\uFEFFtown: Z\u00fcrich \ud83d\ude00");
        ConfigurableApplicationContext app = run("a");
        assertThat(properties(app, "city", "folder", "town"))
                .containsExactly("Z\u00fcrich \u5317\u4eac", "C:\\\u00e9t\u00e9\u00fc", "Z\u00fcrich \ud83d\ude00");
    }

    /** The properties are records, for which Spring Cloud would log a warning on each refresh. */
    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void refreshExcludesPropertiesOfCorrosion(CapturedOutput output) {
        Corrosion peer = peer();
        ConfigurableApplicationContext app = run("a", "--spring.cloud.refresh.never-refreshable=com.example.Mine");
        put(peer, "orders", "", "greeting", "hello");
        await().untilAsserted(
                        () -> assertThat(app.getBean(Greeting.class).text()).isEqualTo("hello"));
        assertThat(output.getAll()).doesNotContain("Cannot create default instance");
        assertThat(app.getEnvironment().getProperty("spring.cloud.refresh.never-refreshable"))
                .startsWith("com.example.Mine,")
                .contains(CorrosionConfigProperties.class.getName());
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void malformedDocumentDoesNotChangeTheEnvironment(CapturedOutput output) {
        Corrosion peer = peer();
        put(peer, "orders", "", "greeting", "hello");
        ConfigurableApplicationContext app = run("a");
        document(peer, "bad.yml", "yaml", "a: [unclosed");
        await().until(() -> output.getOut().contains("orders/bad.yml in table config as yaml"));
        put(peer, "orders", "", "greeting", "not yet taken");
        assertThat(app.getBean(Greeting.class).text()).isEqualTo("hello");
        document(peer, "bad.yml", "yaml", "a: closed");
        await().untilAsserted(
                        () -> assertThat(app.getBean(Greeting.class).text()).isEqualTo("not yet taken"));
        assertThat(app.getEnvironment().getProperty("a")).isEqualTo("closed");
    }

    @Test
    void restartWithoutPeersReadsTheLocalCopy() {
        Corrosion peer = peer();
        put(peer, "orders", "", "greeting", "hello");
        run("a").close();
        peer.close();
        ConfigurableApplicationContext app = run("a");
        assertThat(app.getEnvironment().getProperty("greeting")).isEqualTo("hello");
    }

    @Test
    void withoutPeerAndLocalCopyOnlyAnOptionalImportSucceeds() {
        peer().close();
        String soon = "--corrosion.config.first-sync-timeout=200ms";
        assertThatThrownBy(() -> run("a", soon))
                .isInstanceOfSatisfying(
                        NoFirstCopyException.class, e -> assertThat(new ConfigFailureAnalyzer().analyze(e))
                                .extracting(FailureAnalysis::getAction, as(STRING))
                                .contains("optional:corrosion:"))
                .hasMessageContaining("No configuration received from a peer within 200 ms");
        // The failed start has created the database with an empty table, which is not a copy.
        assertThatThrownBy(() -> run("a", soon)).isInstanceOf(NoFirstCopyException.class);
        ConfigurableApplicationContext app = run("b", soon, "--spring.config.import=optional:corrosion:");
        assertThat(app.getEnvironment().getProperty("greeting")).isNull();
    }

    @Test
    void nodeThatHasStoppedWaitingSuppliesNoConfiguration() {
        peer().close();
        Corrosion empty = Corrosion.open(CorrosionOptions.builder()
                .database(directory.resolve("empty.db"))
                .schema(BuiltInSchemas.DISCOVERY, "CREATE TABLE t (id TEXT NOT NULL PRIMARY KEY);")
                .bootstrap(List.of("127.0.0.1:" + port))
                .waitForSync(Duration.ofMillis(1))
                .port(0)
                .build());
        open.add(empty);
        await().until(() -> empty.unavailable().isEmpty());
        port = empty.status().address().getPort();

        assertThatThrownBy(() -> run("a", "--corrosion.config.first-sync-timeout=1s"))
                .isInstanceOf(NoFirstCopyException.class);
    }

    @Test
    void importUsesSeedNodesAndNameFromTheFileOfAProfile() throws IOException {
        put(peer(), "orders", "", "greeting", "hello");
        Files.writeString(directory.resolve("application.properties"), "spring.config.import=corrosion:");
        Files.write(
                directory.resolve("application-prod.properties"),
                List.of("spring.application.name=orders", "corrosion.cluster.bootstrap=127.0.0.1:" + port));
        ConfigurableApplicationContext app = new SpringApplicationBuilder(App.class)
                .web(WebApplicationType.NONE)
                .profiles("prod")
                .run(
                        "--spring.config.location=" + directory.toUri(),
                        "--corrosion.config.refresh=false",
                        "--corrosion.cluster.port=0",
                        "--corrosion.node.data-directory=" + directory.resolve("a"));
        open.add(app);
        assertThat(app.getEnvironment().getProperty("greeting")).isEqualTo("hello");
    }

    @Test
    void importsOnlyRowsOfItsNamespace() {
        Corrosion peer = peer();
        put(peer, "orders", "", "greeting", "hello");
        peer.write(Statement.of("INSERT INTO config (namespace, application, key, value)"
                + " VALUES ('blue', 'orders', 'greeting', 'hello from blue')"));
        ConfigurableApplicationContext app = run("a", "--spring.config.import=corrosion:blue");
        assertThat(app.getEnvironment().getProperty("greeting")).isEqualTo("hello from blue");
    }

    private static List<String> properties(ConfigurableApplicationContext app, String... names) {
        return Arrays.stream(names)
                .map(name -> String.valueOf(app.getEnvironment().getProperty(name)))
                .toList();
    }

    private Corrosion peer() {
        Corrosion peer = Corrosion.open(CorrosionOptions.builder()
                .database(directory.resolve("peer.db"))
                .schema(ConfigTable.SCHEMA.sql())
                .host("127.0.0.1")
                .port(0)
                .build());
        open.add(peer);
        port = peer.status().address().getPort();
        return peer;
    }

    private ConfigurableApplicationContext run(String name, String... arguments) {
        List<String> all = new ArrayList<>(List.of(
                "--spring.application.name=orders",
                "--spring.config.import=corrosion:",
                "--corrosion.node.data-directory=" + directory.resolve(name),
                "--corrosion.cluster.host=127.0.0.1",
                "--corrosion.cluster.port=0",
                "--corrosion.cluster.bootstrap=127.0.0.1:" + port));
        all.addAll(List.of(arguments));
        SpringApplication application = new SpringApplicationBuilder(App.class)
                .web(WebApplicationType.NONE)
                .build();
        ConfigurableApplicationContext context = application.run(all.toArray(String[]::new));
        open.add(context);
        return context;
    }

    private static void put(Corrosion node, String application, String profile, String key, String value) {
        Fleet.write(
                node,
                Statement.of(
                        "INSERT INTO config (application, profile, key, value) VALUES (?, ?, ?, ?)"
                                + " ON CONFLICT DO UPDATE SET value = excluded.value",
                        application,
                        profile,
                        key,
                        value));
    }

    private static void document(Corrosion node, String key, String format, String text) {
        Fleet.write(
                node,
                Statement.of(
                        "INSERT INTO config (application, key, value, format) VALUES ('orders', ?, ?, ?)"
                                + " ON CONFLICT DO UPDATE SET value = excluded.value",
                        key,
                        text,
                        format));
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @EnableConfigurationProperties(Settings.class)
    static class App {

        @Bean
        @RefreshScope
        Greeting greeting(@Value("${greeting:nothing}") String text) {
            return new Greeting(text);
        }
    }

    static class Greeting {

        private final String text;

        Greeting(String text) {
            this.text = text;
        }

        String text() {
            return text;
        }
    }

    @ConfigurationProperties("settings")
    static class Settings {

        private int limit;

        public int getLimit() {
            return limit;
        }

        public void setLimit(int limit) {
            this.limit = limit;
        }
    }
}
