package dev.corrosion.delivery;

import dev.corrosion.ActorId;
import dev.corrosion.Corrosion;
import dev.corrosion.Member;
import dev.corrosion.NodeStatus;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.SubscriptionEvent;
import dev.corrosion.SyncState;
import dev.corrosion.WriteResult;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/** Instances of a listener that use one node as if each had its own, without a network between them. */
final class ManyInstances implements AutoCloseable {

    private final Corrosion corrosion;
    private final DeliveryHandler handler;
    private final Scheduler workers = Schedulers.newBoundedElastic(8, 100_000, "workers");
    private final Scheduler single = Schedulers.newSingle("delivery");
    private final List<Member> members = new ArrayList<>();
    private final Sinks.Many<List<Member>> changes = Sinks.many().replay().latest();
    private final List<SharedDelivery> instances = new ArrayList<>();

    /** Transactions that contain the row of an instance, and the length of these rows. */
    final AtomicLong writes = new AtomicLong();

    final AtomicLong bytes = new AtomicLong();

    ManyInstances(Corrosion corrosion, DeliveryHandler handler) {
        this.corrosion = corrosion;
        this.handler = handler;
    }

    void add() {
        ActorId id = new ActorId(UUID.randomUUID());
        members.add(new Member(
                id,
                "node",
                "",
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 1),
                Member.State.ALIVE,
                0,
                corrosion.status().startedAt(),
                null));
        changes.tryEmitNext(List.copyOf(members)).orThrow();
        instances.add(SharedDelivery.start(
                new Node(id),
                new DeliveryOptions(
                        "mailer",
                        Statement.of("SELECT id, item FROM orders"),
                        List.of("id"),
                        1,
                        10,
                        Duration.ofSeconds(1),
                        Duration.ofMinutes(1),
                        Duration.ZERO,
                        "",
                        DeliveryOptions.Kind.ALL_ROWS),
                List.of("id", "item"),
                handler));
    }

    /** Returns whether all instances that were added have accepted each other. */
    boolean isSettled() {
        long pairs = (long) instances.size() * (instances.size() - 1);
        return corrosion
                        .query(Statement.of("SELECT count(*) AS n FROM corrosion_listeners a JOIN corrosion_listeners b"
                                + " ON instr(a.accepted, b.run)"))
                        .get(0)
                        .getLong("n")
                == pairs;
    }

    @Override
    public void close() {
        instances.forEach(SharedDelivery::close);
        workers.dispose();
        single.dispose();
    }

    private final class Node implements DeliveryNode {

        private final ActorId id;
        private final CorrosionDeliveryNode shared = new CorrosionDeliveryNode(corrosion, workers, single);

        Node(ActorId id) {
            this.id = id;
        }

        @Override
        public ActorId id() {
            return id;
        }

        @Override
        public CompletionStage<WriteResult> write(List<Statement> statements) {
            statements.stream()
                    .filter(statement -> statement.sql().startsWith("INSERT INTO corrosion_listeners"))
                    .forEach(statement -> {
                        writes.incrementAndGet();
                        statement
                                .parameters()
                                .forEach(value ->
                                        bytes.addAndGet(String.valueOf(value).length()));
                    });
            return shared.write(statements);
        }

        @Override
        public CompletionStage<List<Row>> query(Statement statement) {
            return shared.query(statement);
        }

        @Override
        public CompletionStage<?> await(ActorId node, long version) {
            return CompletableFuture.completedFuture(true);
        }

        @Override
        public CompletionStage<NodeStatus> status() {
            return shared.status();
        }

        @Override
        public Flux<SubscriptionEvent> subscribe(Statement statement) {
            return shared.subscribe(statement);
        }

        @Override
        public Flux<List<Member>> members() {
            return changes.asFlux().map(all -> all.stream()
                    .filter(member -> !member.id().equals(id))
                    .toList());
        }

        @Override
        public Flux<Set<ActorId>> unwritable() {
            return Flux.just(Set.of());
        }

        @Override
        public Flux<SyncState> syncStates() {
            return Flux.just(new SyncState(SyncState.Phase.CURRENT, true, false, "", false, false, false));
        }

        @Override
        public void execute(Runnable task) {
            shared.execute(task);
        }

        @Override
        public void schedule(Duration delay, Runnable task) {
            shared.schedule(delay, task);
        }

        @Override
        public long nanos() {
            return shared.nanos();
        }

        @Override
        public long millis() {
            return shared.millis();
        }

        @Override
        public long random() {
            return shared.random();
        }
    }
}
