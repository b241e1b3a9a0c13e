package dev.corrosion.delivery;

import dev.corrosion.ActorId;
import dev.corrosion.SubscriptionEvent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides which rows this instance handles, and when. State machine: events with their time in, effects out. Times are
 * nanoseconds and not negative.
 */
final class DeliveryState {

    /** Maximum number of records of handled rows that one transaction rewrites after a change of the query. */
    private static final int MAX_COPIED = 1000;

    /** Time in which a node fetches what it has missed from a member that it has found. */
    private static final long CATCH_UP_NANOS = Duration.ofSeconds(30).toNanos();

    private final DeliveryOptions options;
    private final Instances instances;
    private final Backlog backlog;
    private final Outbox outbox = new Outbox();
    private final RunningCalls calls = new RunningCalls();
    private final ActorId self;
    private final boolean writesReceipts;

    /** Until this time the node is catching up, so changes of other nodes may be old and handled already. */
    private long lateUntil;

    private boolean cannotWrite;
    private boolean isOverflowing;
    private Assignment assignment = Assignment.NOTHING;

    /** Queries of the other {@link Sides} that are running. */
    private Set<Integer> sides = Set.of();

    /** Rows whose calls began before one of these sides was known, which may select them too. */
    private final Set<String> unshared = new HashSet<>();

    /** Whether a partition or a fault of the disk has just ended, and this node does not know yet which rows others have handled. */
    private boolean isBehind;

    private boolean isStopping;
    private boolean isStopped;
    private long wakesAt = Backlog.NEVER;

    /** @param own identity of this instance */
    DeliveryState(DeliveryOptions options, ActorId self, Instance own) {
        this.options = options;
        this.instances = new Instances(self, own);
        this.backlog = new Backlog(RowState.query(own.query()));
        this.self = self;
        this.writesReceipts = own.keeps();
    }

    List<DeliveryEffect> on(DeliveryEvent event, long now) {
        List<DeliveryEffect> effects = new ArrayList<>();
        if (isStopped) {
            return effects;
        }
        if (event instanceof DeliveryEvent.Rows rows) {
            backlog.rows(rows.all(), rows.rows(), sight(now, effects));
        } else if (event instanceof DeliveryEvent.Marks marks) {
            marks.marks().keySet().forEach(outbox::forget);
            backlog.marks(marks.all(), marks.marks(), outbox::isUnsaved, now);
        } else if (event instanceof DeliveryEvent.OtherInstances others) {
            instances
                    .changed(others.all(), others.instances())
                    .forEach(awaited -> effects.add(new DeliveryEffect.Await(awaited)));
        } else if (event instanceof DeliveryEvent.Retries wanted) {
            backlog.requests(wanted.all(), wanted.requests(), now);
        } else if (event instanceof DeliveryEvent.Members members) {
            if (instances.bringsHistory(members.members())) {
                lateUntil = now + CATCH_UP_NANOS;
            }
            if (instances.members(members.members())) {
                awaitSync(effects);
            }
        } else if (event instanceof DeliveryEvent.Unwritable unwritable) {
            if (instances.unwritable(unwritable.nodes())) {
                lateUntil = now + CATCH_UP_NANOS;
                awaitSync(effects);
            }
        } else if (event instanceof DeliveryEvent.Arrived arrived) {
            instances.arrived(arrived.awaited());
        } else if (event instanceof DeliveryEvent.Synced) {
            isBehind = false;
        } else if (event instanceof DeliveryEvent.Compared compared) {
            backlog.compared(compared);
        } else if (event instanceof DeliveryEvent.Called called) {
            called(called, now, effects);
        } else if (event instanceof DeliveryEvent.Deferred deferred) {
            Work work = end(deferred.key(), now, effects);
            if (work != null) {
                backlog.deferred(work, now + deferred.pause().toNanos());
            }
        } else if (event instanceof DeliveryEvent.Written written) {
            written(written.version(), now);
        } else if (event instanceof DeliveryEvent.TimerFired) {
            wakesAt = now < wakesAt ? wakesAt : Backlog.NEVER; // a replaced timer must not start a second series
        } else if (event instanceof DeliveryEvent.Stop) {
            isStopping = true;
        }
        advance(now, effects);
        return effects;
    }

    private void awaitSync(List<DeliveryEffect> effects) {
        if (!isBehind) {
            isBehind = true;
            effects.add(new DeliveryEffect.AwaitSync());
        }
    }

    private Backlog.Sight sight(long now, List<DeliveryEffect> effects) {
        boolean isFull = cannotWrite && backlog.departures().size() >= Departures.MAX_UNSTORED;
        if (isFull && !isOverflowing) {
            effects.add(new DeliveryEffect.Overflow());
        }
        isOverflowing = isFull;
        boolean keeps = !isFull && instances.keeps(now) && !(isStopping && instances.isReleased(now));
        boolean isLate = now < lateUntil || instances.isRelieved();
        return new Backlog.Sight(now, keeps, row -> isLate && !self.equals(row.author()));
    }

    private @Nullable Work end(String key, long now, List<DeliveryEffect> effects) {
        unshared.remove(key);
        return calls.end(key, now, effects);
    }

