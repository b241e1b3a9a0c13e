package dev.corrosion.spring.autoconfigure;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Internal;
import dev.corrosion.named.DatabaseLayout;
import dev.corrosion.spring.CorrosionConversions;
import dev.corrosion.spring.CorrosionDatabases;
import dev.corrosion.spring.CorrosionJson;
import dev.corrosion.spring.CorrosionSchema;
import dev.corrosion.spring.CorrosionTemplate;
import dev.corrosion.spring.LiveStreams;
import dev.corrosion.spring.SchemaReloader;
import dev.corrosion.spring.ServerSentEvents;
import dev.corrosion.spring.autoconfigure.databases.DatabaseBackups;
import dev.corrosion.spring.autoconfigure.databases.DatabaseProperties;
import dev.corrosion.spring.autoconfigure.databases.OnNamedDatabaseCondition;
import dev.corrosion.spring.autoconfigure.lifecycle.CorrosionOpener;
import dev.corrosion.spring.autoconfigure.lifecycle.ExitAfterMain;
import dev.corrosion.spring.autoconfigure.lifecycle.HandOverExitCode;
import dev.corrosion.spring.autoconfigure.lifecycle.HandOverTime;
import dev.corrosion.spring.autoconfigure.lifecycle.NodeOpener;
import dev.corrosion.spring.autoconfigure.lifecycle.NodeSupervisor;
import dev.corrosion.spring.autoconfigure.lifecycle.RestartableCorrosion;
import dev.corrosion.spring.autoconfigure.opening.DefaultOpener;
import dev.corrosion.spring.autoconfigure.opening.DevelopmentMode;
import dev.corrosion.spring.autoconfigure.readiness.GatedAvailability;
import dev.corrosion.spring.autoconfigure.readiness.NodeReadiness;
import dev.corrosion.spring.autoconfigure.readiness.ReadinessGate;
import dev.corrosion.spring.autoconfigure.settings.BundlePasswords;
import dev.corrosion.spring.autoconfigure.settings.CorrosionProperties;
import dev.corrosion.spring.autoconfigure.settings.PropertyNames;
import dev.corrosion.spring.autoconfigure.settings.SchemaFiles;
import dev.corrosion.spring.autoconfigure.settings.TrainingRun;
import dev.corrosion.spring.backup.BackupProperties;
import dev.corrosion.spring.backup.BackupSchedule;
import dev.corrosion.spring.internal.ConditionalOnSetting;
import dev.corrosion.spring.internal.Databases;
import dev.corrosion.spring.observation.StatementObservations;
import io.micrometer.observation.ObservationRegistry;
import java.time.Clock;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.LazyInitializationExcludeFilter;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.ImportRuntimeHints;
import org.springframework.context.annotation.Primary;
import org.springframework.core.env.Environment;
import org.springframework.core.io.support.ResourcePatternResolver;
import tools.jackson.databind.json.JsonMapper;

/**
 * Auto-configuration of the node. The node is opened when its bean is created, so that dependent beans can use it
 * immediately, and closed after them, so that requests that are completed during a graceful shutdown can still write.
 */
@AutoConfiguration(
        after = SslAutoConfiguration.class,
        before = ApplicationAvailabilityAutoConfiguration.class,
        afterName = "org.springframework.boot.jackson.autoconfigure.JacksonAutoConfiguration")
@ConditionalOnBooleanProperty(name = "corrosion.enabled", matchIfMissing = true)
@ImportRuntimeHints(CorrosionRuntimeHints.class)
@EnableConfigurationProperties({CorrosionProperties.class, BackupProperties.class, DatabaseProperties.class})
@Internal
public final class CorrosionAutoConfiguration {

