package dev.corrosion.node;

import dev.corrosion.ActorId;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Member;
import dev.corrosion.SchemaException;
import dev.corrosion.crdt.replica.HiddenRows;
import dev.corrosion.crdt.replica.Replica;
import dev.corrosion.internal.SeedRegistry;
import dev.corrosion.node.antientropy.SchemaInquiry;
import dev.corrosion.node.antientropy.SyncMarks;
import dev.corrosion.node.members.MemberStore;
import dev.corrosion.node.members.SeedResolver;
import dev.corrosion.node.runtime.ClusterBinding;
import dev.corrosion.node.runtime.Futures;
import dev.corrosion.node.runtime.Host;
import dev.corrosion.node.runtime.NodeCounters;
import dev.corrosion.node.security.NodeSecurity;
import dev.corrosion.node.security.WriteGuard;
import dev.corrosion.protocol.TableDeclaration;
import dev.corrosion.protocol.membership.MemberRecord;
import dev.corrosion.schema.Admission;
import dev.corrosion.schema.ClusterMark;
import dev.corrosion.schema.ClusterTables;
import dev.corrosion.schema.EmptyTables;
import dev.corrosion.schema.ProposedSchema;
import dev.corrosion.schema.UnadmittedTables;
import dev.corrosion.store.Database;
import dev.corrosion.transport.Transport;
import java.net.InetSocketAddress;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Has the new tables of a schema admitted at the start. A start without new declarations asks nobody. */
record SchemaCheck(
        CorrosionOptions options,
        Host host,
        ClusterBinding binding,
        SeedResolver seeds,
        @Nullable SeedRegistry registry) {

    private static final Duration NAMES_PATIENCE = Duration.ofSeconds(2);

    /** Members of the last run that are asked besides the seed nodes. */
    private static final int MAX_REMEMBERED = 8;

    /** What the database has to say about a schema. */
    record Local(Admission admission, SchemaInquiry.Stored tables, List<MemberRecord> members) {}

    /**
     * Returns the admission if it is left to the running node, because no member has answered.
     *
     * @throws SchemaException if the schema is refused
     */
    Optional<Admission> run(ProposedSchema schema, Database database, Replica replica) {
        Local local = Futures.join(database.writeInternal(connection -> read(
                connection,
                schema,
                options.allowDestructiveSchema(),
                replica.own().id())));
        Admission admission = local.admission();
        if (!admission.needsDecision()) {
            return Optional.empty();
        }
        if (registry != null) {
            registry.awaitTurn();
        }
        SchemaInquiry inquiry = new SchemaInquiry(host, admission, local.tables());
        List<InetSocketAddress> addresses =
                host.canAwait() ? addresses(host, seeds, NAMES_PATIENCE, local.members()) : List.of();
        boolean decided = false;
        if (addresses.isEmpty()) {
            inquiry.require(inquiry.alone());
        } else {
            // The node gets a transport of its own, since a long migration may come in between.
            try (Transport transport =
                    host.openTransport(options, binding, replica.own().id())) {
                decided = inquiry.ask(
                        transport, guard(options, transport, replica.own().id()), addresses, patience(local));
            } catch (SchemaException e) {
                recordRefusal(schema, database);
                throw e;
            }
        }
        return decided || (admission.news().isEmpty() && !admission.hasLeftovers())
                ? Optional.empty()
                : Optional.of(admission.later(local.tables().admitted()));
    }

    /** If this release has served undecided, the one that corrects it must not pass it on as admitted. */
    private static void recordRefusal(ProposedSchema schema, Database database) {
        CompletableFuture<Boolean> recorded = database.writeInternal(connection -> ClusterMark.isClustered(connection)
                && !UnadmittedTables.countAsAdmitted(connection, schema)
                && UnadmittedTables.markRefused(connection));
        Futures.join(recorded.exceptionally(failure -> false)); // the refusal is the error to show
    }

    /** A node with data serves before it could be refused later, so it is worth waiting for a doubtful change. */
    static Duration patience(Local local) {
        return local.members().stream().anyMatch(MemberRecord::isPresent)
                        && !Stream.of(local.tables().admitted(), local.tables().binding())
                                .allMatch(local.admission()::isCertain)
                ? SchemaInquiry.LONG_PATIENCE
                : SchemaInquiry.SHORT_PATIENCE;
    }

    /** Only reads. */
    static Local read(Connection connection, ProposedSchema schema, boolean allowDestructive, @Nullable ActorId self)
            throws SQLException {
        boolean clustered = ClusterMark.isClustered(connection);
        // A release that hides rows stops its rollout, so it is no baseline for an instance on an empty directory
        // either.
        ClusterTables all = ClusterTables.readIfPresent(connection).withoutOwn(HiddenRows.tablesIn(connection));
        List<TableDeclaration> unadmitted = clustered ? UnadmittedTables.declarations(connection) : all.all();
        List<TableDeclaration> unbinding =
                clustered ? UnadmittedTables.unbinding(connection, SyncMarks.isJoining(connection)) : all.all();
        if (clustered && UnadmittedTables.countAsAdmitted(connection, schema)) {
            unadmitted = List.of();
            unbinding = List.of();
        }
        List<TableDeclaration> written = new ArrayList<>(unadmitted);
        if (clustered) {
            written.removeAll(unbinding);
        }
        ClusterTables admitted = all.without(unadmitted);
        Admission admission = new Admission(
                schema,
                admitted,
                schema.leftovers(connection, written, allowDestructive && !clustered),
                schema.doubtfulConstraints(connection),
                allowDestructive);
        List<MemberRecord> members = List.of();
        if (clustered && admission.needsDecision() && MemberStore.exists(connection)) {
            members = MemberStore.load(connection).stream()
                    .filter(member -> !member.id().equals(self))
                    .toList();
        }
        Set<String> empty = clustered ? EmptyTables.among(connection, admission.tables()) : Set.of();
        return new Local(admission, new SchemaInquiry.Stored(admitted, all.without(unbinding), empty), members);
    }

    static List<InetSocketAddress> addresses(
            Host host, SeedResolver seeds, Duration patience, List<MemberRecord> remembered) {
        CompletableFuture<List<InetSocketAddress>> found = new CompletableFuture<>();
        if (seeds.resolve(found::complete)) {
            host.await(found, patience);
        }
        return Stream.concat(
                        found.getNow(List.of()).stream(),
                        remembered.stream()
                                .filter(member -> member.state() != Member.State.LEFT)
                                .sorted(Comparator.comparing(MemberRecord::state))
                                .map(MemberRecord::address)
                                .filter(seeds::mayContact)
                                .limit(MAX_REMEMBERED))
                .toList();
    }

    static WriteGuard guard(CorrosionOptions options, Transport transport, ActorId self) {
        return new WriteGuard(
                options.writeRules(),
                () -> NodeSecurity.credentials(transport, self),
                new NodeCounters(() -> 0),
                () -> 0);
    }
}
