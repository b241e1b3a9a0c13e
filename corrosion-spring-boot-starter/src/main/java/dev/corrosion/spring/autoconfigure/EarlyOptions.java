package dev.corrosion.spring.autoconfigure;

import dev.corrosion.CorrosionOptions;
import dev.corrosion.Internal;
import dev.corrosion.Statement;
import dev.corrosion.spring.CorrosionSchema;
import dev.corrosion.spring.autoconfigure.databases.DatabaseProperties;
import dev.corrosion.spring.autoconfigure.opening.DevelopmentMode;
import dev.corrosion.spring.autoconfigure.opening.EarlyDatabase;
import dev.corrosion.spring.autoconfigure.settings.BundlePasswords;
import dev.corrosion.spring.autoconfigure.settings.CorrosionProperties;
import dev.corrosion.spring.autoconfigure.settings.SchemaFiles;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.ssl.PropertiesSslBundle;
import org.springframework.boot.autoconfigure.ssl.SslProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.core.io.ResourceLoader;
import org.springframework.core.io.support.PathMatchingResourcePatternResolver;

/**
 * Creates the options of the node before the application context exists, from configuration properties only. Beans that
 * would customize them ({@link CorrosionConnectionDetails}, {@link CorrosionOptionsCustomizer}, {@link
 * CorrosionSchema}) are not available yet.
 */
@Internal
public final class EarlyOptions {

    private static final String PREFIX = "corrosion";

    private EarlyOptions() {}

    /** Returns the path of the database file according to the properties of the binder. */
    public static Path database(Binder binder) {
        return properties(binder).node().database();
    }

    /**
     * Creates options equal to those of the application's node, except that destructive schema changes are not
     * allowed in a database that has only run alone. They would delete the tables that beans declare.
     *
     * @param applicationName name of the node if {@code corrosion.node.name} is not set
     * @param schema schema to apply in addition to the files of {@code corrosion.schema.locations}
     * @param requiresConfig see {@link ImportedConfig#isRequired}
     * @throws dev.corrosion.CorrosionException if a property is invalid or a schema file does not exist
     */
    public static CorrosionOptions of(
            Binder binder,
            @Nullable String applicationName,
            ResourceLoader resources,
            CorrosionSchema schema,
            boolean requiresConfig) {
        CorrosionProperties properties = properties(binder);
        CorrosionConnectionDetails connection = () -> properties.cluster().bootstrap();
        String bundle = properties.security().bundle();
        if (bundle != null) {
            BundlePasswords.requireResolved(binder, bundle);
        }
        boolean allowsDestructive = properties.schema().allowDestructive() && !hasOnlyRunAlone(database(binder));
        CorrosionOptions options = new OptionsFactory(
                        properties, binder, applicationName, connection, () -> bundles(binder, resources))
                .options(
                        new SchemaFiles(new PathMatchingResourcePatternResolver(resources)),
                        Stream.of(schema),
                        Stream.of(builder -> builder.allowDestructiveSchema(allowsDestructive)),
                        requiresConfig,
                        CorrosionOptions.Builder::build);
        return DatabaseProperties.of(binder)
                .layout(properties.schema().locations(), new PathMatchingResourcePatternResolver(resources))
                .global(options);
    }

    private static boolean hasOnlyRunAlone(Path database) {
        Statement clustered = Statement.of("SELECT 1 FROM __corrosion_meta WHERE name = 'clustered'");
        return EarlyDatabase.read(database, "__corrosion_schema", clustered)
                .filter(List::isEmpty)
                .isPresent();
    }

    /**
     * Returns the database files to read where neither an agent nor a peer may be contacted: in a test and in a build its own, in development mode
     * those of the running applications and then its own. They need not exist. Otherwise the list is empty.
     */
    public static List<Path> localDatabases(Binder binder) {
        if (EarlyDatabase.isBuildTime()) {
            return List.of(database(binder)); // which is not read either
        }
        Optional<Path> ofTest = TestIsolation.privateDatabase(binder);
        if (ofTest.isPresent()) {
            return List.of(ofTest.get());
        }
        CorrosionProperties properties = properties(binder);
        if (EarlyAgent.isUsed(binder)
                || properties.security().secret() != null
                || properties.security().bundle() != null) {
            return List.of();
        }
        OnLocalNodeCondition.requireNode();
        return new DevelopmentMode(binder)
                .databases(OptionsFactory.location(properties).build());
    }

    /** Returns only what {@link dev.corrosion.Corrosion#preload(CorrosionOptions)} uses. */
    public static CorrosionOptions forPreload(Binder binder) {
        var node = binder.bindOrCreate(PREFIX + ".node", CorrosionProperties.Node.class);
        var security = binder.bindOrCreate(PREFIX + ".security", CorrosionProperties.Security.class);
        CorrosionOptions.Builder options = CorrosionOptions.builder().database(node.database());
        if (security.bundle() == null) {
            options.secret(security.secret()).acceptedSecrets(security.acceptedSecrets());
        }
        return options.build();
    }

    private static CorrosionProperties properties(Binder binder) {
        return binder.bindOrCreate(PREFIX, CorrosionProperties.class);
    }

    static SslBundles bundles(Binder binder, ResourceLoader resources) {
        SslProperties ssl = binder.bindOrCreate("spring.ssl", SslProperties.class);
        DefaultSslBundleRegistry registry = new DefaultSslBundleRegistry();
        ssl.getBundle()
                .getPem()
                .forEach((name, pem) -> registry.registerBundle(name, PropertiesSslBundle.get(pem, resources)));
        ssl.getBundle()
                .getJks()
                .forEach((name, jks) -> registry.registerBundle(name, PropertiesSslBundle.get(jks, resources)));
        return registry;
    }
}
