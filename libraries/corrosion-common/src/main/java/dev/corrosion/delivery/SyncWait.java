package dev.corrosion.delivery;

import dev.corrosion.Member;
import dev.corrosion.NodeStatus;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Waits until a node has the data of others, which say what has been handled. Used on the thread of the node only. */
@SuppressWarnings("FutureReturnValueIgnored") // the outcome is handled on the thread of the node
final class SyncWait {

    static final Duration PAUSE = Duration.ofMillis(200);

    /** Comparisons with peers after which this node has what was written elsewhere while it was cut off. */
    private static final int COMPARISONS = 2;

    private static final Duration LONGEST = Duration.ofSeconds(30);

    private interface Condition {
        boolean isMet(NodeStatus status);
    }

    private final DeliveryNode node;
    private final Duration first;
    private final DeliveryLog log;
    private boolean hasMembers;
    private boolean isSynced;

    /** Whether the first data is on its way, so that the wait for it outlasts its timeout. */
    private boolean expectsData;

    /** @param first maximum time after the start */
    SyncWait(DeliveryNode node, Duration first, DeliveryLog log) {
        this.node = node;
        this.first = first;
        this.log = log;
    }

    /** Runs a task when the node has what the first peer had, or when there seems to be none. */
    void first(Runnable then) {
        boolean[] hasWarned = {false};
        Duration warning = Duration.ofNanos(Waiting.WARNING_NANOS);
        if (first.compareTo(warning) > 0) {
            node.schedule(warning, () -> {
                if (!isSynced) {
                    hasWarned[0] = true;
                    log.notSynced(hasMembers, warning, false);
                }
            });
        }
        poll(this::hasFirst, node.nanos() + first.toNanos(), () -> {
            if (!isSynced && !first.isZero()) {
                log.notSynced(hasMembers, first, true);
            } else if (hasWarned[0]) {
                log.synced();
            }
            isSynced = true;
            then.run();
        });
    }

    private boolean hasFirst(NodeStatus status) {
        hasMembers = status.members().stream().anyMatch(Member::isPresent);
        isSynced = hasMembers && status.activity().sync().synced();
        expectsData = !isSynced
                && (status.activity().sync().copying()
                        || (hasMembers && status.unavailable().isPresent()));
        return isSynced;
    }

    /** Runs a task when the node has what peers wrote while it could not reach them. */
    void again(Runnable then) {
        long[] wanted = {-1};
        poll(
                status -> {
                    long completed = status.activity().sync().completed();
                    if (wanted[0] < 0) {
                        wanted[0] = completed + COMPARISONS;
                    }
                    return completed >= wanted[0] && status.missingVersions() == 0;
                },
                node.nanos() + LONGEST.toNanos(),
                then);
    }

    private void poll(Condition condition, long until, Runnable then) {
        if (node.nanos() >= until && !expectsData) {
            then.run();
            return;
        }
        node.status().whenComplete((status, failure) -> node.execute(() -> polled(condition, until, then, status)));
    }

    private void polled(Condition condition, long until, Runnable then, @Nullable NodeStatus status) {
        if (status != null && condition.isMet(status)) {
            then.run();
        } else {
            node.schedule(PAUSE, () -> poll(condition, until, then));
        }
    }
}
