package dev.corrosion;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;

/** Has all modules on the class path. */
class DisabledTests {

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class App {}

    @Test
    void onePropertySwitchesOffEveryModule(@TempDir Path directory) {
        try (ConfigurableApplicationContext context = new SpringApplicationBuilder(App.class)
                .properties(
                        "corrosion.enabled=false",
                        "spring.config.name=none",
                        "spring.config.import=corrosion:",
                        "server.port=0",
                        "server.address=127.0.0.1",
                        "corrosion.node.data-directory=" + directory,
                        "corrosion.backup.directory=" + directory,
                        "corrosion.security.secret=${NOT_SET}",
                        "corrosion.datasource.mode=secondary",
                        "corrosion.http.port=0",
                        "corrosion.http.base-path=/sql",
                        "corrosion.postgres.port=0",
                        "corrosion.dns.port=0",
                        "corrosion.console.enabled=true",
                        "corrosion.discovery.loadbalancer.direct=true",
                        "spring.autoconfigure.exclude=org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration")
                .run()) {
            assertThat(context.getBeanDefinitionNames())
                    .filteredOn(name -> name.contains("dev.corrosion"))
                    .isEmpty();
        }
        assertThat(directory).isEmptyDirectory();
    }
}
