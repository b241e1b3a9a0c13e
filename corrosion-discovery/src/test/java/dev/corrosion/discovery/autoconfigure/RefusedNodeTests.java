package dev.corrosion.discovery.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Statement;
import dev.corrosion.SyncState;
import dev.corrosion.spring.actuate.CorrosionHealthIndicator;
import dev.corrosion.tls.Tls;
import java.io.IOException;
import java.io.PrintStream;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.event.ApplicationStartedEvent;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.EventListener;

/** A rollout whose new instances cannot join the cluster must stop before it has replaced the good ones. */
@Tag("medium")
@NullUnmarked
@ExtendWith(OutputCaptureExtension.class)
class RefusedNodeTests {

    /** Cheaper than a secret, from which a key is derived. */
    private static final String OTHER_CLUSTER = "corrosion.cluster.id=other";

    /** Keeps the start from going on before a seed node has answered, however long the handshake takes. */
    private static final String AWAIT_REFUSAL = "test.await-refusal=true";

    @TempDir
    Path directory;

    private final List<ConfigurableApplicationContext> contexts = new ArrayList<>();
    private final List<Corrosion> nodes = new ArrayList<>();

    @AfterEach
    void close() {
        contexts.forEach(ConfigurableApplicationContext::close);
        nodes.forEach(Corrosion::close);
    }

    private Corrosion open(String name, String... seeds) {
        Corrosion node = Corrosion.open(CorrosionOptions.builder()
                .database(directory.resolve(name + ".db"))
                .port(0)
                .bootstrap(List.of(seeds))
                .build());
        nodes.add(node);
        return node;
    }

    private ConfigurableApplicationContext run(String name, String seeds, String... properties) {
        ConfigurableApplicationContext context = new SpringApplicationBuilder(TestApplications.App.class, Probe.class)
                .web(WebApplicationType.NONE)
                .properties(
                        "spring.application.name=" + name,
                        "spring.main.banner-mode=off",
                        "corrosion.node.data-directory=" + directory.resolve(name),
                        "corrosion.cluster.port=0",
                        "corrosion.cluster.host=127.0.0.1",
                        "corrosion.cluster.bootstrap=" + seeds,
                        "corrosion.discovery.port=7",
                        "corrosion.discovery.deregister-delay=0")
                .properties(properties)
                .run();
        contexts.add(0, context);
        return context;
    }

    private static Corrosion node(ConfigurableApplicationContext context) {
        return context.getBean(Corrosion.class);
    }

    private static String address(Corrosion node) {
        return "127.0.0.1:" + node.status().address().getPort();
    }

    private static boolean isReady(ConfigurableApplicationContext context) {
        return context.getBean(ApplicationAvailability.class).getReadinessState() == ReadinessState.ACCEPTING_TRAFFIC;
    }

    private static boolean isRegistered(ConfigurableApplicationContext context) {
        String name = context.getEnvironment().getProperty("spring.application.name");
        return !node(context)
                .query(Statement.of("SELECT 1 FROM services WHERE service = ?", name))
                .isEmpty();
    }

    private static Health health(ConfigurableApplicationContext context) {
        return new CorrosionHealthIndicator(node(context)).health();
    }

    private static void assertWasNeverReady(ConfigurableApplicationContext context, CapturedOutput output) {
        assertThat(context.getBean(Probe.class).states).containsOnly(ReadinessState.REFUSING_TRAFFIC);
        assertThat(isReady(context)).isFalse();
        assertThat(context.getBean(ApplicationAvailability.class).getLivenessState())
                .isEqualTo(LivenessState.CORRECT);
        assertThat(health(context).getStatus()).isEqualTo(Status.DOWN);
        assertThat(health(context).getDetails().get("problems").toString())
                .contains("a seed node refuses it", "corrosion.cluster.id", "corrosion.security");
        assertThat(isRegistered(context)).isFalse();
        assertThat(output.getOut()).contains("This node is not ready").doesNotContainPattern("Registered.*newcomer");
    }

