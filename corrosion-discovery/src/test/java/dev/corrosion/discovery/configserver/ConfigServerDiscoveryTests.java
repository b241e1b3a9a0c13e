package dev.corrosion.discovery.configserver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.BasicAuthenticator;
import com.sun.net.httpserver.HttpContext;
import com.sun.net.httpserver.HttpServer;
import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Statement;
import dev.corrosion.discovery.CorrosionDiscovery;
import dev.corrosion.discovery.FewerAutoConfigurations;
import dev.corrosion.discovery.ServiceRows;
import dev.corrosion.discovery.catalog.CatalogTables;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.bootstrap.BootstrapRegistry.InstanceSupplier;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.logging.DeferredLog;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.config.client.ConfigServerInstanceProvider;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.SimpleCommandLinePropertySource;
import org.springframework.test.util.ReflectionTestUtils;

/** Applications that find their Config Server through the catalogue of a peer. */
@Tag("long")
@NullUnmarked
@ExtendWith(OutputCaptureExtension.class)
class ConfigServerDiscoveryTests {

    private static final String RESPONSE = """
        {"name": "shop", "profiles": ["default"], "label": null, "version": "1", "state": null,
         "propertySources": [{"name": "file", "source": {"greeting": "from the server"}}]}\
        """;

    private final List<String> arguments = new ArrayList<>();
    private HttpServer server;
    private Corrosion peer;

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class App {}

