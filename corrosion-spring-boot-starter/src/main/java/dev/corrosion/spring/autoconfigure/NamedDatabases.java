package dev.corrosion.spring.autoconfigure;

import dev.corrosion.CertificateSource;
import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.SchemaPlan;
import dev.corrosion.internal.LogContext;
import dev.corrosion.internal.OpeningException;
import dev.corrosion.internal.Pool;
import dev.corrosion.named.DatabaseLayout;
import dev.corrosion.named.NamedDatabase;
import dev.corrosion.named.NamedDatabaseException;
import dev.corrosion.named.NamedNode;
import dev.corrosion.spring.CorrosionDatabases;
import dev.corrosion.spring.CorrosionTemplate;
import dev.corrosion.spring.autoconfigure.databases.DatabaseProperties;
import dev.corrosion.spring.autoconfigure.lifecycle.CorrosionOpener;
import dev.corrosion.spring.autoconfigure.lifecycle.RestartableCorrosion;
import dev.corrosion.spring.autoconfigure.readiness.ReadinessGate;
import dev.corrosion.spring.autoconfigure.settings.BundleCertificates;
import dev.corrosion.spring.autoconfigure.settings.BundlePasswords;
import dev.corrosion.spring.autoconfigure.settings.CorrosionProperties;
import dev.corrosion.spring.autoconfigure.settings.TrainingRun;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.ConfigurableApplicationContext;