    @ParameterizedTest
    @ValueSource(strings = {"corrosion.security.secret=a secret that the seed node lacks", OTHER_CLUSTER})
    void newInstanceThatIsRefusedIsNotReady(String mistake, CapturedOutput output) {
        assertWasNeverReady(run("newcomer", address(open("seed")), mistake, AWAIT_REFUSAL), output);
    }

    @Test
    void newInstanceWithCertificateOfAnotherAuthorityIsNotReady(CapturedOutput output) {
        ConfigurableApplicationContext seed = run("seed", "", withOwnAuthority("seed"));

        assertWasNeverReady(run("newcomer", address(node(seed)), withOwnAuthority("newcomer", AWAIT_REFUSAL)), output);
        assertThat(isReady(seed)).isTrue();
    }

    private String[] withOwnAuthority(String name, String... more) {
        String authority = directory.resolve(name + "-ca").toString();
        String files = directory.resolve(name + "-tls").toString();
        PrintStream silent = new PrintStream(PrintStream.nullOutputStream(), false, StandardCharsets.UTF_8);
        Tls tool = new Tls(Clock.systemUTC(), silent, System.err);
        assertThat(tool.run("ca", "--out", authority)).isZero();
        assertThat(tool.run("node", "--ca", authority, "--out", files, "--name", name))
                .isZero();
        List<String> properties = new ArrayList<>(List.of(more));
        properties.addAll(List.of(
                "corrosion.security.bundle=cluster",
                "spring.ssl.bundle.pem.cluster.keystore.certificate=" + files + "/node.crt",
                "spring.ssl.bundle.pem.cluster.keystore.private-key=" + files + "/node.key",
                "spring.ssl.bundle.pem.cluster.truststore.certificate=" + files + "/ca.crt"));
        return properties.toArray(String[]::new);
    }

    @Test
    void becomesReadyWhenANodeWithDataAcceptsIt() {
        ConfigurableApplicationContext stranger = run("stranger", "", OTHER_CLUSTER);
        ConfigurableApplicationContext newcomer = run("newcomer", address(node(stranger)), AWAIT_REFUSAL);
        assertThat(isReady(newcomer)).isFalse();

        open("member").close(); // it is no longer new
        open("member", address(node(newcomer)));

        await().until(() -> isReady(newcomer) && isRegistered(newcomer));
        assertThat(health(newcomer).getStatus()).isEqualTo(Status.UP);
    }

    @Test
    void instanceWithACopyStaysReady() {
        Corrosion seed = open("seed");
        ConfigurableApplicationContext first = run("member", address(seed));
        await().until(() -> node(first).syncState().isCurrent());
        first.close();

        ConfigurableApplicationContext second = run("member", address(seed), OTHER_CLUSTER, AWAIT_REFUSAL);

        assertThat(isReady(second) && isRegistered(second)).isTrue();
        assertThat(health(second).getStatus()).isEqualTo(Status.UP);
    }

    @Test
    void firstInstanceIsReadyAlthoughItsSeedNodesAreSilent() throws IOException {
        try (DatagramSocket silent = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            ConfigurableApplicationContext first = run("first", "127.0.0.1:" + silent.getLocalPort());

            assertThat(isReady(first) && isRegistered(first)).isTrue();
            assertThat(health(first).getStatus()).isEqualTo(Status.UP);
        }
    }

    /** Records what a readiness probe would get right after each change of readiness. */
    static class Probe {

        final List<ReadinessState> states = new CopyOnWriteArrayList<>();
        private final ApplicationAvailability availability;

        Probe(ApplicationAvailability availability) {
            this.availability = availability;
        }

        @EventListener
        void started(ApplicationStartedEvent event) {
            ConfigurableApplicationContext context = event.getApplicationContext();
            if (context.getEnvironment().containsProperty("test.await-refusal")) {
                await().until(() -> node(context).status().warnings().toString().contains("Refused"));
                await().until(() -> node(context).syncState().phase() != SyncState.Phase.JOINING
                        || node(context).syncState().reason().contains("refuses"));
            }
        }

        @EventListener
        void changed(AvailabilityChangeEvent<ReadinessState> event) {
            states.add(availability.getReadinessState());
        }
    }
}
