package dev.corrosion.spring.autoconfigure;

import dev.corrosion.CorrosionException;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.DurationRange;
import dev.corrosion.OptionCheck;
import dev.corrosion.OptionCheck.InvalidOptionException;
import dev.corrosion.internal.BuiltInSchemas;
import dev.corrosion.internal.DatabaseNames;
import dev.corrosion.spring.CorrosionSchema;
import dev.corrosion.spring.autoconfigure.databases.DatabaseProperties;
import dev.corrosion.spring.autoconfigure.opening.DataDirectories;
import dev.corrosion.spring.autoconfigure.settings.BundleCertificates;
import dev.corrosion.spring.autoconfigure.settings.CorrosionProperties;
import dev.corrosion.spring.autoconfigure.settings.MissingUnits;
import dev.corrosion.spring.autoconfigure.settings.PropertyCheck;
import dev.corrosion.spring.autoconfigure.settings.SchemaFiles;
import dev.corrosion.spring.autoconfigure.settings.TrainingRun;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.ssl.SslBundles;

/** Creates the options of the node from the properties and the beans that extend them. */
final class OptionsFactory {

    private final CorrosionProperties properties;
    private final @Nullable String applicationName;
    private final CorrosionConnectionDetails connection;
    private final Supplier<@Nullable SslBundles> bundles;
    private final Binder binder;

    OptionsFactory(
            CorrosionProperties properties,
            Binder binder,
            @Nullable String applicationName,
            CorrosionConnectionDetails connection,
            Supplier<@Nullable SslBundles> bundles) {
        this.properties = properties;
        this.applicationName = applicationName;
        this.connection = connection;
        this.bundles = bundles;
        this.binder = binder;
    }

    /** Returns the options that say where the node and its cluster are. */
    static CorrosionOptions.Builder location(CorrosionProperties properties) {
        CorrosionProperties.Cluster cluster = properties.cluster();
        return CorrosionOptions.builder()
                .database(properties.node().database())
                .clusterId(cluster.id())
                .host(cluster.host())
                .port(cluster.port())
                .advertisedHost(cluster.advertisedHost())
                .bootstrap(cluster.bootstrap())
                .networks(cluster.networks());
    }

    /** @param requiresConfig see {@link ImportedConfig#isRequired} */
    CorrosionOptions options(
            SchemaFiles files,
            Stream<CorrosionSchema> contributed,
            Stream<CorrosionOptionsCustomizer> customizers,
            boolean requiresConfig,
            Function<CorrosionOptions.Builder, CorrosionOptions> build) {

        MissingUnits.refuse(binder, "corrosion", CorrosionProperties.class);
        properties.listener().check();
        PropertyCheck.below("corrosion.readiness.")
                .within(DurationRange.TIMEOUT, "timeout", properties.readiness().timeout());
        CorrosionProperties.Cluster cluster = properties.cluster();
        List<String> seeds = connection.bootstrap();
        String name = properties.node().name();
        CorrosionOptions.Builder options = location(properties)
                .name(name != null ? name : applicationName)
                .application(applicationName)
                .region(properties.node().region())
                .bootstrap(seeds, readyNodes(seeds))
                .secret(properties.security().secret())
                .acceptedSecrets(properties.security().acceptedSecrets())
                .revoked(properties.security().revoked())
                .revokedFile(properties.security().revokedFile())
                .syncInterval(cluster.syncInterval())
                .verifyInterval(cluster.verifyInterval())
                .maxBytesPerSecond(cluster.maxBytesPerSecond().toBytes())
                .synchronous(properties.store().synchronous())
                .writeTimeout(properties.store().writeTimeout())
                .queryTimeout(properties.store().queryTimeout())
                .tombstoneRetention(properties.store().tombstoneRetention())
                .keepIdentity(properties.store().keepIdentity())
                .allowDestructiveSchema(properties.schema().allowDestructive());
        if (properties.readiness().waitFor() == CorrosionProperties.Readiness.WaitFor.SYNCED) {
            options.waitForSync(properties.readiness().timeout());
        }
        files.read(properties.schema().locations()).forEach(options::schema);
        contributed.forEach(schema -> options.schema(schema.name(), schema.sql()));
        String bundle = properties.security().bundle();
        if (bundle != null && !TrainingRun.isActive()) {
            options.certificates(new BundleCertificates(bundle, bundles.get()));
        }
        try {
            properties.datasource().options(); // so that an invalid timeout shows before a DataSource is turned on
            options.membership(cluster.membership().options())
                    .subscriptions(properties.subscription().limits())
                    .writeRules(properties.security().writeRules().stream()
                            .map(CorrosionProperties.WriteRule::rule)
                            .toList());
            customizers.forEach(customizer -> customizer.customize(options));
            CorrosionOptions configured =
                    TrainingRun.confine(options, DatabaseNames.GLOBAL).build();
            if (waitsByDefault(configured, requiresConfig)) {
                options.waitForSync(properties.readiness().timeout());
            }
            if (configured.secured() || !configured.cluster().bootstrap().isEmpty()) {
                DataDirectories.requireUnshared(configured.database());
                if (!properties.schema().dryRun()) {
                    DataDirectories.leaveDevelopmentMode(configured.database());
                }
            }
            return build.apply(options);
        } catch (InvalidOptionException e) {
            throw PropertyCheck.failure(e);
        } catch (IllegalArgumentException e) {
            throw new CorrosionException("Invalid configuration properties: " + e.getMessage(), e);
        }
    }

    /** The global database lists the holders of a named one, which would otherwise begin empty. */
    private boolean waitsByDefault(CorrosionOptions options, boolean requiresConfig) {
        return properties.readiness().waitFor() == null
                && options.waitForSync() == null
                && !options.cluster().bootstrap().isEmpty()
                && TestIsolation.find(binder).isEmpty()
                && (requiresConfig
                        || BuiltInSchemas.hasOwnTables(options)
                        || !DatabaseProperties.of(binder).all().isEmpty());
    }

    private @Nullable String readyNodes(List<String> seeds) {
        String readyNodes = Objects.requireNonNullElse(properties.readiness().readyNodes(), "")
                .strip();
        if (readyNodes.isEmpty() || seeds.isEmpty()) {
            return null;
        }
        OptionCheck check = PropertyCheck.below("corrosion.readiness.");
        check.require(
                properties.readiness().waitFor() == CorrosionProperties.Readiness.WaitFor.SYNCED,
                "ready-nodes",
                readyNodes,
                "needs corrosion.readiness.wait-for=synced");
        check.require(
                !seeds.equals(List.of(readyNodes)),
                "ready-nodes",
                readyNodes,
                "must differ from corrosion.cluster.bootstrap, which also lists the nodes that are starting");
        return readyNodes;
    }
}
