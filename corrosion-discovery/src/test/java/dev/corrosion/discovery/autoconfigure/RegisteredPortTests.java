package dev.corrosion.discovery.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.build.Capability;
import dev.corrosion.build.Needs;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cloud.client.discovery.health.DiscoveryClientHealthIndicator;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.grpc.server.NettyGrpcServerFactory;
import org.springframework.grpc.server.lifecycle.GrpcServerLifecycle;
import org.springframework.grpc.server.lifecycle.GrpcServerShutdownEvent;

/** The port of applications that have a gRPC server, or no server. */
@Tag("medium")
@NullUnmarked
@ExtendWith(OutputCaptureExtension.class)
class RegisteredPortTests {

    private static final String ROW = "scheme || '://' || host || ':' || port || ' ' || status";
    private static final String LOOPBACK = "corrosion.discovery.ip-address=127.0.0.1";

    private TestApplications applications;

    @BeforeEach
    void createApplications() throws SQLException {
        applications = new TestApplications();
    }

    @AfterEach
    void close() throws SQLException {
        applications.close();
    }

    private static int grpcPort(ConfigurableApplicationContext context) {
        return context.getBean(GrpcServerLifecycle.class).getPort();
    }

    @ParameterizedTest
    @CsvSource({
        "NONE, spring.grpc.server.ssl.enabled=false, http",
        "NONE, spring.grpc.server.ssl.bundle=grpc, https",
        "SERVLET, server.port=-1, http"
    })
    @Needs(Capability.LOOPBACK_NETWORK)
    void registersGrpcServerIfNoWebServerListens(WebApplicationType type, String property, String scheme) {
        ConfigurableApplicationContext context =
                applications.runAsGiven(type, Grpc.class, property, "spring.grpc.server.address=127.0.0.2");

        assertThat(applications.services(ROW)).containsExactly(scheme + "://127.0.0.2:" + grpcPort(context) + " UP");
    }

    @Test
    void registersWebServerBesideGrpcServer() {
        ConfigurableApplicationContext context = applications.runAsGiven(
                WebApplicationType.SERVLET, Grpc.class, LOOPBACK, "spring.grpc.server.ssl.bundle=grpc");

        assertThat(applications.services(ROW))
                .containsExactly(
                        "http://127.0.0.1:" + context.getEnvironment().getProperty("local.server.port") + " UP");
    }

    @Test
    void configuredPortTakesPrecedence() {
        applications.runAsGiven(WebApplicationType.NONE, Grpc.class, LOOPBACK, "corrosion.discovery.port=7");

        assertThat(applications.services("port")).containsExactly("7");
    }

    @Test
    void isRegisteredOnlyWhileTheGrpcServerListens() {
        ConfigurableApplicationContext context = applications.runAsGiven(WebApplicationType.NONE, Grpc.class, LOOPBACK);
        List<String> atShutdown = new CopyOnWriteArrayList<>();
        context.addApplicationListener(event -> {
            if (event instanceof GrpcServerShutdownEvent) {
                atShutdown.add(applications.services("port").toString());
            }
        });

        context.stop();
        context.start();
        assertThat(applications.services("port")).containsExactly(String.valueOf(grpcPort(context)));
        context.close();

        assertThat(atShutdown).containsExactly("[]", "[]");
    }

    @Test
    void applicationWithoutServerIsNotRegistered(CapturedOutput output) {
        ConfigurableApplicationContext context =
                applications.runAsGiven(WebApplicationType.NONE, NoServer.class, LOOPBACK);

        assertThat(applications.services("port")).isEmpty();
        assertThat(output.getOut()).contains("Not registering orders", "corrosion.discovery.port");
        assertThat(context.getBean(DiscoveryClientHealthIndicator.class)
                        .health()
                        .getStatus())
                .isEqualTo(Status.UP);
    }

    @Configuration(proxyBeanMethods = false)
    static class NoServer {}

    /** The server as Spring Boot declares it, on a random port. */
    @Configuration(proxyBeanMethods = false)
    static class Grpc {

        @Bean
        GrpcServerLifecycle grpcServer(ApplicationEventPublisher events) {
            return new GrpcServerLifecycle(
                    new NettyGrpcServerFactory("127.0.0.1:0", List.of(), null, null, null), Duration.ZERO, events);
        }
    }
}
