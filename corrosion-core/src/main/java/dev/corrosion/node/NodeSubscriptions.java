package dev.corrosion.node;

import dev.corrosion.ActorId;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Timing;
import dev.corrosion.crdt.replica.OwnActor;
import dev.corrosion.crdt.replica.Replica;
import dev.corrosion.ledger.Heads;
import dev.corrosion.ledger.Ledger;
import dev.corrosion.node.members.MemberStore;
import dev.corrosion.node.runtime.Host;
import dev.corrosion.node.runtime.NodeContext;
import dev.corrosion.node.runtime.Timings;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.store.Database;
import dev.corrosion.subscription.SubscriptionMeter;
import dev.corrosion.subscription.Subscriptions;
import dev.corrosion.subscription.journal.JournalSettings;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import java.util.UUID;

/** Creates the subscriptions of a node. */
final class NodeSubscriptions {

    private NodeSubscriptions() {}

    private static Path journal(Path database) {
        return database.resolveSibling(database.getFileName() + "-subscriptions");
    }

    static Subscriptions open(NodeContext context) {
        Host host = context.host();
        CorrosionOptions options = context.options();
        Database database = context.database();
        Replica replica = context.replica();
        Random random = host.newRandom();
        return new Subscriptions(new Subscriptions.Setting(
                database,
                table -> isObserved(table, replica),
                () -> applied(replica.own(), context.ledger()),
                host.newExecutor("subscriptions", Subscriptions.THREADS, Subscriptions.THREADS),
                host.newExecutor("queries", Subscriptions.THREADS, Subscriptions.THREADS),
                host.subscribers(),
                context.loop()::now,
                context.loop()::schedule,
                host::pause,
                () -> new UUID(random.nextLong(), random.nextLong()),
                new JournalSettings(
                        journal(database.file()),
                        host::openJournal,
                        replica.own().id(),
                        host.clock()),
                options.subscriptions(),
                meter(context.counters().timings)));
    }

    private static SubscriptionMeter meter(Timings timings) {
        return new SubscriptionMeter() {
            @Override
            public void evaluated(long nanos) {
                timings.took(Timing.SUBSCRIPTION_EVALUATION, nanos);
            }

            @Override
            public void followed(long nanos) {
                timings.took(Timing.SUBSCRIPTION_LAG, nanos);
            }
        };
    }

    private static boolean isObserved(String table, Replica replica) {
        return table.equals(MemberStore.TABLE)
                || replica.tables().stream().anyMatch(replicated -> SqlNames.lower(replicated.name())
                        .equals(table));
    }

    /** Returns the applied versions, including local ones that are not on disk yet, since snapshots contain them. */
    static Map<ActorId, Long> applied(OwnActor own, Ledger ledger) {
        Heads applied = ledger.applied();
        long version = own.version();
        return version == 0 ? applied : applied.join(Map.of(own.id(), version));
    }
}
