package dev.corrosion.spring.autoconfigure.startup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.spring.autoconfigure.settings.CorrosionProperties;
import dev.corrosion.spring.autoconfigure.settings.PropertyNames;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** Tests the environment variables that Kubernetes defines in each container for the services of a namespace. */
@NullUnmarked // a null fails the test anyway
@ExtendWith(OutputCaptureExtension.class)
class ServiceLinksTests {

    @EnableConfigurationProperties(CorrosionProperties.class)
    static class Properties {}

    private static Map<String, Object> linksOf(String service, String protocol, int port) {
        String name = service.toUpperCase(Locale.ROOT).replace('-', '_');
        String address = protocol + "://10.0.0.1:" + port;
        String one = name + "_PORT_" + port + "_" + protocol.toUpperCase(Locale.ROOT);
        return new LinkedHashMap<>(Map.of(
                name + "_SERVICE_HOST",
                "10.0.0.1",
                name + "_SERVICE_PORT",
                "" + port,
                name + "_SERVICE_PORT_API",
                "" + port,
                name + "_PORT",
                address,
                one,
                address,
                one + "_PROTO",
                protocol,
                one + "_PORT",
                "" + port,
                one + "_ADDR",
                "10.0.0.1"));
    }

    private static ConfigurableApplicationContext start(Map<String, Object> variables) {
        ConfigurableEnvironment environment = new StandardEnvironment();
        environment
                .getPropertySources()
                .replace("systemEnvironment", new SystemEnvironmentPropertySource("systemEnvironment", variables));
        SpringApplication application = new SpringApplication(Properties.class);
        application.setWebApplicationType(WebApplicationType.NONE);
        application.setEnvironment(environment);
        return application.run();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "corrosion",
                "corrosion-http",
                "corrosion-cluster",
                "corrosion-node",
                "corrosion-discovery",
                "corrosion-discovery-management",
                "corrosion-config",
                "corrosion-store"
            })
    void ignoresServiceVariables(String service, CapturedOutput output) {
        Map<String, Object> variables = linksOf(service, "udp", 8787);
        variables.put("CORROSION_NODE_REGION", "fra");

        try (ConfigurableApplicationContext context = start(variables)) {
            CorrosionProperties properties = context.getBean(CorrosionProperties.class);
            ConfigurableEnvironment environment = context.getEnvironment();

            assertThat(properties.cluster().port()).isNull();
            assertThat(properties.node().region()).isEqualTo("fra");
            assertThat(environment.getProperty(service.replace('-', '.') + ".port"))
                    .isNull();
            variables.forEach(
                    (name, value) -> assertThat(environment.getProperty(name)).isEqualTo(value));
            PropertyNames.warnOfUnknown(environment);
            assertThat(output).doesNotContain("has no effect");
        }
    }

    @Test
    void usesConfiguredPort() {
        try (ConfigurableApplicationContext context = start(Map.of("CORROSION_CLUSTER_PORT", "8787"))) {
            assertThat(context.getBean(CorrosionProperties.class).cluster().port())
                    .isEqualTo(8787);
        }
    }
}
