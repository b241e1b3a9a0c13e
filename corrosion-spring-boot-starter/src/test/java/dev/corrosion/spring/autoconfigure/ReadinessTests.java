package dev.corrosion.spring.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Statement;
import dev.corrosion.spring.CorrosionSchema;
import dev.corrosion.spring.autoconfigure.lifecycle.NotReadyException;
import dev.corrosion.spring.autoconfigure.startup.CorrosionFailureAnalyzer;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.event.ApplicationStartedEvent;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Tests {@code corrosion.readiness.wait-for}. */
@Tag("medium")
@NullUnmarked
@ExtendWith(OutputCaptureExtension.class)
class ReadinessTests {

    private static final String SCHEMA = "CREATE TABLE t (id INTEGER NOT NULL PRIMARY KEY);";

    @TempDir
    Path directory;

    private Corrosion other;

    @BeforeEach
    void startPeer() {
        other = Corrosion.open(CorrosionOptions.builder()
                .database(directory.resolve("other.db"))
                .schema(SCHEMA)
                .clusterId("one")
                .port(0)
                .build());
        for (int i = 0; i < 50; i++) {
            other.write(Statement.of("INSERT INTO t VALUES (?)", i));
        }
    }

    @AfterEach
    void close() {
        other.close();
    }

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration(CorrosionAutoConfiguration.class)
    static class Application {

        @Bean
        CorrosionSchema schema() {
            return new CorrosionSchema("t", SCHEMA);
        }

        /** Delays the timeout until the peer has answered, however long the handshake takes. */
        @Bean
        @ConditionalOnProperty(name = "corrosion.cluster.id", havingValue = "two")
        ApplicationListener<ApplicationStartedEvent> awaitRefusal(Corrosion corrosion) {
            return event ->
                    await().until(() -> corrosion.status().counters().getOrDefault("corrosion.links.refused", 0L) > 0);
        }

        /** Number of rows that an application runner sees. */
        @Bean
        AtomicLong rowsAtTheRun() {
            return new AtomicLong(-1);
        }

        @Bean
        ApplicationRunner counts(Corrosion corrosion, AtomicLong rowsAtTheRun) {
            return arguments -> rowsAtTheRun.set(
                    corrosion.query(Statement.of("SELECT * FROM t")).size());
        }
    }

    private ConfigurableApplicationContext run(String bootstrap, String... properties) {
        String[] arguments = Stream.concat(
                        Stream.of(
                                "corrosion.node.data-directory=" + directory.resolve("data"),
                                "corrosion.cluster.port=0",
                                "corrosion.cluster.bootstrap=" + bootstrap),
                        Arrays.stream(properties))
                .map(property -> "--" + property)
                .toArray(String[]::new);
        return new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .run(arguments);
    }

    private String other() {
        return "127.0.0.1:" + other.status().address().getPort();
    }

    @Test
    void runnersSeeDataOfPeers() {
        try (ConfigurableApplicationContext context =
                run(other(), "corrosion.cluster.id=one", "corrosion.readiness.wait-for=synced")) {
            assertThat(context.getBean("rowsAtTheRun", AtomicLong.class)).hasValue(50);
        }
    }

    @Test
    void nodeWithoutSeedNodesIsReady() {
        try (ConfigurableApplicationContext context = run("", "corrosion.readiness.wait-for=synced")) {
            assertThat(context.getBean("rowsAtTheRun", AtomicLong.class)).hasValue(0);
        }
    }

    @Test
    void startsWithoutPeersAfterTheTimeout(CapturedOutput output) {
        try (ConfigurableApplicationContext context =
                run("127.0.0.1:1", "corrosion.readiness.wait-for=joined", "corrosion.readiness.timeout=300ms")) {
            assertThat(context.getBean("rowsAtTheRun", AtomicLong.class)).hasValue(0);
            assertThat(output.getOut())
                    .contains(
                            "has not joined the cluster within 300 ms", "accepting traffic with the data of this node");
        }
    }

