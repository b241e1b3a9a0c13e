package dev.corrosion.aot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.client.CorrosionClient;
import dev.corrosion.discovery.CorrosionDiscovery;
import dev.corrosion.discovery.registration.CorrosionServiceRegistry;
import dev.corrosion.spring.backup.BackupSchedule;
import dev.corrosion.spring.internal.ServerLifecycle;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.test.generate.TestGenerationContext;
import org.springframework.beans.factory.aot.BeanRegistrationAotProcessor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.context.annotation.ImportCandidates;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.aot.ApplicationContextAotGenerator;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.test.tools.CompileWithForkedClassLoader;
import org.springframework.core.test.tools.TestCompiler;

/** One build, which was processed ahead of time, starts with other settings. */
@CompileWithForkedClassLoader
class StartSettingsTests {

    private static final Pattern WANTED = Pattern.compile(
            "dev\\.corrosion\\..*|.*\\.(ApplicationAvailability|Ssl"
                    + "|ConfigurationProperties|Endpoint|Util|CommonsClient|CompositeDiscoveryClient|LoadBalancer)AutoConfiguration");

    private static final String EXCLUDED = "spring.autoconfigure.exclude="
            + ImportCandidates.load(AutoConfiguration.class, null).getCandidates().stream()
                    .filter(name -> !WANTED.matcher(name).matches())
                    .collect(Collectors.joining(","));

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {}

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
        AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
        context.register(Application.class);
        return configured(context, settings);
    }

    @SuppressWarnings("unchecked") // the generated initializer accepts this context
    private static void build(Consumer<Build> test, String... settingsOfBuild) {
        TestGenerationContext generation = new TestGenerationContext(Application.class);
        new ApplicationContextAotGenerator().processAheadOfTime(ordinary(settingsOfBuild), generation);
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
    @Tag("medium")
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
                "corrosion.agent=http://127.0.0.1:1",
                "corrosion.dns.port=0");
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
