package dev.corrosion.discovery.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.ActorId;
import dev.corrosion.Corrosion;
import dev.corrosion.Statement;
import dev.corrosion.build.DiskClone;
import dev.corrosion.discovery.FewerAutoConfigurations;
import dev.corrosion.spring.CorrosionSchema;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.http.client.ReactorResourceFactory;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/** Discovery between WebFlux, MVC and non-web applications with real nodes on the loopback interface. */
@NullUnmarked
class RealClusterTests {

    private static final String WRITES = "test.writes=true";

    /** As the default ID is, if both have the same port. */
    private static final String SAME_ID = "corrosion.discovery.instance-id=orders";

    @TempDir
    Path directory;

    private final List<ConfigurableApplicationContext> contexts = new ArrayList<>();

    @AfterEach
    void close() {
        contexts.forEach(ConfigurableApplicationContext::close);
    }

    private ConfigurableApplicationContext run(String name, WebApplicationType type, String... properties) {
        ConfigurableApplicationContext context = new SpringApplicationBuilder(App.class)
                .web(type)
                .properties(
                        "spring.application.name=orders",
                        "server.port=0",
                        FewerAutoConfigurations.ALL,
                        "spring.main.banner-mode=off",
                        "corrosion.node.name=" + name,
                        "corrosion.node.data-directory=" + directory.resolve(name),
                        "corrosion.cluster.port=0",
                        "corrosion.security.secret=random-key:AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8=",
                        "corrosion.cluster.host=127.0.0.1",
                        "corrosion.cluster.bootstrap=" + bootstrap())
                .properties(properties)
                .run();
        contexts.add(context);
        return context;
    }

    private String bootstrap() {
        return contexts.isEmpty()
                ? ""
                : "127.0.0.1:"
                        + contexts.get(0)
                                .getBean(Corrosion.class)
                                .status()
                                .address()
                                .getPort();
    }

    @Tag("medium")
    @Test
    void addsFewThreadsToAnApplicationAndEndsThemWithIt() {
        Set<Thread> before = Thread.getAllStackTraces().keySet();
        Supplier<List<String>> added = () -> Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> !before.contains(thread))
                .map(Thread::getName)
                .filter(name -> name.matches("(corrosion|boundedElastic|parallel).*"))
                .toList();
        ConfigurableApplicationContext application = run("alone", WebApplicationType.SERVLET);
        DiscoveryClient discovery = application.getBean(DiscoveryClient.class);
        await().untilAsserted(() -> assertThat(discovery.getInstances("orders")).hasSize(1));

        await().untilAsserted(() -> assertThat(added.get()).hasSizeBetween(1, 12));