    /** As the only pod behind a headless Service. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "corrosion.readiness.wait-for=joined",
                "corrosion.readiness.wait-for=synced",
                "corrosion.readiness.wait-for=synced corrosion.database.name=own"
            })
    void nodeThatIsItsOnlySeedDoesNotFail(String settings) throws IOException {
        try (DatagramSocket published = silentSocket()) {
            String self = "127.0.0.1:" + published.getLocalPort();
            String[] properties = (settings
                            + " corrosion.readiness.timeout=300ms corrosion.readiness.fail-on-timeout=true"
                            + " corrosion.cluster.id=one corrosion.cluster.advertised-host=" + self)
                    .split(" ");
            try (ConfigurableApplicationContext context = run(self, properties)) {
                assertThat(context.getBean("rowsAtTheRun", AtomicLong.class)).hasValue(0);
            }
        }
    }

    @Test
    void seedNodeWithDataFailsIfTheOthersAreSilent() throws IOException {
        run(other(), "corrosion.cluster.id=one").close();
        other.close();
        try (DatagramSocket published = silentSocket();
                DatagramSocket blocked = silentSocket()) {
            String self = "127.0.0.1:" + published.getLocalPort();
            assertThat(catchThrowable(() -> run(
                            self + ",127.0.0.1:" + blocked.getLocalPort(),
                            "corrosion.cluster.id=one",
                            "corrosion.cluster.advertised-host=" + self,
                            "corrosion.readiness.timeout=300ms",
                            "corrosion.readiness.fail-on-timeout=true")))
                    .isInstanceOf(NotReadyException.class);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"corrosion.node.name=plain", "corrosion.database.name=own"})
    void nodeDoesNotWaitForTheTimeoutIfNoOtherIsReady(String setting) throws IOException {
        try (DatagramSocket published = silentSocket()) {
            String self = "127.0.0.1:" + published.getLocalPort();
            try (ConfigurableApplicationContext context = run(
                    self + "," + self,
                    setting,
                    "corrosion.cluster.advertised-host=" + self,
                    "corrosion.readiness.ready-nodes=" + self,
                    "corrosion.readiness.wait-for=synced",
                    "corrosion.readiness.timeout=1h",
                    "corrosion.readiness.fail-on-timeout=true")) {
                assertThat(context.getBean("rowsAtTheRun", AtomicLong.class)).hasValue(0);
            }
        }
    }

    @Test
    void readyNodesNeedTheWaitForDataAndAnotherName() {
        assertThat(catchThrowable(() -> run(other(), "corrosion.readiness.ready-nodes=localhost")))
                .hasStackTraceContaining("needs corrosion.readiness.wait-for=synced");
        assertThat(catchThrowable(() -> run(
                        other(), "corrosion.readiness.wait-for=synced", "corrosion.readiness.ready-nodes=" + other())))
                .hasStackTraceContaining("must differ");
    }

    @ParameterizedTest
    @ValueSource(strings = {"http://127.0.0.1:1", "ftp://127.0.0.1:1"})
    void clientIsAdvisedToCheckItsAgent(String agent) {
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(CorrosionAgentClientAutoConfiguration.class))
                .withPropertyValues("corrosion.agent=" + agent, "corrosion.agent-timeout=100ms")
                .run(context -> assertThat(new CorrosionFailureAnalyzer()
                                .analyze(context.getStartupFailure())
                                .getAction())
                        .contains("corrosion.agent-token")
                        .doesNotContain("data-directory"));
    }

    private static DatagramSocket silentSocket() throws IOException {
        return new DatagramSocket(0, InetAddress.getLoopbackAddress());
    }

    @Test
    void failsAfterTheTimeoutWithTheReason() {
        Throwable failure = catchThrowable(() -> run(
                other(),
                "corrosion.cluster.id=two",
                "corrosion.readiness.wait-for=joined",
                "corrosion.readiness.timeout=100ms",
                "corrosion.readiness.fail-on-timeout=true"));

        FailureAnalysis analysis = new CorrosionFailureAnalyzer().analyze(failure);
        assertThat(analysis).as("analysis of %s", failure).isNotNull();
        assertThat(analysis.getDescription()).contains("refused connections", "a different corrosion.cluster.id");
        assertThat(analysis.getAction()).contains("corrosion.cluster.id", "corrosion.security.secret");
    }
}
