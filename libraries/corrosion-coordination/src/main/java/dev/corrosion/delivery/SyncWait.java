package dev.corrosion.delivery;

import dev.corrosion.SyncState;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;

/** Waits until the node has the cluster's data, which records what has been handled. Used on the node's thread only. */
@SuppressWarnings("FutureReturnValueIgnored") // the outcome is handled on the thread of the node
final class SyncWait {

    static final Duration PAUSE = Duration.ofMillis(200);

    /** Comparisons with peers after which this node has what was written elsewhere while it was cut off. */
    private static final int COMPARISONS = 2;

    private static final Duration LONGEST = Duration.ofSeconds(30);

    private final DeliveryNode node;
    private final Duration first;
    private final DeliveryLog log;

    /** Null until the node has told it. */
    private @Nullable SyncState state;

    private boolean isOver;
    private boolean hasWarned;

    /** @param first maximum time after the start */
    SyncWait(DeliveryNode node, Duration first, DeliveryLog log) {
        this.node = node;
        this.first = first;
        this.log = log;
    }

    /** Runs a task when the node has caught up or is the only one, or when the time is over and no data is on its way. Call it once. */
    void first(Runnable then) {
        Disposable.Swap states = Disposables.swap();
        Runnable decide = () -> {
            if (!states.isDisposed() && mayBegin()) {
                states.dispose();
                then.run();
            }
        };
        states.update(node.syncStates()
                .onErrorComplete() // the time decides then
                .subscribe(next -> node.execute(() -> {
                    state = next;
                    decide.run();
                })));
        node.schedule(first, () -> {
            isOver = true;
            decide.run();
        });
        Duration warning = Duration.ofNanos(Waiting.WARNING_NANOS);
        if (first.compareTo(warning) > 0) {
            node.schedule(warning, () -> {
                if (!states.isDisposed()) {
                    hasWarned = true;
                    log.notSynced(state, warning, false);
                }
            });
        }
    }

    private boolean mayBegin() {
        SyncState now = state;
        if (now != null && now.hasCaughtUp()) {
            if (hasWarned) {
                log.synced();
            }
            return true;
        }
        boolean begins = isOver && (now == null || (!now.copying() && now.isReady()));
        if (begins && !first.isZero()) {
            log.notSynced(now, first, true);
        }
        return begins;
    }

    /** Runs a task when the node has what peers wrote while it could not reach them. */
    void again(Runnable then) {
        poll(-1, node.nanos() + LONGEST.toNanos(), then);
    }

    /** @param since number of comparisons when the wait began; -1 until it is known */
    private void poll(long since, long until, Runnable then) {
        if (node.nanos() >= until) {
            then.run();
            return;
        }
        node.status()
                .whenComplete((status, failure) -> node.execute(() -> {
                    long completed =
                            status == null ? since : status.activity().sync().completed();
                    if (status != null
                            && since >= 0
                            && completed >= since + COMPARISONS
                            && status.missingVersions() == 0) {
                        then.run();
                    } else {
                        node.schedule(PAUSE, () -> poll(since < 0 ? completed : since, until, then));
                    }
                }));
    }
}
