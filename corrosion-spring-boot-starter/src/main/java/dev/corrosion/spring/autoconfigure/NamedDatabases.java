package dev.corrosion.spring.autoconfigure;

import dev.corrosion.CertificateSource;
import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.SchemaPlan;
import dev.corrosion.internal.OpeningException;
import dev.corrosion.spring.CorrosionDatabases;
import dev.corrosion.spring.autoconfigure.databases.DatabaseLayout;
import dev.corrosion.spring.autoconfigure.databases.DatabaseProperties;
import dev.corrosion.spring.autoconfigure.databases.NamedDatabaseException;
import dev.corrosion.spring.autoconfigure.databases.NamedNode;
import dev.corrosion.spring.autoconfigure.lifecycle.RestartableCorrosion;
import dev.corrosion.spring.autoconfigure.settings.BundleCertificates;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;

/** Owns the nodes of the named databases, or the client of one. They start after the global node, and stop before it. */
final class NamedDatabases implements SmartLifecycle, AutoCloseable {

    private final Corrosion global;
    private final Map<String, Corrosion> opened = new LinkedHashMap<>();
    private final Map<String, NamedNode> nodes = new HashMap<>();

    NamedDatabases(Corrosion global) {
        this.global = global;
    }

    /** Opens a node for each named database, or none. */
    static NamedDatabases open(
            Corrosion global,
            CorrosionOptions application,
            CorrosionProperties properties,
            CorrosionOpener opener,
            @Nullable SslBundles bundles,
            ConfigurableApplicationContext context) {
        DatabaseProperties named = DatabaseProperties.of(Binder.get(context.getEnvironment()));
        DatabaseLayout layout = new DatabaseLayout(named, properties.schema().locations(), context);
        boolean isTest = TestIsolation.of(context.getEnvironment()).isPresent();
        CorrosionProperties.Readiness readiness = properties.readiness();
        boolean failsAlone =
                readiness.failOnTimeout() && readiness.waitFor() != CorrosionProperties.Readiness.WaitFor.NOTHING;
        NamedDatabases databases = new NamedDatabases(global);
        try {
            for (DatabaseProperties.Held held : named.all()) {
                String name = held.name();
                String bundle = held.bundle();
                if (bundle != null) {
                    BundlePasswords.requireResolved(Binder.get(context.getEnvironment()), bundle);
                }
                CertificateSource certificates = bundle == null ? null : new BundleCertificates(bundle, bundles);
                NamedNode node = new NamedNode(name, global, application, named, readiness.timeout(), failsAlone);
                Supplier<Corrosion> open = () -> {
                    CorrosionOptions.Builder options =
                            layout.named(application, name).port(isTest && !name.equals(named.own()) ? 0 : held.port());
                    if (held.secret() != null || certificates != null) {
                        options.secret(held.secret())
                                .acceptedSecrets(held.acceptedSecrets())
                                .certificates(certificates);
                    }
                    return open(
                            name,
                            () -> node.open(
                                    besideGlobal(options, application, global),
                                    (all, holders) -> opener.openNamed(name, all, holders)));
                };
                databases.nodes.put(name, node);
                databases.add(name, new RestartableCorrosion(open, context::isClosed, node::pending));
            }
            return databases;
        } catch (RuntimeException e) {
            databases.close();
            throw e;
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

    private static Corrosion open(String name, Supplier<Corrosion> opener) {
        try {
            return opener.get();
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

    /** Returns whether other holders of a database may have had newer data when it was opened. */
    boolean hasOtherHolders(String name) {
        NamedNode node = nodes.get(name);
        return node != null && node.hasOtherHolders();
    }

    /** Returns what applies the schema files of each database again. */
    Map<String, Supplier<SchemaPlan>> reloaders(DatabaseLayout layout, Supplier<CorrosionOptions> application) {
        Map<String, Supplier<SchemaPlan>> reloaders = new HashMap<>();
        nodes.forEach((name, node) -> reloaders.put(name, () -> {
            CorrosionOptions now = application.get();
            Corrosion corrosion = Objects.requireNonNull(opened.get(name));
            List<CorrosionOptions.SchemaSource> schema = layout.schema(now, name);
            SchemaPlan plan = corrosion.migrate(schema, now.allowDestructiveSchema());
            node.reloaded(corrosion, schema);
            return plan;
        }));
        return reloaders;
    }

    private Stream<RestartableCorrosion> restartable() {
        return opened.values().stream()
                .filter(RestartableCorrosion.class::isInstance)
                .map(RestartableCorrosion.class::cast);
    }

    @Override
    public void start() {
        restartable().forEach(RestartableCorrosion::start);
    }

    @Override
    public void stop() {
        restartable().forEach(RestartableCorrosion::stop);
    }

    @Override
    public boolean isRunning() {
        return restartable().anyMatch(RestartableCorrosion::isRunning);
    }

    @Override
    public int getPhase() {
        return Integer.MIN_VALUE;
    }

    @Override
    public void close() {
        opened.values().forEach(Corrosion::close);
    }
}