    /**
     * Excludes the beans of Corrosion from {@code spring.main.lazy-initialization}, because listeners and service
     * registration must start with the application.
     */
    @Bean
    static LazyInitializationExcludeFilter corrosionIsNotLazy() {
        return (name, definition, type) -> {
            String configuration = definition.getFactoryBeanName() == null
                    ? definition.getBeanClassName()
                    : definition.getFactoryBeanName();
            return configuration != null
                    && configuration.startsWith("dev.corrosion.")
                    && configuration.contains("AutoConfiguration");
        };
    }

    @Bean
    @ConditionalOnMissingBean
    CorrosionConnectionDetails corrosionConnectionDetails(CorrosionProperties properties) {
        return new SeedProperties(properties.cluster().bootstrap());
    }

    record SeedProperties(List<String> bootstrap) implements CorrosionConnectionDetails {}

    @Bean
    @ConditionalOnMissingBean({Corrosion.class, CorrosionOptions.class})
    CorrosionOptions corrosionOptions(
            CorrosionProperties properties,
            CorrosionConnectionDetails connection,
            Environment environment,
            ResourcePatternResolver resources,
            ObjectProvider<SslBundles> bundles,
            ObjectProvider<CorrosionSchema> contributedSchema,
            ObjectProvider<CorrosionOptionsCustomizer> customizers,
            ObjectProvider<ImportedConfig> config,
            ObjectProvider<DefaultOpener> openers) {
        PropertyNames.warnOfUnknown(environment);
        // An application that opens the node or finds its seed nodes itself has a cluster of its own.
        DefaultOpener opener = connection instanceof SeedProperties ? openers.getIfAvailable() : null;
        return options(
                properties,
                connection,
                environment,
                resources,
                bundles,
                contributedSchema,
                customizers,
                config.stream().anyMatch(ImportedConfig::isRequired),
                opener != null ? opener.development()::complete : CorrosionOptions.Builder::build);
    }

    private static CorrosionOptions options(
            CorrosionProperties properties,
            CorrosionConnectionDetails connection,
            Environment environment,
            ResourcePatternResolver resources,
            ObjectProvider<SslBundles> bundles,
            ObjectProvider<CorrosionSchema> contributedSchema,
            ObjectProvider<CorrosionOptionsCustomizer> customizers,
            boolean requiresConfig,
            Function<CorrosionOptions.Builder, CorrosionOptions> build) {
        String bundle = properties.security().bundle();
        if (bundle != null && !TrainingRun.isActive()) {
            BundlePasswords.requireResolved(Binder.get(environment), bundle);
        }
        boolean isolated = TestIsolation.of(environment).isPresent();
        CorrosionConnectionDetails seeds = isolated && !TestCode.declares(connection)
                ? new SeedProperties(properties.cluster().bootstrap())
                : connection;
        return new OptionsFactory(
                        properties,
                        Binder.get(environment),
                        environment.getProperty("spring.application.name"),
                        seeds,
                        bundles::getIfAvailable)
                .options(
                        new SchemaFiles(resources),
                        contributedSchema.orderedStream(),
                        isolated
                                ? TestIsolation.confine(
                                        customizers.orderedStream().toList(), properties, seeds)
                                : customizers.orderedStream(),
                        requiresConfig,
                        build);
    }

    @Bean
    @ConditionalOnMissingBean
    @ConditionalOnLocalNode
    SchemaReloader corrosionSchemaReloader(
            Corrosion corrosion,
            CorrosionProperties properties,
            CorrosionConnectionDetails connection,
            Environment environment,
            ResourcePatternResolver resources,
            ObjectProvider<SslBundles> bundles,
            ObjectProvider<CorrosionSchema> contributedSchema,
            ObjectProvider<CorrosionOptionsCustomizer> customizers,
            DatabaseProperties database,
            ObjectProvider<NamedDatabases> named) {
        Supplier<CorrosionOptions> application = () -> options(
                properties,
                connection,
                environment,
                resources,
                bundles,
                contributedSchema,
                customizers,
                false,
                CorrosionOptions.Builder::build);
        DatabaseLayout layout = database.layout(properties.schema().locations(), resources);
        NamedDatabases databases = named.getIfAvailable(() -> new NamedDatabases(corrosion));
        return new SchemaReloader(
                databases.databases().global(),
                () -> layout.global(application.get()),
                databases.reloaders(layout, application));
    }

