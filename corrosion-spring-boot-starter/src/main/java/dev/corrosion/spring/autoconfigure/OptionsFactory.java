package dev.corrosion.spring.autoconfigure;

import dev.corrosion.CorrosionException;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.IpNetwork;
import dev.corrosion.internal.BuiltInSchemas;
import dev.corrosion.internal.DatabaseNames;
import dev.corrosion.internal.ReadyNodesName;
import dev.corrosion.spring.CorrosionSchema;
import dev.corrosion.spring.autoconfigure.databases.DatabaseProperties;
import dev.corrosion.spring.autoconfigure.settings.BundleCertificates;
import dev.corrosion.spring.autoconfigure.settings.PropertyCheck;
import dev.corrosion.spring.autoconfigure.settings.SchemaFiles;
import java.util.List;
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
    private final String readyNodes;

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
        // The components of the public record of the properties are fixed.
        this.readyNodes = binder.bind(ReadyNodesName.PROPERTY, String.class)
                .orElseGet(() -> "")
                .strip();
    }

    /** Checks the properties, and returns the options that say where the node and its cluster are. */
    static CorrosionOptions.Builder location(CorrosionProperties properties) {
        PropertyRules.check(properties);
        CorrosionProperties.Cluster cluster = properties.cluster();
        return CorrosionOptions.builder()
                .database(properties.node().database())
                .clusterId(cluster.id())
                .host(cluster.host())
                .port(cluster.port())
                .advertisedHost(cluster.advertisedHost())
                .bootstrap(cluster.bootstrap())
                .networks(cluster.network().stream().map(IpNetwork::parse).toList());
    }

    /** @param requiresConfig see {@link ImportedConfig#isRequired} */
    CorrosionOptions options(
            SchemaFiles files,
            Stream<CorrosionSchema> contributed,
            Stream<CorrosionOptionsCustomizer> customizers,
            boolean requiresConfig,
            Function<CorrosionOptions.Builder, CorrosionOptions> build) {

        CorrosionProperties.Cluster cluster = properties.cluster();
        String name = properties.node().name();
        CorrosionOptions.Builder options = location(properties)
                .name(name != null ? name : applicationName)
                .application(applicationName)
                .region(properties.node().region())
                .bootstrap(seeds())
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
                DataDirectories.leaveDevelopmentMode(configured.database());
            }
            return build.apply(options);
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

    private List<String> seeds() {
        List<String> seeds = List.copyOf(connection.bootstrap());
        if (readyNodes.isEmpty() || seeds.isEmpty()) {
            return seeds;
        }
        PropertyCheck check = new PropertyCheck("corrosion.readiness.");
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
        return Stream.concat(seeds.stream(), Stream.of(ReadyNodesName.PREFIX + readyNodes))
                .toList();
    }
}
