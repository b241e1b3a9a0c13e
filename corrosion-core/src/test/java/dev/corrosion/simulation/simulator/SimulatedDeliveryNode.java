package dev.corrosion.simulation.simulator;

import dev.corrosion.ActorId;
import dev.corrosion.Member;
import dev.corrosion.NodeStatus;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.SubscriptionEvent;
import dev.corrosion.SubscriptionOptions;
import dev.corrosion.SyncState;
import dev.corrosion.WriteResult;
import dev.corrosion.delivery.DeliveryNode;
import dev.corrosion.internal.MemberQuery;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import reactor.core.publisher.Flux;

/** Connects a listener to a simulated node, on a thread of its machine. */
public class SimulatedDeliveryNode implements DeliveryNode {

    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private final World world;
    private final NodeRun process;
    private final Executor thread;
    private final long random;

    public SimulatedDeliveryNode(World world, NodeRun process) {
        this.world = world;
        this.process = process;
        this.thread = process.newThread();
        this.random = world.random.nextLong();
    }

    private static <T> CompletableFuture<T> call(Callable<T> call) {
        try {
            return CompletableFuture.completedFuture(call.call());
        } catch (Exception e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    @Override
    public ActorId id() {
        return process.node().actorId();
    }

    @Override
    public CompletionStage<WriteResult> write(List<Statement> statements) {
        return process.node().write(statements);
    }

    @Override
    public CompletionStage<List<Row>> query(Statement statement) {
        return call(() -> process.node().query(statement));
    }

    @Override
    public CompletionStage<?> await(ActorId node, long version) {
        return process.node().await(node, version, PATIENCE);
    }

    @Override
    public CompletionStage<NodeStatus> status() {
        return call(process.node()::status);
    }

    @Override
    public Flux<SubscriptionEvent> subscribe(Statement statement) {
        return process.node().subscribe(statement, SubscriptionOptions.DEFAULT.coalescing());
    }

    @Override
    public Flux<List<Member>> members() {
        return process.node().memberChanges();
    }

    @Override
    public Flux<Set<ActorId>> unwritable() {
        return MemberQuery.liveUnwritable(process.node().corrosion());
    }

    @Override
    public Flux<SyncState> syncStates() {
        return process.node().syncStates();
    }

    @Override
    public void execute(Runnable task) {
        thread.execute(task);
    }

    @Override
    public void schedule(Duration delay, Runnable task) {
        process.schedule(delay, () -> thread.execute(task));
    }

    @Override
    public long nanos() {
        return world.time.now();
    }

    @Override
    public long millis() {
        return process.clock().millis();
    }

    @Override
    public long random() {
        return random;
    }
}