    @Bean
    @ConditionalOnMissingBean({Corrosion.class, CorrosionOpener.class})
    DefaultOpener corrosionOpener(Environment environment) {
        OnLocalNodeCondition.requireNode();
        return new DefaultOpener(new DevelopmentMode(Binder.get(environment)));
    }

    @Bean
    NodeSupervisor corrosionNodeSupervisor(
            Corrosion corrosion, ObjectProvider<CorrosionDatabases> databases, ConfigurableApplicationContext context) {
        return new NodeSupervisor(context, Databases.global(corrosion, databases));
    }

    /** No candidate, since it would displace Spring Batch's generator, and make the application's own ambiguous. */
    @Bean(autowireCandidate = false)
    @ConditionalOnLocalNode
    HandOverExitCode corrosionHandOverExitCode(
            Corrosion corrosion,
            ObjectProvider<CorrosionDatabases> databases,
            ObjectProvider<CorrosionOptions> options,
            ObjectProvider<DefaultOpener> openers,
            ConfigurableApplicationContext context) {
        Corrosion global = Databases.global(corrosion, databases);
        CorrosionOptions opened = options.getIfUnique();
        boolean inDevelopment = opened != null
                && openers.stream().anyMatch(opener -> opener.development().hasCompleted(opened));
        boolean inTest = DevelopmentMode.isCalledByTest()
                || TestIsolation.find(Binder.get(context.getEnvironment())).isPresent();
        if (!inDevelopment && !inTest) {
            ExitAfterMain.watch(context, global, opened == null ? null : opened.database());
        }
        return new HandOverExitCode(global);
    }

    @Bean(destroyMethod = "close")
    @ConditionalOnMissingBean(Corrosion.class)
    RestartableCorrosion corrosion(
            CorrosionOptions options,
            CorrosionProperties properties,
            DatabaseProperties database,
            CorrosionOpener opener,
            ObjectProvider<SslBundles> bundles,
            ConfigurableApplicationContext context) {
        TestIsolation.of(context.getEnvironment()).ifPresent(test -> test.opens(options.database()));
        DatabaseLayout layout = database.layout(properties.schema().locations(), context);
        if (properties.schema().dryRun()) {
            throw new SchemaDryRun(options, layout, database, bundles.getIfAvailable()).run();
        }
        CorrosionOptions global = layout.global(options);
        return new RestartableCorrosion(
                () -> NodeOpener.open(global, opener), context::isClosed, HandOverTime.of(context.getEnvironment()));
    }

    @Bean(destroyMethod = "close")
    @Conditional(OnNamedDatabaseCondition.class)
    @ConditionalOnMissingBean
    NamedDatabases corrosionNamedDatabases(
            CorrosionProperties properties,
            ObjectProvider<CorrosionOptions> options,
            ObjectProvider<CorrosionOpener> opener,
            ObjectProvider<SslBundles> bundles,
            ConfigurableApplicationContext context) {
        if (!context.containsBean("corrosion")
                || !(context.getBean("corrosion") instanceof RestartableCorrosion global)) {
            throw new CorrosionException(
                    "corrosion.database.name and corrosion.database.held cannot be used with a Corrosion bean"
                            + " of the application: remove the bean, and change the options with a CorrosionOptionsCustomizer");
        }
        context.getBeanFactory().registerDependentBean("corrosion", "corrosionNamedDatabases");
        return NamedDatabases.open(
                global, options.getObject(), properties, opener.getObject(), bundles.getIfAvailable(), context);
    }

    @Bean
    @Conditional(OnNamedDatabaseCondition.class)
    @ConditionalOnMissingBean
    CorrosionDatabases corrosionDatabases(NamedDatabases named) {
        return named.databases();
    }

