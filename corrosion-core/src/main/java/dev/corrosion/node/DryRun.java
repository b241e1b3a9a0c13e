package dev.corrosion.node;

import dev.corrosion.ActorId;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Row;
import dev.corrosion.SchemaException;
import dev.corrosion.SchemaPlan;
import dev.corrosion.Statement;
import dev.corrosion.crdt.replica.OwnActor;
import dev.corrosion.internal.SchemaVerdict;
import dev.corrosion.node.antientropy.SchemaInquiry;
import dev.corrosion.node.antientropy.SchemaInquiry.Findings;
import dev.corrosion.node.antientropy.SyncMarks;
import dev.corrosion.node.lookups.RemoteTable;
import dev.corrosion.node.members.SeedResolver;
import dev.corrosion.node.runtime.DeafListener;
import dev.corrosion.node.security.WriteGuard;
import dev.corrosion.protocol.membership.MemberRecord;
import dev.corrosion.schema.ClusterMark;
import dev.corrosion.schema.ClusterTables;
import dev.corrosion.schema.EmptyTables;
import dev.corrosion.schema.ProposedSchema;
import dev.corrosion.schema.SchemaMigration;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.store.ReadTask;
import dev.corrosion.transport.Transport;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds out what {@link SchemaCheck} and the migration would do at a start, without joining the cluster or writing a file. A node may be
 * running with the same options.
 */
final class DryRun {

    private final ProcessHost host;
    private final CorrosionOptions options;
    private final Duration patience;
    private final ProposedSchema schema;

    /**
     * @param patience how long seed nodes may stay silent
     * @throws SchemaException if the schema is invalid
     */
    DryRun(ProcessHost host, CorrosionOptions options, Duration patience) {
        this.host = host;
        this.options = options;
        this.patience = patience;
        this.schema = new ProposedSchema(
                options.schema(), options.application(), host.clock().instant());
    }

    /** See {@link dev.corrosion.Corrosion#plan}. */
    SchemaPlan plan() {
        SchemaCheck.Local local = local(false);
        Findings findings = explore(local, true, local.admission().tables());
        objection(findings, true).ifPresent(objection -> {
            throw new SchemaException(objection);
        });
        return plan(local, findings);
    }

    /**
     * @param asksRemembered whether the members of the database's last run are asked too
     * @throws SchemaException what the start would throw, if the database cannot be migrated at all
     */
    SchemaVerdict verdict(boolean asksRemembered) {
        SchemaCheck.Local local = local(options.allowDestructiveSchema());
        Findings findings = explore(local, asksRemembered, local.admission().tables());
        SchemaException refusal = null;
        try {
            new SchemaInquiry(host, local.admission(), local.tables()).require(findings);
            migration(true);
        } catch (SchemaException e) {
            refusal = e;
        }
        ClusterTables known =
                findings.known().plus(read(ClusterTables::readIfPresent).all());
        List<String> newTables = local.admission().tables().stream()
                .filter(table -> !declares(known, table))
                .toList();
        try {
            return new SchemaVerdict(plan(local, findings), refusal, findings.answered(), newTables);
        } catch (SchemaException e) {
            throw refusal == null ? e : refusal;
        }
    }

    private SchemaPlan plan(SchemaCheck.Local local, Findings findings) {
        List<String> seeds = options.cluster().bootstrap();
        Optional<String> objection = objection(findings, false);
        SchemaPlan.Comparison comparison = new SchemaPlan.Comparison(
                findings.answered() ? local.admission().changes(findings.known(), findings.members()) : List.of(),
                !objection.equals(objection(findings, true)),
                findings.answered() || seeds.isEmpty()
                        ? null
                        : "no node that knows its tables has answered at " + String.join(", ", seeds));
        return new SchemaPlan(migration(false).steps(), comparison);
    }

    private Optional<String> objection(Findings findings, boolean allowDestructive) {
        return local(allowDestructive).admission().objection(findings.known(), findings.members());
    }

    private SchemaPlan migration(boolean refuses) {
        return read(connection -> SchemaMigration.planStart(
                connection,
                schema,
                options.allowDestructiveSchema(),
                ClusterMark.isClustered(connection) && SyncMarks.isJoining(connection),
                refuses));
    }

    /** Returns those of the tables that have rows: in the cluster, or here if no member answers. */
    List<String> withRows(List<String> tables) {
        Findings findings = explore(local(false), false, tables);
        ClusterTables known = findings.answered() ? findings.known() : read(ClusterTables::readIfPresent);
        Set<String> empty = findings.answered()
                ? findings.members().emptyTables()
                : read(connection -> EmptyTables.among(connection, tables));
        return tables.stream()
                .filter(table -> declares(known, table) && !empty.contains(table))
                .toList();
    }

    private static boolean declares(ClusterTables known, String table) {
        return known.all().stream().anyMatch(one -> SqlNames.same(one.shape().name(), table));
    }

    /** Runs a query on one small table of a seed node; see {@link RemoteTable#query}. */
    Optional<List<Row>> query(String table, Statement query) {
        List<InetSocketAddress> addresses = addresses(List.of());
        if (addresses.isEmpty()) {
            return Optional.empty();
        }
        try (Transport transport = host.openVisitor(options)) {
            transport.start(new DeafListener());
            WriteGuard guard = guard(transport);
            return new RemoteTable(host, transport, table, peer -> guard.mayWrite(peer.credentials(), table))
                    .query(query, addresses, patience);
        }
    }

    private Findings explore(SchemaCheck.Local local, boolean asksRemembered, List<String> tables) {
        SchemaInquiry inquiry = new SchemaInquiry(host, local.admission(), local.tables());
        List<InetSocketAddress> addresses = addresses(asksRemembered ? local.members() : List.of());
        if (addresses.isEmpty()) {
            return inquiry.alone();
        }
        Duration wait = options.cluster().bootstrap().isEmpty() ? SchemaCheck.patience(local) : patience;
        try (Transport transport = host.openVisitor(options)) {
            return inquiry.explore(transport, guard(transport), addresses, wait, tables, owner());
        }
    }

    private List<InetSocketAddress> addresses(List<MemberRecord> remembered) {
        CorrosionOptions.Cluster cluster = options.cluster();
        try (SeedResolver seeds = new SeedResolver(
                cluster.bootstrap(), cluster.readyNodes(), null, host.names(), host.newExecutor("seeds", 1, 1))) {
            return SchemaCheck.addresses(host, seeds, patience, remembered);
        }
    }

    private WriteGuard guard(Transport transport) {
        return SchemaCheck.guard(options, transport, host.newActorId());
    }

    private SchemaCheck.Local local(boolean allowDestructive) {
        return read(connection -> SchemaCheck.read(connection, schema, allowDestructive, OwnActor.idIn(connection)));
    }

    private @Nullable ActorId owner() {
        return read(connection -> Optional.ofNullable(OwnActor.idIn(connection)))
                .orElse(null);
    }

    private <T> T read(ReadTask<T> task) {
        return SchemaMigration.read(options.database(), task);
    }
}
