package dev.corrosion.aot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;
import static org.awaitility.Awaitility.await;
import static org.mockito.Mockito.mockStatic;

import dev.corrosion.Corrosion;
import dev.corrosion.client.CorrosionClient;
import dev.corrosion.discovery.CorrosionDiscovery;
import dev.corrosion.discovery.registration.CorrosionServiceRegistry;
import dev.corrosion.spring.autoconfigure.startup.StartSettings;
import dev.corrosion.spring.backup.BackupSchedule;
import dev.corrosion.spring.internal.ServerLifecycle;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.aot.generate.GenerationContext;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.test.generate.TestGenerationContext;
import org.springframework.beans.factory.aot.BeanRegistrationAotProcessor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.context.annotation.ImportCandidates;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.cloud.client.discovery.EnableDiscoveryClient;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.EnvironmentAware;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.ImportSelector;
import org.springframework.context.aot.AbstractAotProcessor;
import org.springframework.context.aot.ApplicationContextAotGenerator;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.NativeDetector;
import org.springframework.core.SpringProperties;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.io.support.SpringFactoriesLoader;
import org.springframework.core.test.tools.CompileWithForkedClassLoader;
import org.springframework.core.test.tools.TestCompiler;
import org.springframework.core.type.AnnotationMetadata;
import org.springframework.test.util.ReflectionTestUtils;

/** One build, which was processed ahead of time, starts with the same settings or with others. */
@CompileWithForkedClassLoader
class StartSettingsTests {

    private static final Pattern WANTED = Pattern.compile(
            "dev\\.corrosion\\..*|.*\\.(ApplicationAvailability|Ssl"
                    + "|ConfigurationProperties|Endpoint|Util|CommonsClient|CompositeDiscoveryClient|LoadBalancer)AutoConfiguration");

    private static final AtomicInteger builds = new AtomicInteger();

    private static final String AGENT = "corrosion.agent=http://127.0.0.1:1";

    private static final String EXCLUDED = "spring.autoconfigure.exclude="
            + ImportCandidates.load(AutoConfiguration.class, null).getCandidates().stream()
                    .filter(name -> !WANTED.matcher(name).matches())
                    .collect(Collectors.joining(","));

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {}

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @EnableDiscoveryClient(autoRegister = false)
    static class Unregistered {}

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @Import(SwitchOff.class)
    static class WithOwnImport {}

    static final class SwitchOff implements ImportSelector, EnvironmentAware {

        @Override
        public void setEnvironment(Environment environment) {
            ((ConfigurableEnvironment) environment)
                    .getPropertySources()
                    .addFirst(new MapPropertySource("own", Map.of("corrosion.listener.enabled", false)));
        }

        @Override
        public String[] selectImports(AnnotationMetadata importing) {
            return new String[0];
        }
    }

    /** Creates contexts that are not refreshed yet. */
    interface Build {
        GenericApplicationContext with(String... settings);
    }

    private static GenericApplicationContext configured(GenericApplicationContext context, String... settings) {
        context.setAllowBeanDefinitionOverriding(false); // as in Spring Boot
        TestPropertyValues.of(EXCLUDED, "corrosion.cluster.port=0", "corrosion.cluster.host=127.0.0.1")
                .and("spring.application.name=orders", "corrosion.schema.locations=")
                .and(settings)
                .applyTo(context);
        return context;
    }

    private static GenericApplicationContext ordinary(String... settings) {
        return ordinary(Application.class, settings);
    }

    private static GenericApplicationContext ordinary(Class<?> application, String... settings) {
        AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
        context.register(application);
        return configured(context, settings);
    }

    private static void build(Consumer<Build> test, String... settingsOfBuild) {
        build(Application.class, test, settingsOfBuild);
    }