/** Opens the nodes of the named databases, or holds the client of one. */
final class NamedDatabases implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(NamedDatabases.class);

    private final Corrosion global;
    private final Map<String, Corrosion> opened = new LinkedHashMap<>();
    private final Map<String, NamedNode> nodes = new ConcurrentHashMap<>();

    /** Called for each database before any is closed. */
    private final Consumer<Corrosion> closing;

    NamedDatabases(Corrosion global) {
        this(global, database -> {});
    }

    private NamedDatabases(Corrosion global, Consumer<Corrosion> closing) {
        this.global = global;
        this.closing = closing;
    }

    /** Opens a node for each named database, or none. */
    static NamedDatabases open(
            RestartableCorrosion global,
            CorrosionOptions application,
            CorrosionProperties properties,
            CorrosionOpener opener,
            @Nullable SslBundles bundles,
            ConfigurableApplicationContext context) {
        DatabaseProperties named = DatabaseProperties.of(Binder.get(context.getEnvironment()));
        DatabaseLayout layout = named.layout(properties.schema().locations(), context);
        boolean isTest = TestIsolation.of(context.getEnvironment()).isPresent();
        CorrosionProperties.Readiness readiness = properties.readiness();
        boolean failsAlone = readiness.failOnTimeout()
                && ReadinessGate.condition(readiness, global) != CorrosionProperties.Readiness.WaitFor.NOTHING;
        NamedDatabases databases =
                new NamedDatabases(global, database -> finishCalls(context.getBeanFactory(), database));
        try {
            for (DatabaseProperties.Held held : named.all()) {
                String name = held.name();
                String bundle = TrainingRun.isActive() ? null : held.bundle();
                if (bundle != null) {
                    BundlePasswords.requireResolved(Binder.get(context.getEnvironment()), bundle);
                }
                CertificateSource certificates = bundle == null ? null : new BundleCertificates(bundle, bundles);
                NamedDatabase database = new NamedDatabase(
                        name,
                        global,
                        named.existingTables(),
                        named.forget(),
                        readiness.timeout(),
                        failsAlone,
                        Pool.elastic(),
                        new SecureRandom());
                Supplier<Corrosion> open = () -> {
                    CorrosionOptions.Builder options =
                            layout.named(application, name).port(isTest && !name.equals(named.own()) ? 0 : held.port());
                    secure(options, held, certificates);
                    NamedNode node = new NamedNode(
                            database, besideGlobal(TrainingRun.confine(options, name), application, global));
                    databases.nodes.put(name, node);
                    return start(name, node, name.equals(named.own()), opener);
                };
                databases.add(name, global.openAnother(open));
            }
            return databases;
        } catch (RuntimeException e) {
            databases.close();
            throw e;
        }
    }

    /** Replaces the security of the cluster by that of the database, if it has its own. */
    static CorrosionOptions.Builder secure(
            CorrosionOptions.Builder options, DatabaseProperties.Held held, @Nullable CertificateSource certificates) {
        return held.secret() == null && certificates == null
                ? options
                : options.secret(held.secret())
                        .acceptedSecrets(held.acceptedSecrets())
                        .certificates(certificates);
    }

    /** Spring may close a held database before the template bean, whose calls by {@code forDatabase} would then fail. */
    private static void finishCalls(ConfigurableListableBeanFactory beans, Corrosion database) {
        for (String name : beans.getBeanNamesForType(CorrosionTemplate.class, false, false)) {
            if (beans.containsSingleton(name) && beans.getSingleton(name) instanceof CorrosionTemplate template) {
                template.closeTemplateOf(database);
            }
        }
    }

    /** The global node has chosen its address with the seed nodes of the cluster, which a named one does not have. */
    private static CorrosionOptions.Builder besideGlobal(
            CorrosionOptions.Builder options, CorrosionOptions application, Corrosion global) {
        CorrosionOptions.Cluster cluster = application.cluster();
        String host = global.status().address().getAddress().getHostAddress();
        if (cluster.advertisedHost() == null) {
            options.advertisedHost(host);
        }
        return !application.secured() && cluster.host() == null ? options.host(host) : options;
    }

    /** The application's own database has the data when this returns; a held one gets it in the background. */
    private static Corrosion start(String name, NamedNode node, boolean isOwn, CorrosionOpener opener) {
        CorrosionOptions options = Objects.requireNonNull(node.options().block());
        Corrosion opened = open(name, () -> opener.openNamed(name, options, node.registry()));
        try {
            (isOwn ? node.start(opened) : node.startInBackground(opened)).block();
            log.info(
                    "Database {} started on port {}, in {}",
                    name,
                    opened.status().address().getPort(),
                    options.database());
            return opened;
        } catch (RuntimeException e) {
            opened.close();
            node.abandon();
            throw e;
        }
    }

    private static Corrosion open(String name, Supplier<Corrosion> opener) {
        try {
            return LogContext.of(name).call(opener);
        } catch (OpeningException e) {
            if (e.reason() != OpeningException.Reason.CERTIFICATES) {
                throw e;
            }
            throw new NamedDatabaseException(
                    name,
                    "has a node of its own, with another actor ID than the global one: " + e.getMessage(),
                    "Give it a certificate (corrosion.database.bundle) or a secret (corrosion.database.secret) of its own.");
        }
    }

    void add(String name, Corrosion corrosion) {
        opened.put(name, corrosion);
    }

    CorrosionDatabases databases() {
        return new CorrosionDatabases(global, opened);
    }

    /** Returns what applies the schema files of each database again. */
    Map<String, Supplier<SchemaPlan>> reloaders(DatabaseLayout layout, Supplier<CorrosionOptions> application) {
        Map<String, Supplier<SchemaPlan>> reloaders = new HashMap<>();
        nodes.keySet()
                .forEach(name -> reloaders.put(name, () -> {
                    CorrosionOptions now = application.get();
                    Corrosion corrosion = Objects.requireNonNull(opened.get(name));
                    List<CorrosionOptions.SchemaSource> schema = layout.schema(now, name);
                    SchemaPlan plan = corrosion.migrate(schema, now.allowDestructiveSchema());
                    Objects.requireNonNull(nodes.get(name))
                            .reloaded(corrosion, schema)
                            .block();
                    return plan;
                }));
        return reloaders;
    }

    @Override
    public void close() {
        try {
            opened.values().forEach(closing);
        } finally {
            // A node stays until its stopping peers close theirs. In different orders, two applications would wait for
            // each other.
            new TreeMap<>(opened).values().forEach(Corrosion::close);
        }
    }
}
