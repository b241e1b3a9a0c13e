package dev.corrosion.subscription;

import dev.corrosion.ActorId;
import dev.corrosion.query.ChangedRows;
import dev.corrosion.store.sqlite.DatabaseClosedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Keeps a query up to date that must be executed again after every change of its tables. Changes during an execution or
 * pause are covered by the next one. The pause is as long as the execution, so that the query uses at most half of a
 * thread.
 */
final class RepeatedExecution {

    /** Tier of these queries. */
    static final int TIER = 4;

    /** Executions below this duration are not followed by a pause. */
    private static final long SHORT_NANOS = 1_000_000;

    /** Subscribers that wait for an execution, in order of arrival. */
    private record Joining(Subscriber subscriber, Map<ActorId, Long> versions) {}

    private final SharedQuery query;
    private final Engine engine;
    private final Consumer<Throwable> onFailure;
    private final SerialExecutor lane;

    /** Guarded by this, like {@link #stopped}. */
    private ChangedRows changed = ChangedRows.NONE;

    private boolean stopped;

    /** On the query's executor, like all fields below. */
    private final List<Joining> joining = new ArrayList<>();

    private long restUntil;
    private boolean timed;

    /** @param onFailure called if the query cannot continue */
    RepeatedExecution(SharedQuery query, Engine engine, Consumer<Throwable> onFailure) {
        this.onFailure = onFailure;
        this.query = query;
        this.engine = engine;
        this.lane = new SerialExecutor(engine.slow());
        this.restUntil = engine.clock().getAsLong();
    }

    /** Records a change of a table that the query reads. Any thread. */
    void touched(ChangedRows changes) {
        synchronized (this) {
            if (stopped) {
                return;
            }
            changed = changed.then(changes.whole());
        }
        lane.execute(this::run);
    }

    /** @param versions content of the snapshot up to which {@link #touched} has reported all changes */
    void join(Subscriber subscriber, Map<ActorId, Long> versions) {
        lane.execute(() -> {
            joining.add(new Joining(subscriber, versions));
            admit();
        });
    }

    void refresh(LiveSubscriber subscriber) {
        lane.execute(subscriber::wanted);
    }

    void forgetOld() {
        lane.execute(() -> query.forgetOld(engine.clock().getAsLong()));
    }

    void stop() {
        synchronized (this) {
            stopped = true;
            changed = ChangedRows.NONE;
        }
    }

    /** Passes the failure of the query, which was stopped, to the subscribers that wait. */
    void failed() {
        lane.execute(this::admit);
    }

    /** Adds the waiting subscribers, unless they must wait for a pending execution. */
    private void admit() {
        if (isUpToDate()) {
            joining.forEach(one -> query.join(one.subscriber(), one.versions()));
            joining.clear();
        }
    }

    private synchronized boolean isUpToDate() {
        return changed.isEmpty();
    }

    private synchronized ChangedRows take() {
        ChangedRows taken = changed;
        changed = ChangedRows.NONE;
        return taken;
    }

    private void run() {
        long begun = engine.clock().getAsLong();
        if (isUpToDate() || engine.journals().isFull(() -> lane.execute(this::run))) {
            return;
        }
        if (begun - restUntil < 0) {
            runLater(Duration.ofNanos(restUntil - begun));
            return;
        }
        ChangedRows taken = take();
        try {
            query.update(engine.database(), taken, engine.clock());
        } catch (DatabaseClosedException e) {
            return; // all subscribers are notified when the node closes
        } catch (RuntimeException e) {
            query.fail(e);
            stop();
            onFailure.accept(e);
        }
        long ended = engine.clock().getAsLong();
        restUntil = ended - begun < SHORT_NANOS ? ended : ended + (ended - begun);
        admit();
    }

    private void runLater(Duration delay) {
        if (!timed) {
            timed = true;
            engine.timer()
                    .accept(
                            delay,
                            () -> lane.execute(() -> {
                                timed = false;
                                run();
                            }));
        }
    }
}
