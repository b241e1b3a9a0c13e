package dev.corrosion.delivery;

import dev.corrosion.ActorId;
import dev.corrosion.Member;
import dev.corrosion.NodeStatus;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.SubscriptionEvent;
import dev.corrosion.SyncState;
import dev.corrosion.WriteResult;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import reactor.core.publisher.Flux;

/** Node, thread, clock and randomness that a {@link SharedDelivery} uses. No method blocks. */
public interface DeliveryNode {

    ActorId id();

    /** Executes the statements as one transaction. */
    CompletionStage<WriteResult> write(List<Statement> statements);

    CompletionStage<List<Row>> query(Statement statement);

    /** Completes when a version of another node is applied here; fails if it does not arrive in time. */
    CompletionStage<?> await(ActorId node, long version);

    CompletionStage<NodeStatus> status();

    /** Subscribes to the latest state of each row. */
    Flux<SubscriptionEvent> subscribe(Statement statement);

    /** Emits all members except this node, now and after every change. */
    Flux<List<Member>> members();

    /** Emits the members that cannot write, which may include this node, now and after every change. */
    Flux<Set<ActorId>> unwritable();

    /** Emits whether the node has the data of its cluster, now and after every change. */
    Flux<SyncState> syncStates();

    /** Runs a task after all earlier ones, on a thread that runs one at a time. */
    void execute(Runnable task);

    /** Runs a task like {@link #execute} after a delay. */
    void schedule(Duration delay, Runnable task);

    /** Returns the nanoseconds since some time before the first call. */
    long nanos();

    /** Returns milliseconds since 1970. */
    long millis();

    /** Returns a random number. */
    long random();
}