    @BeforeEach
    void startPeer(@TempDir Path directory) throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.start();
        peer = Corrosion.open(CorrosionOptions.builder()
                .database(directory.resolve("peer.db"))
                .schema(CatalogTables.SCHEMA.sql())
                .host("127.0.0.1")
                .port(0)
                .build());
        arguments.addAll(List.of(
                "--spring.application.name=shop",
                "--spring.config.import=configserver:",
                "--spring.cloud.config.discovery.enabled=true",
                "--spring.cloud.config.discovery.service-id=CONFIGS",
                "--corrosion.node.data-directory=" + directory.resolve("shop"),
                "--corrosion.cluster.host=127.0.0.1",
                "--corrosion.cluster.port=0",
                "--corrosion.cluster.bootstrap=127.0.0.1:"
                        + peer.status().address().getPort()));
    }

    @AfterEach
    void stop() {
        peer.close();
        server.stop(0);
    }

    private HttpContext respond(String path) {
        return server.createContext(path, exchange -> {
            byte[] body = RESPONSE.getBytes(StandardCharsets.UTF_8);
            exchange.getResponseHeaders().add("content-type", "application/json");
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
    }

    private void register(String id, int port) {
        peer.write(ServiceRows.instance(peer, "configs", id, port), ServiceRows.set(id, "host = '127.0.0.1'"));
    }

    private ConfigurableApplicationContext run() {
        return application().run(arguments.toArray(String[]::new));
    }

    private static SpringApplicationBuilder application() {
        return new SpringApplicationBuilder(App.class)
                .web(WebApplicationType.NONE)
                .properties(FewerAutoConfigurations.ALL);
    }

    private String runAndGetGreeting() {
        try (ConfigurableApplicationContext context = run()) {
            return context.getEnvironment().getProperty("greeting", "none");
        }
    }

    @Test
    void firstStartUsesPeerAndNextStartUsesLocalDatabase() {
        respond("/");
        register("c1", server.getAddress().getPort());
        assertThat(runAndGetGreeting()).isEqualTo("from the server");
        peer.close();
        assertThat(runAndGetGreeting()).isEqualTo("from the server");
    }

    @Test
    void dryRunDoesNotJoinToFindTheServer(CapturedOutput output) {
        respond("/");
        register("c1", server.getAddress().getPort());
        arguments.add("--corrosion.schema.dry-run=true");
        assertThatThrownBy(this::runAndGetGreeting).hasMessageContaining("Could not locate PropertySource");
        assertThat(output).contains("import the server by its URL");
        assertThat(peer.status().members()).isEmpty();
    }

    @Test
    void leavesOutAServerWhosePortHasRefusedInTheLastRun() throws Exception {
        respond("/");
        register("c1", server.getAddress().getPort());
        Path database;
        try (ConfigurableApplicationContext context = run()) {
            database = context.getBean(Corrosion.class).status().database();
        }
        Files.writeString(
                Path.of(database + "-refused"),
                "127.0.0.1 " + server.getAddress().getPort() + " " + peer.actorId() + "\n");
        EarlyCatalog catalog = new EarlyCatalog(
                new Binder(ConfigurationPropertySources.from(
                        new SimpleCommandLinePropertySource(arguments.toArray(String[]::new)))),
                new DeferredLog());
        assertThat(catalog.find("configs")).as("its node is back").hasSize(1);

        try (Connection file = DriverManager.getConnection("jdbc:sqlite:" + database);
                PreparedStatement crash =
                        file.prepareStatement("UPDATE __corrosion_member SET state = 'SUSPECT' WHERE id = ?")) {
            crash.setString(1, peer.actorId().toString());
            assertThat(crash.executeUpdate()).isOne();
        }

        assertThat(catalog.find("configs")).isEmpty();
    }

    @Test
    void usesPathAndCredentialsFromMetadata() {
        respond("/config/shop").setAuthenticator(new BasicAuthenticator("configs") {
            @Override
            public boolean checkCredentials(String user, String password) {
                return "reader".equals(user) && "p\"s\\s".equals(password);
            }
        });
        register("c1", server.getAddress().getPort());
        peer.write(Statement.of(
                "UPDATE services SET metadata = ?",
                "{\"configPath\":\"/config\",\"user\":\"reader\",\"password\":\"p\\\"s\\\\s\"}"));
        assertThat(runAndGetGreeting()).isEqualTo("from the server");
    }

    @Test
    void usesContextPathByDefault() {
        respond("/context/shop");
        register("c1", server.getAddress().getPort());
        peer.write(ServiceRows.set("c1", "metadata = '{\"contextPath\":\"/context\"}'"));
        assertThat(runAndGetGreeting()).isEqualTo("from the server");
    }

    /** Simulates the starter of another registry, such as Consul or Eureka, which may come later on the classpath. */
    private static SpringApplicationBuilder withOtherRegistry(ConfigServerInstanceProvider.Function function) {
        return application()
                .addBootstrapRegistryInitializer(registry -> registry.registerIfAbsent(
                        ConfigServerInstanceProvider.Function.class, InstanceSupplier.from(() -> function)));
    }

    @Test
    void findsServerUnknownToOtherRegistry() {
        respond("/");
        register("c1", server.getAddress().getPort());
        try (ConfigurableApplicationContext context =
                withOtherRegistry(id -> List.of()).run(arguments.toArray(String[]::new))) {
            assertThat(context.getEnvironment().getProperty("greeting")).isEqualTo("from the server");
        }
    }

    @Test
    void findsServerKnownOnlyToOtherRegistry() {
        respond("/");
        ServiceInstance known = new DefaultServiceInstance(
                "c1", "CONFIGS", "127.0.0.1", server.getAddress().getPort(), false, Map.of());
        try (ConfigurableApplicationContext context =
                withOtherRegistry(id -> List.of(known)).run(arguments.toArray(String[]::new))) {
            assertThat(context.getEnvironment().getProperty("greeting")).isEqualTo("from the server");
        }
    }

    @Test
    void followsServersWhileApplicationRuns(CapturedOutput output) {
        respond("/");
        register("c1", server.getAddress().getPort());
        arguments.add("--spring.cloud.config.fail-fast=true");
        try (ConfigurableApplicationContext context = run()) {
            CorrosionDiscovery discovery = context.getBean(CorrosionDiscovery.class);
            Object monitor =
                    context.getBean("configServerInstanceMonitor"); // provides the address for the next refresh
            await().until(() -> discovery.instances("configs").size() == 1);

            peer.write(Statement.of("DELETE FROM services WHERE instance_id = 'c1'"));
            await().until(() -> discovery.instances("configs").isEmpty());
            register("c2", 4711);
            await().untilAsserted(() -> assertThat(addresses(monitor))
                    .extracting(address -> URI.create(address).getPort())
                    .containsExactly(4711));
            assertThat(output.getAll())
                    .doesNotContain("open in another node")
                    .doesNotContain("Listener failed to handle");
        }
    }

    private static String[] addresses(Object monitor) {
        return Objects.requireNonNull(ReflectionTestUtils.invokeMethod(monitor, "getUri"));
    }
}
