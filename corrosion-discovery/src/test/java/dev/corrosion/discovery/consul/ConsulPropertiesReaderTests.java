package dev.corrosion.discovery.consul;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.mock.env.MockEnvironment;

class ConsulPropertiesReaderTests {

    private static final String CONSUL = "spring.cloud.consul.discovery.";
    private static final String CORROSION = "corrosion.discovery.";

    private final MockEnvironment environment = new MockEnvironment();

    @Test
    void usesConsulPropertiesAsDefaultsIfEnabled() {
        environment
                .withProperty(CORROSION + "consul.properties", "true")
                .withProperty(CONSUL + "preferIpAddress", "true")
                .withProperty(CONSUL + "tags", "blue,green")
                .withProperty(CONSUL + "metadata.team", "shop")
                .withProperty(CONSUL + "instance-zone", "z1")
                .withProperty(CONSUL + "query-passing", "true")
                .withProperty(CONSUL + "server-list-query-tags.stock", "v2")
                .withProperty(CONSUL + "health-check-critical-timeout", "3m")
                .withProperty(CONSUL + "health-check-path", "/alive")
                .withProperty(CONSUL + "service-name", "from-consul")
                .withProperty(CORROSION + "service-name", "from-corrosion");
        postProcess();
        assertThat(corrosion("prefer-ip-address")).isEqualTo("true");
        assertThat(corrosion("tags")).isEqualTo("blue,green");
        assertThat(corrosion("metadata[team]")).isEqualTo("shop");
        assertThat(corrosion("zone")).isEqualTo("z1");
        assertThat(corrosion("include-unhealthy")).isEqualTo("false");
        assertThat(corrosion("query-tags[stock]")).isEqualTo("v2");
        assertThat(corrosion("reap-after")).isEqualTo("3m");
        assertThat(corrosion("service-name")).isEqualTo("from-corrosion");
        assertThat(corrosion("port")).isNull();
    }

    /** Binds the values like the registration properties. */
    @ParameterizedTest
    @CsvSource({"90s, 90", "1m30s, 90", "1.5m, 90", "1h0m5s, 3605", "2m500ms, 120.5", "PT2S, 2"})
    void convertsGoDurations(String consul, double seconds) {
        environment
                .withProperty(CORROSION + "consul.properties", "true")
                .withProperty(CONSUL + "health-check-interval", consul)
                .withProperty(CONSUL + "health-check-timeout", consul)
                .withProperty(CONSUL + "health-check-critical-timeout", consul);
        postProcess();
        for (String name : List.of("health.interval", "health.timeout", "reap-after")) {
            assertThat(Binder.get(environment)
                            .bind(CORROSION + name, Duration.class)
                            .get())
                    .isEqualTo(Duration.ofMillis(Math.round(seconds * 1000)));
        }
    }

    @Test
    void keepsCommasInTagsAndSignsInKeys() {
        environment
                .withProperty(CORROSION + "consul.properties", "true")
                .withProperty(CONSUL + "tags[0]", "blue")
                .withProperty(CONSUL + "tags[1]", "middlewares=compress,login")
                .withProperty(CONSUL + "metadata[team/name]", "shop");

        postProcess();

        Binder binder = Binder.get(environment);
        assertThat(binder.bind(CORROSION + "tags", String[].class).get())
                .containsExactly("blue", "middlewares=compress,login");
        assertThat(binder.bind(CORROSION + "metadata", Bindable.mapOf(String.class, String.class))
                        .get())
                .containsOnlyKeys("team/name");
    }

    @Test
    void ignoresConsulPropertiesByDefault() {
        environment.withProperty(CONSUL + "port", "1");
        postProcess();
        assertThat(corrosion("port")).isNull();
    }

    private void postProcess() {
        new ConsulPropertiesReader(destination -> LogFactory.getLog("test"))
                .postProcessEnvironment(environment, new SpringApplication());
    }

    private @Nullable String corrosion(String name) {
        return environment.getProperty(CORROSION + name);
    }
}
