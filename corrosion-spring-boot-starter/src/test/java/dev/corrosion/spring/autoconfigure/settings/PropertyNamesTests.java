package dev.corrosion.spring.autoconfigure.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

class PropertyNamesTests {

    private static List<String> unknown(Map<String, Object> file, Map<String, Object> variables) throws IOException {
        StandardEnvironment environment = new StandardEnvironment();
        environment
                .getPropertySources()
                .replace("systemEnvironment", new SystemEnvironmentPropertySource("systemEnvironment", variables));
        environment.getPropertySources().addLast(new MapPropertySource("application.yaml", file));
        ConfigurationPropertySources.attach(environment);
        return PropertyNames.unknown(environment, KnownProperties.read(PropertyNamesTests.class.getClassLoader()));
    }

    @Test
    void suggestsSimilarProperty() throws IOException {
        assertThat(unknown(Map.of("corrosion.cluster.bootstraps", "a"), Map.of()))
                .containsExactly(
                        "Property corrosion.cluster.bootstraps has no effect; did you mean corrosion.cluster.bootstrap? (in application.yaml)");
        assertThat(unknown(Map.of("corrosion.node.data-dir", "a"), Map.of()))
                .singleElement(STRING)
                .startsWith("Property corrosion.node.data-dir has no effect");
        assertThat(unknown(Map.of("corrosion.http.port", "1"), Map.of()))
                .singleElement(STRING)
                .contains("the module corrosion-http is not on the class path");
        assertThat(unknown(Map.of(), Map.of("CORROSION_CLUSTER_BOOTSTRAPS", "a")))
                .singleElement(STRING)
                .contains("did you mean corrosion.cluster.bootstrap?");
    }

    @Test
    void tokensServeThePostgresPortWithoutTheHttpModule(@TempDir Path module) throws IOException {
        Map<String, Object> token = Map.of("corrosion.http.tokens[0].name", "dashboard");
        assertThat(unknown(token, Map.of())).singleElement(STRING).contains("corrosion-http is not on the class path");

        Files.writeString(
                Files.createDirectory(module.resolve("META-INF")).resolve("spring-configuration-metadata.json"),
                "{\"properties\": [{\"name\": \"corrosion.postgres.port\"}]}");
        StandardEnvironment environment = new StandardEnvironment();
        environment.getPropertySources().addLast(new MapPropertySource("application.yaml", token));
        ConfigurationPropertySources.attach(environment);
        try (URLClassLoader loader = new URLClassLoader(
                new URL[] {module.toUri().toURL()}, getClass().getClassLoader())) {
            assertThat(PropertyNames.unknown(environment, KnownProperties.read(loader)))
                    .isEmpty();
        }
    }

    @Test
    void acceptsRelaxedNames() throws IOException {
        assertThat(unknown(
                        Map.of(
                                "corrosion.cluster.syncInterval", "5s",
                                "corrosion.cluster.bootstrap[0]", "a",
                                "corrosion.security.write-rules[0].tables", "a",
                                "corrosion.test.nodes", "3",
                                "corrosionish.other", "x"),
                        Map.of(
                                "CORROSION_CLUSTER_SYNCINTERVAL", "5s",
                                "CORROSION_CLUSTER_SYNC_INTERVAL", "5s",
                                "CORROSION_CLUSTER_BOOTSTRAP_0", "a",
                                "CORROSION_SERVICE_HOST", "10.0.0.1",
                                "CORROSION_PORT_8787_UDP_ADDR", "10.0.0.1",
                                "CORROSION_PORT", "udp://10.0.0.1:8787")))
                .isEmpty();
    }
}
