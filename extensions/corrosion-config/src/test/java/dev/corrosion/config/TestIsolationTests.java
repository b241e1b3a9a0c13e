package dev.corrosion.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Statement;
import dev.corrosion.http.HttpApi;
import dev.corrosion.http.HttpApiOptions;
import dev.corrosion.http.server.HttpServer;
import dev.corrosion.http.server.HttpServerOptions;
import dev.corrosion.spring.autoconfigure.CorrosionConnectionDetails;
import dev.corrosion.spring.autoconfigure.CorrosionOptionsCustomizer;
import dev.corrosion.spring.backup.BackupProperties;
import dev.corrosion.test.autoconfigure.AutoConfigureCorrosion;
import dev.corrosion.test.autoconfigure.CorrosionTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.test.autoconfigure.json.JsonTest;
import org.springframework.boot.test.context.ConfigDataApplicationContextInitializer;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.cloud.bootstrap.config.PropertySourceLocator;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.test.context.ActiveProfiles;
import org.springframework.test.context.ContextConfiguration;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.test.context.TestContextManager;
import org.springframework.test.context.TestPropertySource;

/** Runs each kind of Spring test on an application whose files name a running cluster. */
@Tag("long")
class TestIsolationTests {

    private static final String FOLDER = "isolation.folder";
    private static final String AGENT_URL = "isolation.agent";
    private static final String SEED = "isolation.seed";
    private static final String LATE = "isolation.late";
    private static final String AGENT = "corrosion.agent=${" + AGENT_URL + "}";
    private static final String SEEDS = "corrosion.cluster.bootstrap[0]=${" + SEED + "}";
    private static final Statement GREETING = Statement.of("SELECT value FROM config");

    private final Path project;
    private final Corrosion production;
    private final HttpApi api;
    private final HttpServer server;

    TestIsolationTests(@TempDir Path project, @TempDir Path elsewhere) {
        this.project = project;
        production = Corrosion.open(CorrosionOptions.builder()
                .database(elsewhere.resolve("production.db"))
                .schema(ConfigTable.SCHEMA.sql())
                .port(0)
                .build());
        greet(production, "of production");
        api = new HttpApi(production, HttpApiOptions.DEFAULT);
        server = HttpServer.start(api, HttpServerOptions.of("127.0.0.1", 0));
        System.setProperty(FOLDER, project.toString());
        System.setProperty(AGENT_URL, "http://127.0.0.1:" + server.address().getPort());
        System.setProperty(SEED, "127.0.0.1:" + production.status().address().getPort());
    }