    @SuppressWarnings("unchecked") // the initializers accept these contexts
    private static void build(Class<?> application, Consumer<Build> test, String... settingsOfBuild) {
        TestGenerationContext generation = new TestGenerationContext(application);
        GenerationContext named =
                generation.withName("Build" + builds.incrementAndGet()); // a class is defined only once
        GenericApplicationContext processed = ordinary(application, settingsOfBuild);
        SpringProperties.setFlag(AbstractAotProcessor.AOT_PROCESSING);
        try {
            SpringFactoriesLoader.loadFactories(ApplicationContextInitializer.class, null).stream()
                    .filter(initializer -> initializer.getClass().getName().startsWith("dev.corrosion."))
                    .forEach(initializer -> initializer.initialize(processed));
            new ApplicationContextAotGenerator().processAheadOfTime(processed, named);
        } finally {
            SpringProperties.setProperty(AbstractAotProcessor.AOT_PROCESSING, null);
        }
        generation.writeGeneratedContent();
        TestCompiler.forSystem()
                .with(generation)
                .compile(compiled -> test.accept(settings -> {
                    GenericApplicationContext context = configured(new GenericApplicationContext(), settings);
                    compiled.getInstance(ApplicationContextInitializer.class).initialize(context);
                    return context;
                }));
    }

    private static GenericApplicationContext started(GenericApplicationContext context) {
        context.refresh();
        return context;
    }

    @Test
    @Tag("long")
    void oneBuildRunsANodeOrUsesAnAgent(@TempDir Path directory) {
        build(build -> {
            try (var agent = started(build.with(
                    "corrosion.node.data-directory=" + directory.resolve("data"),
                    "corrosion.backup.directory=" + directory.resolve("backups"),
                    "corrosion.http.port=0"))) {
                BackupSchedule backups = agent.getBean(BackupSchedule.class);
                await().until(() -> !backups.report().backups().isEmpty());

                int port = agent.getBean("corrosionHttpServer", ServerLifecycle.class)
                        .port();
                try (var client = started(build.with("corrosion.agent=http://127.0.0.1:" + port))) {
                    assertThat(client.getBean(Corrosion.class)).isInstanceOf(CorrosionClient.class);
                    assertThat(client.getBeansOfType(ApplicationAvailability.class))
                            .hasSize(1);
                    CorrosionServiceRegistry registry = client.getBean(CorrosionServiceRegistry.class);
                    registry.register(registry.registration("stock")
                            .host("127.0.0.1")
                            .port(1)
                            .build());
                    await().until(() -> !agent.getBean(CorrosionDiscovery.class)
                            .instances("stock")
                            .isEmpty());
                }
            }
            assertThatException()
                    .isThrownBy(build.with("corrosion.discovery.register=false")::refresh)
                    .withMessageContaining("corrosion.discovery.register");
        });
    }

    @Test
    @Tag("long")
    void eachDecidingSettingTakesEffectOrFailsTheStart() throws IOException {
        Set<String> settings = DecidingSettings.find();
        assertThat(settings).contains("corrosion.enabled=false", "corrosion.datasource.mode=primary");
        Set<String> effective = new TreeSet<>();
        SoftAssertions all = new SoftAssertions();

        build(build -> {
            for (String setting : settings) {
                String name = setting.substring(0, setting.indexOf('='));
                Set<String> beans;
                try {
                    beans = beans(build.with(setting));
                } catch (RuntimeException refusal) {
                    all.assertThat(refusal).as(setting).hasMessageContaining(name);
                    continue;
                }
                effective.add(name);
                Set<String> expected = beans(ordinary(setting));
                if (!name.startsWith("corrosion.")) { // for Spring's own beans, the build decides
                    beans.removeIf(bean -> !bean.contains("corrosion"));
                    expected.removeIf(bean -> !bean.contains("corrosion"));
                }
                all.assertThat(beans).as(setting).hasSameElementsAs(expected);
            }
            // The default, if it is spelled out, is no difference.
            all.assertThat(beans(build.with("corrosion.enabled=true"))).hasSameElementsAs(beans(ordinary()));
        });

        System.out.println("Of " + settings + ", these take effect: " + effective);
        all.assertThat(effective)
                .containsAll(settings.stream()
                        .map(setting -> setting.substring(0, setting.indexOf('=')))
                        .filter(name -> name.matches(".*\\.(agent|port|directory|url|base-path|wait-for|name)"))
                        .toList())
                .contains("corrosion.agent");
        all.assertAll();
    }

    @Test
    @Tag("long")
    void settingOfTheBuildMayBeMissingAtTheStart() {
        String off = "corrosion.discovery.register=false";
        build(
                build -> {
                    assertThat(beans(build.with(off))).hasSameElementsAs(beans(ordinary(off)));
                    assertThatException()
                            .isThrownBy(() -> beans(build.with()))
                            .withMessageContaining("corrosion.discovery.register");
                },
                off,
                AGENT,
                "corrosion.dns.port=0");
    }