        application.close();
        // Other tests may still use the threads that the whole process shares.
        await().untilAsserted(
                        () -> assertThat(added.get()).noneMatch(name -> name.matches("corrosion(?!-idle|-timer).*")));
    }

    @Test
    void findsAndCallsApplicationsUntilTheyStop() {
        ConfigurableApplicationContext flux = run("flux", WebApplicationType.REACTIVE);
        ConfigurableApplicationContext mvc = run("mvc", WebApplicationType.SERVLET);
        ConfigurableApplicationContext client =
                run("client", WebApplicationType.NONE, "corrosion.discovery.register=false");
        DiscoveryClient discovery = client.getBean(DiscoveryClient.class);
        RestClient orders = client.getBean(RestClient.Builder.class).build();

        await().untilAsserted(() -> assertThat(discovery.getInstances("orders")).hasSize(2));
        Set<String> answers = new HashSet<>();
        for (int i = 0; i < 4; i++) {
            answers.add(call(orders));
        }
        assertThat(answers).containsExactlyInAnyOrder("flux", "mvc");

        mvc.close();
        await().untilAsserted(() -> assertThat(discovery.getInstances("orders")).hasSize(1));
        for (int i = 0; i < 4; i++) {
            assertThat(call(orders)).isEqualTo("flux");
        }
        assertThat(flux.isActive()).isTrue();
    }

    @Tag("medium")
    @Test
    void findsRestartedApplication() {
        ConfigurableApplicationContext first = run("first", WebApplicationType.REACTIVE);
        ConfigurableApplicationContext second = run("second", WebApplicationType.REACTIVE);
        DiscoveryClient firstDiscovery = first.getBean(DiscoveryClient.class);
        await().untilAsserted(
                        () -> assertThat(firstDiscovery.getInstances("orders")).hasSize(2));

        second.stop();
        await().untilAsserted(
                        () -> assertThat(firstDiscovery.getInstances("orders")).hasSize(1));
        second.start();

        await().untilAsserted(
                        () -> assertThat(firstDiscovery.getInstances("orders")).hasSize(2));
        await().untilAsserted(
                        () -> assertThat(second.getBean(DiscoveryClient.class).getInstances("orders"))
                                .hasSize(2));
    }

    @Tag("long")
    @Test
    void copiesOfOneDatabaseTakeNewIdentitiesAndLoseNoWrite() throws IOException {
        ConfigurableApplicationContext seed =
                run("seed", WebApplicationType.NONE, "corrosion.discovery.register=false");
        ConfigurableApplicationContext original = run("first", WebApplicationType.NONE);
        ActorId shared = original.getBean(Corrosion.class).actorId();
        original.close();
        DiskClone.copy(directory.resolve("first/corrosion.db"), directory.resolve("second/corrosion.db"));
        ConfigurableApplicationContext first = run("first", WebApplicationType.SERVLET, WRITES, SAME_ID);
        assertThat(first.getBean(Corrosion.class).actorId()).isEqualTo(shared);
        ConfigurableApplicationContext second = run("second", WebApplicationType.REACTIVE, WRITES, SAME_ID);

        RestClient orders = seed.getBean(RestClient.Builder.class).build();
        await().ignoreExceptions().untilAsserted(() -> {
            List<String> ids = Stream.of(first, second)
                    .map(context -> context.getBean(Corrosion.class).actorId().toString())
                    .toList();
            assertThat(ids).doesNotHaveDuplicates().doesNotContain(shared.toString());
            for (ConfigurableApplicationContext context : List.of(seed, first, second)) {
                Corrosion node = context.getBean(Corrosion.class);
                assertThat(context.getBean(DiscoveryClient.class).getInstances("orders"))
                        .map(ServiceInstance::getPort)
                        .hasSize(2)
                        .doesNotHaveDuplicates();
                assertThat(texts(node, "SELECT node_id FROM services")).containsExactlyInAnyOrderElementsOf(ids);
                assertThat(texts(node, "SELECT node_id FROM machines")).containsAll(ids);
                assertThat(node.status().problems()).isEmpty();
            }
            assertThat(texts(seed.getBean(Corrosion.class), "SELECT name FROM starts"))
                    .containsExactlyInAnyOrder("first", "second");
            assertThat(List.of(call(orders), call(orders))).containsExactlyInAnyOrder("first", "second");
        });

        Corrosion renewed = first.getBean(Corrosion.class);
        renewed.write(Statement.of("DELETE FROM services"));
        await().until(() -> texts(renewed, "SELECT node_id FROM services").size() == 2);
    }

    private static List<String> texts(Corrosion node, String query) {
        return node.query(Statement.of(query)).stream()
                .map(row -> String.valueOf(row.get(0)))
                .toList();
    }

    private static String call(RestClient client) {
        return client.get().uri("http://orders/name").retrieve().body(String.class);
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @RestController
    static class App {

        @Bean
        static CorrosionSchema starts() {
            return new CorrosionSchema("starts", "CREATE TABLE starts (name TEXT PRIMARY KEY, n INTEGER);");
        }

        /** Writes before the node can have heard of a copy. */
        @Bean
        @ConditionalOnProperty("test.writes")
        InitializingBean writesAtStart(Corrosion node) {
            return () -> node.write(Statement.of(
                    "INSERT INTO starts VALUES (?, 1)", node.status().name()));
        }

        private final Corrosion corrosion;

        App(Corrosion corrosion) {
            this.corrosion = corrosion;
        }

        @GetMapping("/name")
        String name() {
            return corrosion.status().name();
        }

        /**
         * Applications in one process need separate event loops: with shared ones, the first application to stop would
         * shut them down for all.
         */
        @Bean
        ReactorResourceFactory ownEventLoops() {
            ReactorResourceFactory factory = new ReactorResourceFactory();
            factory.setUseGlobalResources(false);
            factory.setShutdownQuietPeriod(Duration.ZERO);
            return factory;
        }

        @Bean
        @LoadBalanced
        RestClient.Builder restClient() {
            return RestClient.builder();
        }
    }
}