    @AfterEach
    void close() {
        List.of(FOLDER, AGENT_URL, SEED, LATE).forEach(System::clearProperty);
        server.close();
        api.close();
        production.close();
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class App {}

    @TestPropertySource(properties = "spring.config.additional-location=file:${" + FOLDER + "}/")
    @ContextConfiguration(classes = App.class)
    static class OfProject {}

    @SpringBootTest
    static class Plain extends OfProject {}

    @AutoConfigureCorrosion
    static class InMemory extends Plain {
        @Nested
        class Inner {}
    }

    @TestPropertySource(properties = {AGENT, SEEDS, "corrosion.test.isolated=false"})
    static class InMemoryWithProperties extends InMemory {
        @DynamicPropertySource
        static void agent(DynamicPropertyRegistry properties) {
            properties.add("corrosion.agent", () -> System.getProperty(AGENT_URL));
        }
    }

    @ContextConfiguration(initializers = ConfigDataApplicationContextInitializer.class)
    static class WithoutSpringApplication extends OfProject {}

    @CorrosionTest
    static class OfTables extends OfProject {}

    @JsonTest
    static class Slice extends OfProject {}

    @TestPropertySource(properties = "corrosion.enabled=false")
    static class Disabled extends Plain {}

    @ActiveProfiles("off")
    @TestPropertySource(properties = "corrosion.test.isolated=false")
    static class DisabledByProfile extends Plain {}

    @TestPropertySource(properties = AGENT)
    static class NamesAgent extends Plain {}

    @TestPropertySource(properties = SEEDS)
    static class NamesSeeds extends Plain {}

    @ActiveProfiles("integration")
    static class NamesAgentInFile extends Plain {}

    @TestPropertySource(properties = "corrosion.test.isolated=false")
    static class NotIsolated extends Plain {}

    private static Stream<Arguments> withAgentAndSeeds(Class<?>... tests) {
        return Stream.of(tests).flatMap(test -> Stream.of(Arguments.of(test, AGENT), Arguments.of(test, SEEDS)));
    }

    static Stream<Arguments> hasPrivateNode() {
        return withAgentAndSeeds(
                Plain.class,
                InMemory.class,
                InMemory.Inner.class,
                InMemoryWithProperties.class,
                WithoutSpringApplication.class,
                OfTables.class);
    }

    @ParameterizedTest
    @MethodSource
    void hasPrivateNode(Class<?> test, String cluster) throws IOException {
        List<Path> databases = new ArrayList<>();
        run(test, cluster, context -> {
            Corrosion node = context.getBean(Corrosion.class);
            if (test != OfTables.class) {
                node.write(Statement.of("DELETE FROM config"));
            }
            assertThat(greeting(context)).isEqualTo("of the file");
            databases.add(node.status().database());
        });
        assertThat(databases.get(0).getParent()).doesNotExist();
        assertUntouched();
    }

    static Stream<Arguments> hasNoNode() {
        return withAgentAndSeeds(Slice.class, Disabled.class, DisabledByProfile.class);
    }

    @ParameterizedTest
    @MethodSource
    void hasNoNode(Class<?> test, String cluster) throws IOException {
        run(test, cluster, context -> {
            context.getBeanProvider(ContextRefresher.class).ifAvailable(ContextRefresher::refresh);
            assertThat(context.getBeanNamesForType(Corrosion.class)).isEmpty();
            assertThat(greeting(context)).isEqualTo("of the file");
        });
        assertUntouched();
    }

    static Stream<Arguments> refreshReadsPrivateRows() {
        return withAgentAndSeeds(Plain.class, InMemory.class);
    }

    @ParameterizedTest
    @MethodSource
    void refreshReadsPrivateRows(Class<?> test, String cluster) throws IOException {
        run(test, cluster, context -> {
            greet(context.getBean(Corrosion.class), "of the test");
            await().until(() -> "of the test".equals(greeting(context)));
            context.getBean(ContextRefresher.class).refresh();
            assertThat(greeting(context)).isEqualTo("of the test");
        });
        assertUntouched();
    }

    @ParameterizedTest
    @ValueSource(classes = {NamesAgent.class, NamesSeeds.class, NamesAgentInFile.class, NotIsolated.class})
    void usesTheClusterThatTheTestAsksFor(Class<?> test) throws IOException {
        run(test, test == NotIsolated.class ? AGENT : "", context -> {
            assertThat(greeting(context)).isEqualTo("of production");
            assertThat(context.getBean(Corrosion.class).query(GREETING)).hasSize(1);
        });
    }

    @ParameterizedTest
    @ValueSource(classes = {Plain.class, InMemory.class})
    void needsNeitherSecretNorAddressNorBackupsOfProduction(Class<?> test) throws IOException {
        String properties = String.join(
                "\n",
                "corrosion.security.secret=${SECRET_THAT_IS_NOT_SET}",
                "corrosion.cluster.host=127.0.0.1",
                "corrosion.cluster.port=" + production.status().address().getPort(),
                "corrosion.backup.directory=${" + FOLDER + "}/backups",
                "corrosion.http.port=" + server.address().getPort());
        run(test, properties, context -> assertThat(
                        String.valueOf(context.getBean(BackupProperties.class).directory()))
                .contains("corrosion-test-"));
        assertUntouched();
    }

    @Test
    void hasNoBridgeToEurekaOfProduction() throws IOException {
        String property = "corrosion.discovery.eureka.bridge-urls";
        run(Plain.class, property + "[0]=http://127.0.0.1:1/eureka/", context -> assertThat(
                        Binder.get(context.getEnvironment())
                                .bind(property, Bindable.listOf(String.class))
                                .orElseGet(List::of))
                .isEmpty());
    }

    @SpringBootTest(webEnvironment = SpringBootTest.WebEnvironment.DEFINED_PORT)
    @TestPropertySource(properties = "spring.main.web-application-type=none")
    static class OnDefinedPorts extends OfProject {}

    @TestPropertySource(properties = "corrosion.dns.port=5353")
    static class NamesPort extends Plain {}

    static Stream<Arguments> usesThePortsOfTheApplicationOnlyOnRequest() {
        return Stream.of(
                Arguments.of(Plain.class, "0"),
                Arguments.of(OnDefinedPorts.class, "8600"),
                Arguments.of(NamesPort.class, "5353"));
    }

    /** Nothing is bound, since the module for DNS is not on the class path. */
    @ParameterizedTest
    @MethodSource
    void usesThePortsOfTheApplicationOnlyOnRequest(Class<?> test, String port) throws IOException {
        run(test, "corrosion.dns.port=8600", context -> {
            assertThat(context.getEnvironment().getProperty("corrosion.dns.port"))
                    .isEqualTo(port);
            assertThat(context.getEnvironment().getProperty("corrosion.http.port"))
                    .isNull();
        });
    }

    /** Proxies stand for beans of the application, since they are not in the folder of test classes. */
    @Configuration(proxyBeanMethods = false)
    static class SeedBeans {
        @Bean
        CorrosionConnectionDetails seeds() {
            return proxy(CorrosionConnectionDetails.class, () -> List.of(System.getProperty(SEED)));
        }

        @Bean
        CorrosionOptionsCustomizer location() {
            return proxy(CorrosionOptionsCustomizer.class, options -> options.name("customized")
                    .bootstrap(List.of(System.getProperty(SEED)))
                    .database(Path.of(System.getProperty(FOLDER), "data", "node.db")));
        }

        private static <T> T proxy(Class<T> type, T target) {
            return type.cast(new ProxyFactory(target).getProxy());
        }
    }

    @ContextConfiguration(classes = SeedBeans.class)
    static class WithSeedBeans extends Plain {}

    @Test
    void ignoresSeedNodesAndDirectoryInBeansOfTheApplication() throws IOException {
        run(WithSeedBeans.class, "", context -> {
            CorrosionOptions options = context.getBean(CorrosionOptions.class);
            assertThat(options.name()).isEqualTo("customized");
            assertThat(options.cluster().bootstrap()).isEmpty();
        });
        assertUntouched();
    }

    @Test
    void fileOfTheTestWinsOverTheAgentOfTheMachine() throws IOException {
        System.setProperty("corrosion.agent", "not an address");
        try {
            run(NamesAgentInFile.class, "", context -> assertThat(greeting(context))
                    .isEqualTo("of production"));
        } finally {
            System.clearProperty("corrosion.agent");
        }
    }

    /** Returns a source of the application with the property of {@link #LATE}. */
    private static MapPropertySource lateSource() {
        String[] property = System.getProperty(LATE).split("=", 2);
        return new MapPropertySource("late", Map.of(property[0], property[1]));
    }

    /** What a config server is to the bootstrap context of Spring Cloud. */
    static class Locator implements PropertySourceLocator {
        @Override
        public PropertySource<?> locate(Environment environment) {
            return lateSource();
        }
    }

    @TestPropertySource(
            properties = {
                "spring.cloud.bootstrap.enabled=true",
                "spring.cloud.bootstrap.sources=dev.corrosion.config.TestIsolationTests$Locator"
            })
    static class WithBootstrapContext extends Plain {}

    static class AddsSource implements ApplicationContextInitializer<ConfigurableApplicationContext> {
        @Override
        public void initialize(ConfigurableApplicationContext context) {
            context.getEnvironment().getPropertySources().addFirst(lateSource());
        }
    }

    @ContextConfiguration(initializers = AddsSource.class)
    static class WithInitializer extends Plain {}

    @Configuration(proxyBeanMethods = false)
    static class SourceBean {
        @Bean
        static BeanFactoryPostProcessor addsSource(ConfigurableEnvironment environment) {
            return beans -> environment.getPropertySources().addFirst(lateSource());
        }
    }

    @ContextConfiguration(classes = SourceBean.class)
    static class WithPostProcessor extends Plain {}

    static Stream<Arguments> ignoresSourcesThatAreAddedLater() {
        return withAgentAndSeeds(WithBootstrapContext.class, WithInitializer.class, WithPostProcessor.class);
    }

    @ParameterizedTest
    @MethodSource
    void ignoresSourcesThatAreAddedLater(Class<?> test, String cluster) throws IOException {
        System.setProperty(LATE, cluster);
        run(test, "", context -> {
            assertThat(context.getBean(CorrosionOptions.class).cluster().bootstrap())
                    .isEmpty();
            context.getBean(Corrosion.class).write(Statement.of("DELETE FROM config"));
        });
        assertUntouched();
    }

    static class SetsAgent implements ApplicationContextInitializer<ConfigurableApplicationContext> {
        @Override
        public void initialize(ConfigurableApplicationContext context) {
            TestPropertyValues.of(AGENT).applyTo(context);
        }
    }

    @ContextConfiguration(initializers = SetsAgent.class)
    static class NamesAgentInInitializer extends Plain {}

    static class NamesAgentDynamically extends WithInitializer {
        @DynamicPropertySource
        static void agent(DynamicPropertyRegistry properties) {
            properties.add("corrosion.agent", () -> System.getProperty(AGENT_URL));
        }
    }

    @TestPropertySource(properties = AGENT)
    static class NamesAgentWithBootstrapContext extends WithBootstrapContext {}

    @ParameterizedTest
    @ValueSource(
            classes = {NamesAgentInInitializer.class, NamesAgentDynamically.class, NamesAgentWithBootstrapContext.class
            })
    void agentOfTheTestWinsOverSourcesThatAreAddedLater(Class<?> test) throws IOException {
        System.setProperty(LATE, "corrosion.agent=not an address");
        run(test, "", context -> assertThat(context.getBean(Corrosion.class).query(GREETING))
                .hasSize(1));
    }

    private void run(Class<?> test, String cluster, Consumer<ApplicationContext> body) throws IOException {
        Files.write(
                project.resolve("application.properties"),
                List.of(
                        "spring.application.name=orders",
                        "spring.config.import=corrosion:",
                        "greeting=of the file",
                        "corrosion.node.data-directory=${" + FOLDER + "}/data",
                        cluster));
        Files.writeString(project.resolve("application-off.properties"), "corrosion.enabled=false");
        TestContextManager manager = new TestContextManager(test);
        try {
            body.accept(manager.getTestContext().getApplicationContext());
        } finally {
            manager.getTestContext().markApplicationContextDirty(null);
        }
    }

    private void assertUntouched() {
        assertThat(production.query(GREETING))
                .extracting(row -> row.getString("value"))
                .containsExactly("of production");
        assertThat(production.status().members()).isEmpty();
        assertThat(project).isDirectoryNotContaining(Files::isDirectory);
    }

    private static @Nullable String greeting(ApplicationContext context) {
        return context.getEnvironment().getProperty("greeting");
    }

    private static void greet(Corrosion node, String text) {
        node.write(Statement.of("INSERT OR REPLACE INTO config (key, value) VALUES ('greeting', ?)", text));
    }
}
