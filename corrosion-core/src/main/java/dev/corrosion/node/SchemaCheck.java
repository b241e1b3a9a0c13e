package dev.corrosion.node;

import dev.corrosion.CorrosionOptions;
import dev.corrosion.Member;
import dev.corrosion.SchemaException;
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
import dev.corrosion.schema.ClusterTables;
import dev.corrosion.schema.DoubtfulConstraints;
import dev.corrosion.schema.ProposedSchema;
import dev.corrosion.schema.UnadmittedTables;
import dev.corrosion.sql.InsertStatement;
import dev.corrosion.store.Database;
import dev.corrosion.transport.Transport;
import java.net.InetSocketAddress;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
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

    /**
     * What the database knows of its cluster.
     *
     * @param isNew whether it has yet to join one, so that its own declarations prove nothing
     */
    private record Stored(
            boolean isNew, ClusterTables tables, List<MemberRecord> members, List<TableDeclaration> leftovers) {}

    /**
     * Returns the admission if it is left to the running node, because the database is new and no member has answered.
     *
     * @throws SchemaException if the schema is refused
     */
    Optional<Admission> run(ProposedSchema schema, Database database, Replica replica) {
        Stored stored = Futures.join(database.writeInternal(connection -> read(connection, schema, replica)));
        List<TableDeclaration> previous = stored.tables().ownDeclarations();
        Admission admission =
                new Admission(schema, previous, stored.leftovers(), database.read(schema::doubtfulConstraints));
        if (!admission.needsDecision()) {
            return Optional.empty();
        }
        if (registry != null) {
            registry.awaitTurn();
        }
        SchemaInquiry inquiry = new SchemaInquiry(host, admission, stored.tables());
        List<InetSocketAddress> addresses = host.canAwait() ? addresses(stored.members()) : List.of();
        boolean decided = false;
        if (addresses.isEmpty()) {
            inquiry.decideAlone();
        } else {
            // The node gets a transport of its own, since a long migration may come in between.
            try (Transport transport =
                    host.openTransport(options, binding, replica.own().id())) {
                decided = inquiry.ask(transport, guard(transport, replica), addresses);
            }
        }
        // The foreign keys have passed, but the running node would judge them before it has heard of their parents.
        return decided || !stored.isNew()
                ? Optional.empty()
                : Optional.of(new Admission(schema, previous, stored.leftovers(), DoubtfulConstraints.NONE));
    }

    private Stored read(Connection connection, ProposedSchema schema, Replica replica) throws SQLException {
        if (!InsertStatement.isClustered(connection)) {
            return new Stored(
                    true,
                    ClusterTables.NONE,
                    List.of(),
                    schema.leftovers(connection, options.allowDestructiveSchema()));
        } else if (schema.ofApplication().isEmpty()) {
            return new Stored(false, ClusterTables.NONE, List.of(), List.of());
        }
        MemberStore.createTable(connection);
        List<MemberRecord> members = MemberStore.load(connection).stream()
                .filter(member -> !member.id().equals(replica.own().id()))
                .toList();
        return SyncMarks.isJoining(connection) || UnadmittedTables.exist(connection)
                ? new Stored(true, ClusterTables.NONE, members, List.of())
                : new Stored(false, ClusterTables.readIfPresent(connection), members, List.of());
    }

    private List<InetSocketAddress> addresses(List<MemberRecord> remembered) {
        CompletableFuture<List<InetSocketAddress>> found = new CompletableFuture<>();
        if (seeds.resolve(found::complete)) {
            host.await(found, NAMES_PATIENCE);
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

    private WriteGuard guard(Transport transport, Replica replica) {
        return new WriteGuard(
                options.writeRules(),
                () -> NodeSecurity.credentials(transport, replica.own().id()),
                new NodeCounters(() -> 0),
                () -> 0);
    }
}
