package dev.corrosion.http.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.Corrosion;
import dev.corrosion.client.CorrosionClient;
import dev.corrosion.http.server.TestServer;
import dev.corrosion.spring.CorrosionTemplate;
import dev.corrosion.spring.autoconfigure.CorrosionAgentClientAutoConfiguration;
import dev.corrosion.spring.autoconfigure.CorrosionAutoConfiguration;
import dev.corrosion.spring.autoconfigure.CorrosionDataSourceAutoConfiguration;
import dev.corrosion.spring.autoconfigure.CorrosionHealthAutoConfiguration;
import dev.corrosion.spring.autoconfigure.CorrosionListenerAutoConfiguration;
import dev.corrosion.spring.autoconfigure.CorrosionMetricsAutoConfiguration;
import java.nio.file.Path;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** Tests the beans of an application that uses an agent. */
@NullUnmarked
class ApplicationWithAgentTests {

    @TempDir
    Path directory;

    private TestServer agent;
    private ApplicationContextRunner application;

    @BeforeEach
    void start() {
        agent = TestServer.start(directory);
        application = new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        CorrosionAgentClientAutoConfiguration.class,
                        CorrosionAutoConfiguration.class,
                        CorrosionDataSourceAutoConfiguration.class,
                        CorrosionHealthAutoConfiguration.class,
                        CorrosionListenerAutoConfiguration.class,
                        CorrosionMetricsAutoConfiguration.class,
                        CorrosionHttpAutoConfiguration.class))
                .withPropertyValues(
                        "corrosion.agent=127.0.0.1:" + agent.server.address().getPort());
    }

    @AfterEach
    void stop() {
        agent.close();
    }

    @Test
    void needsNoNativeLibraries() {
        application
                .withClassLoader(new FilteredClassLoader("org.sqlite", "io.netty"))
                .run(context -> {
                    assertThat(context).hasSingleBean(Corrosion.class).hasSingleBean(CorrosionClient.class);
                    assertThat(context.getBean(CorrosionTemplate.class)
                                    .query(Integer.class, "SELECT 1")
                                    .blockFirst())
                            .isEqualTo(1);
                    assertThat(context.getBean(HealthIndicator.class).health().getStatus())
                            .isEqualTo(Status.UP);
                });
    }

    @Test
    void saysAtTheStartWhatNeedsANode() {
        application.withPropertyValues("corrosion.datasource.mode=primary").run(context -> assertThat(context)
                .getFailure()
                .rootCause()
                .hasMessageContaining("a client of an agent has no DataSource"));
    }

    @Test
    void rejectsInvalidAddress() {
        application
                .withPropertyValues("corrosion.agent=http://localhost:8788/v1")
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .hasMessageContaining("is not the address of an agent"));
    }
}
