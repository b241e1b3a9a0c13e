package dev.corrosion.node;

import dev.corrosion.CorrosionException;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.SchemaException;
import dev.corrosion.crdt.replica.Replica;
import dev.corrosion.internal.Errors;
import dev.corrosion.internal.NodeLog;
import dev.corrosion.internal.OpeningException;
import dev.corrosion.internal.QueuedLog;
import dev.corrosion.internal.SeedRegistry;
import dev.corrosion.node.damage.StartCheck;
import dev.corrosion.node.members.SeedResolver;
import dev.corrosion.node.runtime.ClusterBinding;
import dev.corrosion.node.runtime.EventLoop;
import dev.corrosion.node.runtime.Futures;
import dev.corrosion.node.runtime.Host;
import dev.corrosion.node.runtime.MeteredTransport;
import dev.corrosion.node.runtime.NodeContext;
import dev.corrosion.node.runtime.NodeCounters;
import dev.corrosion.node.snapshot.SnapshotPolicy;
import dev.corrosion.protocol.membership.MemberRecord;
import dev.corrosion.schema.Admission;
import dev.corrosion.schema.ProposedSchema;
import dev.corrosion.store.Database;
import dev.corrosion.store.sqlite.SqlErrors;
import dev.corrosion.subscription.Subscriptions;
import dev.corrosion.transport.Transport;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Checks the files of a node, and opens it. */
final class NodeStart {

    private static final NodeLog log = new NodeLog(NodeStart.class);

    /** How long the start of a damaged node waits for a healthy member. After a later answer, the node must be reopened. */
    private static final Duration MEMBER_PATIENCE = Duration.ofSeconds(10);

    private final CorrosionOptions options;
    private final SnapshotPolicy policy;
    private final Host host;
    private final ClusterBinding binding;
    private final SeedResolver seeds;
    private final SchemaCheck schemaCheck;
    private final StartCheck check;

    NodeStart(CorrosionOptions options, SnapshotPolicy policy, Host host, @Nullable SeedRegistry registry) {
        this.options = options;
        this.policy = policy;
        this.host = host;
        this.binding =
                ClusterBinding.of(options, () -> ClusterTransport.seeds(options).get());
        this.seeds = new SeedResolver(
                options.cluster().bootstrap(),
                options.cluster().readyNodes(),
                registry,
                host.names(),
                host.newExecutor("seeds", 1, 1));
        this.schemaCheck = new SchemaCheck(options, host, binding, seeds, registry);
        this.check = StartCheck.run(
                options.database(),
                registry != null || !options.cluster().bootstrap().isEmpty(),
                host);
    }

    /** A node with damaged rows starts like one that has found them while it ran, and is reopened here if a member answers soon. */
    CorrosionNode run() {
        if (check.damage().isEmpty()) {
            return open();
        }
        CorrosionNode damaged;
        try {
            damaged = open();
        } catch (RuntimeException e) {
            if (hasOtherCause(e)) {
                throw e;
            }
            log.warn("The damaged database {} cannot be used, and is set aside: {}", options.database(), e.toString());
            check.replace(List.of());
            return open();
        }
        Future<Void> answer = damaged.healable();
        host.await(answer, MEMBER_PATIENCE);
        if (!answer.isDone()) {
            return damaged;
        }
        List<MemberRecord> met = damaged.parts().membership().members();
        damaged.handOver().limit(Duration.ZERO); // the healing takes over its writes
        damaged.leaveCluster();
        check.closeUnchanged(damaged::releaseExceptSeeds);
        check.replace(met);
        return open();
    }

    /** Returns whether the settings or the machine have failed a start, as with a port that is taken. An empty database is no remedy then. */
    private static boolean hasOtherCause(RuntimeException failure) {
        return failure instanceof OpeningException
                || (failure instanceof SchemaException && !SqlErrors.isDamaged(failure))
                || SqlErrors.diskRefusal(failure) != null
                || Errors.hasCause(failure, IOException.class::isInstance);
    }

    /** Opens the database, then the transport, then all other components. Closes what is open if one of them fails. */
    private CorrosionNode open() {
        Replica replica = new Replica(host::newActorId, options.keepIdentity());
        Database database = host.openDatabase(options, replica);
        try {
            ProposedSchema schema = new ProposedSchema(
                    options.schema(), options.application(), host.clock().instant());
            Optional<Admission> undecided = schemaCheck.run(schema, database, replica);
            StartupState state = Futures.join(database.writeInternal(connection -> StartupState.load(
                    connection, replica, options, host.clock(), seeds.listsHolders(), check, schema, undecided)));
            if (state.damage().isPresent() && (state.joining() || state.healing())) {
                throw new CorrosionException("its first copy is incomplete");
            }
            Transport transport =
                    host.openTransport(options, binding, replica.own().id());
            try {
                EventLoop loop = host.newLoop(transport);
                NodeCounters counters = new NodeCounters(loop::now);
                NodeContext context = new NodeContext(
                        options,
                        new AtomicReference<>(options.schema()),
                        host,
                        host.clock().instant(),
                        loop,
                        database,
                        replica,
                        state.ledger(),
                        new MeteredTransport(transport, counters),
                        counters);
                return start(context, state);
            } catch (Throwable e) {
                transport.close();
                throw e;
            }
        } catch (Throwable e) { // an Error, too, must not leave the file locked
            database.close();
            QueuedLog.LINES.flush(1); // the process may end next
            throw e;
        }
    }

    private CorrosionNode start(NodeContext context, StartupState state) {
        Subscriptions subscriptions = NodeSubscriptions.open(context);
        try {
            CorrosionNode node = new CorrosionNode(context, seeds, subscriptions, state, policy);
            state.undecided().ifPresent(admission -> node.parts()
                    .antiEntropy()
                    .tables()
                    .admitLate(admission, state.confirmed() && !state.joining(), () -> {
                        var unused = node.leave(); // the node stays open, to tell the reason
                    }));
            node.start(state);
            // Until this node is a member in SQL, the views would take its instances for those of an unknown node.
            context.host().await(node.parts().membership().started(), Duration.ofSeconds(5));
            return node;
        } catch (Throwable e) {
            subscriptions.close(); // their journal is a separate file
            throw e;
        }
    }
}