    /** The database of the application, on which template, DataSource and listeners are built. */
    @Bean(destroyMethod = "")
    @Primary
    @Conditional(OnNamedDatabaseCondition.Own.class)
    @ConditionalOnMissingBean(name = "corrosionDatabase")
    Corrosion corrosionDatabase(CorrosionDatabases databases, DatabaseProperties properties) {
        return Objects.requireNonNull(databases.named().get(properties.own()));
    }

    @Bean
    @ConditionalOnMissingBean
    LiveStreams corrosionLiveStreams() {
        return new LiveStreams();
    }

    @Bean
    @ConditionalOnMissingBean
    CorrosionConversions corrosionConversions(ObjectProvider<CorrosionJson> json) {
        return new CorrosionConversions(json.getIfAvailable(), List.of());
    }

    @Bean
    @ConditionalOnMissingBean
    CorrosionTemplate corrosionTemplate(
            Corrosion corrosion,
            LiveStreams liveStreams,
            CorrosionConversions conversions,
            ObjectProvider<ObservationRegistry> observations) {
        ObservationRegistry registry = observations.getIfUnique(() -> ObservationRegistry.NOOP);
        return new CorrosionTemplate(corrosion, liveStreams, conversions, new StatementObservations(registry));
    }

    @Bean
    @ConditionalOnMissingBean
    ReadinessGate corrosionReadinessGate(
            Corrosion corrosion,
            ObjectProvider<CorrosionOptions> options,
            CorrosionConnectionDetails connection,
            CorrosionProperties properties,
            ObjectProvider<CorrosionDatabases> databases) {
        return new ReadinessGate(
                Databases.global(corrosion, databases), bootstrap(options, connection), properties.readiness());
    }

    @Bean
    NodeReadiness corrosionNodeReadiness(
            Corrosion corrosion, ObjectProvider<CorrosionDatabases> databases, ApplicationContext context) {
        return new NodeReadiness(Databases.of(corrosion, databases), context);
    }

    /** Takes the place of Spring Boot's bean of this name. */
    @Bean
    @ConditionalOnLocalNode
    @ConditionalOnMissingBean(ApplicationAvailability.class)
    GatedAvailability applicationAvailability() {
        return new GatedAvailability();
    }

    static List<String> bootstrap(ObjectProvider<CorrosionOptions> options, CorrosionConnectionDetails connection) {
        CorrosionOptions opened = options.getIfAvailable();
        return opened == null ? connection.bootstrap() : opened.cluster().bootstrap();
    }

    @Bean
    @ConditionalOnMissingBean
    @ConditionalOnSetting("corrosion.backup.directory")
    BackupSchedule corrosionBackupSchedule(
            Corrosion corrosion, BackupProperties properties, ObjectProvider<CorrosionDatabases> databases) {
        return new BackupSchedule(Databases.global(corrosion, databases), properties, Clock.systemUTC());
    }

    @Bean
    @Conditional(OnNamedDatabaseCondition.class)
    @ConditionalOnMissingBean
    @ConditionalOnSetting("corrosion.backup.directory")
    DatabaseBackups corrosionDatabaseBackups(CorrosionDatabases databases, BackupProperties properties) {
        return new DatabaseBackups(databases, properties);
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "org.springframework.http.codec.ServerSentEvent")
    static class Web {

        @Bean
        @ConditionalOnMissingBean
        ServerSentEvents corrosionServerSentEvents(LiveStreams liveStreams) {
            return new ServerSentEvents(liveStreams);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(JsonMapper.class)
    static class Json {

        @Bean
        @ConditionalOnMissingBean
        CorrosionJson corrosionJson(ObjectProvider<JsonMapper> mapper) {
            return new JacksonJson(mapper.getIfUnique(JacksonJson::defaultMapper));
        }
    }
}