    @Test
    @Tag("long")
    void equalSettingsChangeNothing() throws IOException {
        Set<String> settings = DecidingSettings.find();
        // Each build takes seconds, so other spellings and most settings of a deployment are left out.
        settings.removeIf(
                setting -> setting.matches(".*(\\[0].*|\\.(agent|port|url|base-path|directory|wait-for))=.*"));
        settings.add(AGENT);
        assertThat(settings).contains("corrosion.discovery.enabled=false");
        SoftAssertions all = new SoftAssertions();

        for (String setting : settings) {
            all.assertThatCode(() -> build(build -> assertUnchanged(build.with(setting)), setting))
                    .as(setting)
                    .doesNotThrowAnyException();
        }

        all.assertAll();
    }

    @Test
    @Tag("long")
    void switchThatIsOffHoldsInAnotherDeployment() {
        String off = "corrosion.discovery.enabled=false";
        build(build -> assertThat(beans(build.with(off, AGENT))).hasSameElementsAs(beans(ordinary(off, AGENT))), off);
    }

    @Test
    @Tag("long")
    void annotationKeepsTheRegistrationOff() {
        String on = "spring.cloud.service-registry.auto-registration.enabled=true";
        build(Unregistered.class, build -> {
            assertUnchanged(build.with());
            assertThat(beans(build.with(AGENT)))
                    .hasSameElementsAs(beans(ordinary(Unregistered.class, AGENT)))
                    .noneMatch(bean -> bean.contains("CorrosionAutoServiceRegistration"));
            assertThatException().isThrownBy(() -> beans(build.with(on))).withMessageContaining(on);
        });
    }

    @Test
    @Tag("long")
    void importOfTheApplicationOverridesASwitch() {
        String on = "corrosion.listener.enabled=true";
        build(WithOwnImport.class, build -> assertUnchanged(build.with(on)), on);
    }

    @Test
    @Tag("long")
    void nativeImageNeedsNeitherClassFilesNorConditions() {
        build(build -> {
            Thread thread = Thread.currentThread();
            ClassLoader complete = thread.getContextClassLoader();
            try (var detector = mockStatic(NativeDetector.class)) {
                detector.when(NativeDetector::inNativeImage).thenReturn(true);
                thread.setContextClassLoader(
                        new FilteredClassLoader(name -> name.endsWith(".class") || name.endsWith("Condition")));
                assertUnchanged(build.with());
                assertUnchanged(build.with(AGENT));
            } finally {
                thread.setContextClassLoader(complete);
            }
        });
    }

    private static void assertUnchanged(GenericApplicationContext context) {
        var sources = context.getEnvironment().getPropertySources().stream().toList();
        var beans = context.getDefaultListableBeanFactory();
        beans.freezeConfiguration(); // the removal of a definition discards the cached names
        Object names = ReflectionTestUtils.getField(beans, "frozenBeanDefinitionNames");

        beans.getBeansOfType(StartSettings.class, false, false)
                .values()
                .forEach(settings -> settings.postProcessBeanDefinitionRegistry(beans));

        assertThat(ReflectionTestUtils.getField(beans, "frozenBeanDefinitionNames"))
                .as("definitions")
                .isSameAs(names);
        assertThat(context.getEnvironment().getPropertySources()).containsExactlyElementsOf(sources);
    }

    /** Returns names and types without creating the beans. Leaves out properties, and what only the build needs. */
    private static Set<String> beans(GenericApplicationContext context) {
        context.refreshForAotProcessing(new RuntimeHints());
        var beans = context.getBeanFactory();
        return Stream.of(beans.getBeanDefinitionNames())
                .filter(name -> !name.startsWith("org.springframework.context.annotation.internal"))
                .filter(name -> !beans.isTypeMatch(name, BeanRegistrationAotProcessor.class))
                .filter(name -> beans.findAnnotationOnBean(name, ConfigurationProperties.class, false) == null)
                .map(name -> (name + " " + beans.getType(name, false)).replaceAll("\\$\\$Lambda.*", ""))
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