    private void called(DeliveryEvent.Called called, long now, List<DeliveryEffect> effects) {
        Work work = end(called.key(), now, effects);
        if (work == null) {
            return;
        }
        if (called.isMarked() && work.cause().needsProof()) {
            backlog.needless(work);
            return;
        }
        String error = called.error();
        if (error != null && work.attempt() < options.maxAttempts()) {
            backlog.failed(work, now + options.retryAfter(work.attempt()).toNanos());
            return;
        }
        if (error != null) {
            outbox.fail(new Batch.Failure(work, error));
        }
        if (!called.isMarked()) {
            outbox.mark(work.key(), work.state());
            if (writesReceipts && work.type() == SubscriptionEvent.Type.DELETE) {
                outbox.receipt(work);
            }
        }
        if (backlog.fulfilsRequest(work)) {
            outbox.fulfilled(work.key());
        }
        backlog.handled(work);
    }

    private void written(long version, long now) {
        cannotWrite = version < 0;
        if (cannotWrite) {
            outbox.notWritten(now);
            instances.notPublished();
        } else {
            outbox.written(version, now);
            backlog.saved(outbox::isUnsaved, now);
            instances.published(now);
        }
    }

    private void advance(long now, List<DeliveryEffect> effects) {
        if (instances.isRead(now) && backlog.isRead()) {
            updateSides(now);
            Assignment next = isStopping ? Assignment.NOTHING : instances.assignment(now);
            if (!next.equals(assignment)) {
                assignment = next;
                backlog.assign(next);
            }
            if (assignment.active() && !isBehind) {
                backlog.takeOtherQueries().forEach(query -> effects.add(new DeliveryEffect.Compare(query)));
                if (!backlog.isComparing()) {
                    begin(now, effects);
                }
                if (outbox.hasRoom()) {
                    outbox.copy(backlog.takeStale(MAX_COPIED));
                }
            }
            store(now);
            write(now, effects);
            report(now, effects);
        }
        if (isStopping && calls.size() == 0 && outbox.isEmpty() && instances.isReleased(now)) {
            isStopped = true;
            effects.add(new DeliveryEffect.Stopped());
        } else {
            wake(now, effects);
        }
    }

    private void updateSides(long now) {
        Set<Integer> next = instances.sides(now);
        if (!next.equals(sides)) {
            if (!sides.containsAll(next)) {
                unshared.addAll(calls.keys(key -> true));
            }
            sides = next;
            backlog.sides(next);
        }
    }

    /** Returns whether instances with other parameters are served beside this one. */
    boolean hasSides() {
        return !sides.isEmpty();
    }

    /** Adds what the operator should know. */
    private void report(long now, List<DeliveryEffect> effects) {
        effects.addAll(calls.report(now));
        DeliveryEffect others = isStopping ? null : instances.report(now);
        if (others != null) {
            effects.add(others);
        }
    }

    private void store(long now) {
        if (isStopping && writesReceipts && instances.isLast(now)) {
            backlog.storeAll(now);
        }
        if (outbox.canStore()) {
            backlog.departures()
                    .take(assignment, outbox::isPending, isStopping, now)
                    .forEach(outbox::store);
        }
    }

    private void begin(long now, List<DeliveryEffect> effects) {
        int concurrency = options.concurrency();
        while (calls.size() < concurrency
                && outbox.size() + calls.size() < outbox.maxUnsaved(concurrency, backlog.size())) {
            Work work = backlog.begin(outbox::delays, now);
            if (work == null) {
                return;
            }
            if (work.type() == null) {
                outbox.mark(work.key(), RowState.NONE);
                backlog.handled(work);
            } else {
                calls.begin(work, now);
                effects.add(
                        new DeliveryEffect.Call(work, !outbox.isUnsaved(work.key()), sides, backlog.wasDeferred(work)));
            }
        }
    }

    private void write(long now, List<DeliveryEffect> effects) {
        if (outbox.isBlocked(now)) {
            return;
        }
        Set<String> busy = calls.keys(key -> !assignment.isMine(key) || unshared.contains(key));
        Instance instance = instances.toPublish(busy, isStopping, outbox.versions(now), now);
        if (instance != null) {
            instances.publishing(instance, now);
        } else if (outbox.nextTime() > now && !(isStopping && !outbox.isEmpty())) {
            return;
        }
        List<ActorId> forgotten = instance == null ? List.of() : instances.forgotten(now);
        effects.add(new DeliveryEffect.Write(outbox.write(instance, forgotten, instances.size(now), now)));
    }

    private void wake(long now, List<DeliveryEffect> effects) {
        long next = Math.min(instances.nextTime(now), later(outbox.nextTime(), now));
        next = Math.min(next, later(calls.nextTime(), now));
        next = Math.min(next, later(backlog.departures().nextTime(), now));
        if (assignment.active() && !isBehind && calls.size() < options.concurrency()) {
            next = Math.min(next, later(backlog.nextTime(), now));
        }
        if (next < wakesAt) {
            wakesAt = next;
            effects.add(new DeliveryEffect.Wake(Duration.ofNanos(next - now)));
        }
    }

    /** Ignores times that have passed, since what is due then waits for another event. */
    private static long later(long time, long now) {
        return time > now ? time : Backlog.NEVER;
    }

    /** Returns the number of rows that wait for a call on any instance; 0 until it is known what has been handled. */
    int backlog() {
        return backlog.isRead() ? backlog.size() : 0;
    }
}
