package dev.corrosion.delivery;

import dev.corrosion.ActorId;
import dev.corrosion.Corrosion;
import dev.corrosion.Member;
import dev.corrosion.NodeStatus;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.SubscriptionEvent;
import dev.corrosion.SubscriptionOptions;
import dev.corrosion.SyncState;
import dev.corrosion.WriteResult;
import dev.corrosion.internal.MemberQuery;
import dev.corrosion.internal.ModuleSql;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/** {@link DeliveryNode} of a process. */
public final class CorrosionDeliveryNode implements DeliveryNode {

    /** Time after which a version is not waited for any longer; other nodes usually have it within milliseconds. */
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private final Corrosion corrosion;
    private final Scheduler blocking;
    private final Scheduler.Worker thread;
    private final long start = System.nanoTime();

    /**
     * Does not take ownership of its arguments.
     *
     * @param blocking runs calls that block
     * @param single runs short tasks
     */
    public CorrosionDeliveryNode(Corrosion corrosion, Scheduler blocking, Scheduler single) {
        this.corrosion = corrosion;
        this.blocking = blocking;
        this.thread = single.createWorker();
    }

    private <T> CompletionStage<T> call(Callable<T> call) {
        return Mono.fromCallable(call).subscribeOn(blocking).toFuture();
    }

    @Override
    public ActorId id() {
        return corrosion.actorId();
    }

    @Override
    public CompletionStage<WriteResult> write(List<Statement> statements) {
        return call(() -> ModuleSql.write(corrosion, statements.toArray(Statement[]::new)));
    }

    @Override
    public CompletionStage<List<Row>> query(Statement statement) {
        return call(() -> ModuleSql.query(corrosion, statement));
    }

    @Override
    public CompletionStage<?> await(ActorId node, long version) {
        return Mono.fromRunnable(() -> corrosion.await(node, version, PATIENCE))
                .subscribeOn(blocking)
                .toFuture();
    }

    @Override
    public CompletionStage<NodeStatus> status() {
        return call(corrosion::status);
    }

    @Override
    public Flux<SubscriptionEvent> subscribe(Statement statement) {
        return corrosion.subscribe(statement, SubscriptionOptions.DEFAULT.coalescing());
    }

    @Override
    public Flux<List<Member>> members() {
        return corrosion.members();
    }

    @Override
    public Flux<Set<ActorId>> unwritable() {
        return MemberQuery.liveUnwritable(corrosion);
    }

    @Override
    public Flux<SyncState> syncStates() {
        return corrosion.syncStates();
    }

    @Override
    public void execute(Runnable task) {
        try {
            thread.schedule(task);
        } catch (RejectedExecutionException e) {
            // The application has stopped, and nothing is decided any more.
        }
    }

    @Override
    public void schedule(Duration delay, Runnable task) {
        try {
            thread.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            // The application has stopped, and nothing is decided any more.
        }
    }

    @Override
    public long nanos() {
        return System.nanoTime() - start;
    }

    @Override
    public long millis() {
        return System.currentTimeMillis();
    }

    @Override
    public long random() {
        return ThreadLocalRandom.current().nextLong();
    }
}
