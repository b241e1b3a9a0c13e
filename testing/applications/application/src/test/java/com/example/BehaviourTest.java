package com.example;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import dev.corrosion.Corrosion;
import dev.corrosion.Statement;
import dev.corrosion.discovery.registration.CorrosionServiceRegistry;
import dev.corrosion.spring.backup.BackupSchedule;
import dev.corrosion.spring.listener.OncePerCluster;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.web.client.RestClient;
import org.springframework.web.reactive.function.client.WebClient;

/** The features for which Corrosion replaces beans of Spring, and which fail with Spring's own. Also runs {@link AheadOfTime}. */
@ExtendWith(OutputCaptureExtension.class)
class BehaviourTest {

    private static final int MAX_SERVICES = 22;
    private static final AtomicInteger services = new AtomicInteger();
    private static final List<HttpServer> servers = new ArrayList<>();

    @TempDir
    static Path directory;

    private static ConfigurableApplicationContext context;

    @ConfigurationProperties("work")
    public static class Limits {
        private volatile int limit = 1;

        public int getLimit() {
            return limit;
        }

        public void setLimit(int limit) {
            this.limit = limit;
        }
    }

    @EnableScheduling
    static class Work {
        static final AtomicInteger runs = new AtomicInteger();
        final AtomicInteger ticks = new AtomicInteger();

        @Scheduled(fixedDelayString = "1d")
        @OncePerCluster("report")
        void report() {
            runs.incrementAndGet();
        }

        @Scheduled(fixedDelay = 100)
        void tick() {
            ticks.incrementAndGet();
        }

        @Bean
        @LoadBalanced
        static RestClient.Builder blockingClients() {
            return RestClient.builder();
        }
    }

    static SpringApplicationBuilder application() {
        return new SpringApplicationBuilder(GreeterApplication.class, Work.class, Limits.class).main(AheadOfTime.class);
    }

    private static ConfigurableApplicationContext run(String name, String seed) {
        return application()
                .run(
                        "--server.port=0",
                        "--corrosion.node.data-directory=" + directory.resolve(name),
                        "--corrosion.backup.directory=" + directory.resolve("backups"),
                        "--corrosion.cluster.port=0",
                        "--corrosion.cluster.bootstrap=" + seed);
    }

    @BeforeAll
    static void start() throws IOException, InterruptedException {
        if (Boolean.getBoolean("aot")) {
            AheadOfTime.enable(MAX_SERVICES);
        }
        Awaitility.setDefaultTimeout(Duration.ofMinutes(1));
        context = run("first", "");
    }

    @AfterAll
    static void stop(CapturedOutput output) {
        servers.forEach(server -> server.stop(0));
        context.close();
        assertThat(output).doesNotContain("does not fit this version of Spring");
    }

    private static int serve(int status) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.createContext("/", exchange -> {
            exchange.sendResponseHeaders(status, -1);
            exchange.close();
        });
        server.start();
        servers.add(server);
        return server.getAddress().getPort();
    }

    /** Registers a new service, calls it 60 times, and counts the failures. */
    private static long failures(boolean blocking, int... ports) {
        String service = "service" + services.incrementAndGet();
        CorrosionServiceRegistry registry = context.getBean(CorrosionServiceRegistry.class);
        for (int port : ports) {
            registry.register(
                    registry.registration(service).host("127.0.0.1").port(port).build());
        }
        RestClient rest = context.getBean("blockingClients", RestClient.Builder.class).build();
        WebClient web = context.getBean("clients", WebClient.Builder.class).build();
        String uri = "http://" + service;
        Runnable call = blocking
                ? () -> rest.get().uri(uri).retrieve().toBodilessEntity()
                : () -> web.get().uri(uri).retrieve().toBodilessEntity().block();
        return IntStream.range(0, 60)
                .filter(i -> catchThrowable(call::run) != null)
                .count();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void failingInstanceIsEjected(boolean blocking) throws IOException {
        assertThat(failures(blocking, serve(200), serve(503))).isBetween(1L, 20L);
    }

    /** A call moves only if it has failed quickly, which a busy machine may prevent. Round robin fails each time. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void refusedCallMoves(boolean blocking) throws IOException {
        try (Socket refusing = new Socket()) {
            refusing.bind(new InetSocketAddress("127.0.0.1", 0));
            int good = serve(200);
            assertThat(IntStream.range(0, 10).anyMatch(i -> failures(blocking, good, refusing.getLocalPort()) == 0))
                    .isTrue();
        }
    }

    @Test
    void badConfigurationIsRejected() {
        Corrosion node = context.getBean(Corrosion.class);
        node.write(Statement.of("REPLACE INTO config (key, value) VALUES ('work.limit', '2')"));
        await().until(() -> context.getBean(Limits.class).getLimit() == 2);

        node.write(Statement.of("UPDATE config SET value = 'many'"));
        try {
            await().until(() ->
                    !node.query(Statement.of("SELECT * FROM config_rejections")).isEmpty());
            context.getBean(ContextRefresher.class).refresh();

            assertThat(context.getEnvironment().getProperty("work.limit")).isEqualTo("2");
        } finally {
            node.write(Statement.of("DELETE FROM config"));
        }
    }

    /** Ahead-of-time processing does not know the directory. */
    @Test
    void settingOfTheDeploymentTakesEffect() {
        BackupSchedule backups = context.getBean(BackupSchedule.class);

        await().until(() -> !backups.report().backups().isEmpty());
    }

    @Test
    void jobRunsOnceInTheCluster() {
        await().until(() -> Work.runs.get() > 0);
        int port = context.getBean(Corrosion.class).status().address().getPort();

        try (ConfigurableApplicationContext second = run("second", "127.0.0.1:" + port)) {
            await().until(() -> second.getBean(Work.class).ticks.get() > 20);
        }

        assertThat(Work.runs).hasValue(1);
    }
}
