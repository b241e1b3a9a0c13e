package dev.corrosion.spring.autoconfigure;

import dev.corrosion.CorrosionException;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.SchemaException;
import dev.corrosion.internal.SchemaVerdict;
import dev.corrosion.named.DatabaseLayout;
import dev.corrosion.named.ExistingTables;
import dev.corrosion.named.HolderAddresses;
import dev.corrosion.named.NamedDatabaseException;
import dev.corrosion.node.NodeProvider;
import dev.corrosion.spring.autoconfigure.databases.DatabaseProperties;
import dev.corrosion.spring.autoconfigure.lifecycle.SchemaDryRunException;
import dev.corrosion.spring.autoconfigure.opening.DataDirectories;
import dev.corrosion.spring.autoconfigure.settings.BundleCertificates;
import dev.corrosion.sql.SqlNames;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.ssl.SslBundles;

/** Checks the schema of each database of the application, in the order in which a start opens them, and logs the plans. */
final class SchemaDryRun {

    private static final Logger log = LoggerFactory.getLogger(SchemaDryRun.class);

    private final NodeProvider nodes = new NodeProvider();
    private final CorrosionOptions application;
    private final CorrosionOptions global;
    private final DatabaseLayout layout;
    private final DatabaseProperties named;
    private final @Nullable SslBundles bundles;
    private final List<CorrosionException> refusals = new ArrayList<>();
    private final List<String> failures = new ArrayList<>();

    SchemaDryRun(
            CorrosionOptions application,
            DatabaseLayout layout,
            DatabaseProperties named,
            @Nullable SslBundles bundles) {
        this.application = application;
        this.global = layout.global(application);
        this.layout = layout;
        this.named = named;
        this.bundles = bundles;
    }

    /**
     * Returns what ends the start.
     *
     * @throws SchemaException if there is no plan, since the schema is invalid or does not fit the local database
     */
    SchemaDryRunException run() {
        SchemaVerdict verdict = check(global);
        Optional.ofNullable(verdict.plan().cluster().failure()).ifPresent(failures::add);
        if (!verdict.isAnswered() && failures.isEmpty()) {
            log.info("There are no seed nodes, so the schema is checked only against the data directory");
        }
        named.all().forEach(held -> checkNamed(held, verdict.isAnswered()));
        if (!refusals.isEmpty()) {
            return SchemaDryRunException.refused(refusals.get(0));
        }
        return failures.isEmpty()
                ? SchemaDryRunException.admitted()
                : SchemaDryRunException.undecided(String.join(". Also, ", failures));
    }

    private SchemaVerdict check(CorrosionOptions options) {
        // An unrelated node may have the address of a member of development mode by now.
        SchemaVerdict verdict = nodes.dryRun(options, !DataDirectories.isShared(options.database()));
        log.info("Schema dry run for database {}:\n{}", options.database(), verdict.plan());
        Optional.ofNullable(verdict.refusal()).ifPresent(refusals::add);
        return verdict;
    }

    private void checkNamed(DatabaseProperties.Held held, boolean hasCluster) {
        Optional<List<String>> holders = hasCluster
                ? HolderAddresses.find(
                        held.name(), named.forget(), (table, query) -> nodes.queryCluster(global, table, query))
                : Optional.of(List.of());
        String bundle = held.bundle();
        CorrosionOptions.Builder options = NamedDatabases.secure(
                        layout.named(application, held.name()),
                        held,
                        bundle == null ? null : new BundleCertificates(bundle, bundles))
                .bootstrap(holders.orElse(List.of()));
        if (!application.secured() && application.cluster().host() == null) {
            options.host(InetAddress.getLoopbackAddress().getHostAddress()); // like the global node
        }
        List<String> addresses = options.build().cluster().bootstrap();
        SchemaVerdict verdict = check(options.build());
        if (!verdict.isAnswered() && holders.isEmpty()) {
            failures.add("no seed node has told the holders of the database " + held.name()
                    + ", as those of an older release of Corrosion do not");
        } else if (!verdict.isAnswered() && !addresses.isEmpty()) {
            failures.add("no holder of the database " + held.name() + " has answered at " + addresses
                    + ". They need the same corrosion.database.secret");
        } else if (held.name().equals(named.own())
                && named.existingTables() == ExistingTables.REFUSE
                && !verdict.newTables().isEmpty()) {
            List<String> filled = nodes.tablesWithRows(global, verdict.newTables()).stream()
                    .map(SqlNames::lower)
                    .sorted()
                    .toList();
            if (!filled.isEmpty()) {
                refusals.add(NamedDatabaseException.withoutRows(held.name(), filled));
            }
        }
    }
}
