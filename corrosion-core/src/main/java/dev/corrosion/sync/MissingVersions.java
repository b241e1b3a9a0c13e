package dev.corrosion.sync;

import dev.corrosion.ActorId;
import dev.corrosion.internal.BoundedMap;
import dev.corrosion.ledger.RangeSet;
import dev.corrosion.protocol.broadcast.VersionId;
import dev.corrosion.protocol.broadcast.VersionPart;
import dev.corrosion.protocol.membership.Rings;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/**
 * The part of the {@link SyncScheduler} that waits for broadcast. A missing version may be on its way, so it gets some
 * time to arrive. Then the peers that have it are asked, with growing pauses.
 *
 * <p>Pushed versions of an actor arrive in order. While they keep arriving, the later ones are queued behind them, and a
 * request would put a second copy on the same slow link.
 */
final class MissingVersions {

    /** Announced versions; further ones are left to the periodic comparison. */
    private static final int MAX_ANNOUNCED = 1024;

    /** Two for each ring, since most of them may be on a failing network. */
    private static final int MAX_ANNOUNCERS = 2 * Rings.COUNT;

    private static final int MAX_STREAMS = 1024;

    /** Time that the next pushed version may take for each byte of the last one: a few milliseconds after one row. */
    private static final long NANOS_PER_PUSHED_BYTE = 30_000;

    private static final long MAX_PUSH_NANOS = Duration.ofSeconds(2).toNanos();
    private static final long RECHECK_NANOS = Duration.ofMillis(20).toNanos();

    /** Time after the last announcer was asked, in which a further one is asked sooner. */
    private static final long GIVEN_UP_NANOS = Duration.ofSeconds(5).toNanos();

    /** Time for which a held version waits before its sender is asked. Each further request doubles the wait. */
    private static final long HELD_NANOS = Duration.ofMillis(150).toNanos();

    /** Limit of that wait, which a pause of this process would otherwise double too. */
    private static final long MAX_HELD_PAUSE_NANOS = Duration.ofSeconds(5).toNanos();

    /** The author is mostly no neighbour, so a short delay on a link would make all nodes behind it begin a handshake. */
    private static final long AUTHOR_NANOS = Duration.ofSeconds(2).toNanos();

    /** The time for an announced version to arrive, and the time for an answer, by the distance of the announcer. */
    private enum Wait {
        NEAR(10, 20),
        OTHER(30, 500);

        private final long arrival;
        private final long answer;

        Wait(int arrivalMillis, int answerMillis) {
            arrival = Duration.ofMillis(arrivalMillis).toNanos();
            answer = Duration.ofMillis(answerMillis).toNanos();
        }
    }

    private record Announcer(ActorId id, InetSocketAddress address, boolean far, Wait waits) {}

    private record Stream(long lastVersion, long nextDue) {}

    private record Schedule(long since, long due) {}

    private static final class Announced {
        private final List<Announcer> announcers = new ArrayList<>(1);
        private long due = Long.MAX_VALUE;

        /** Index of the announcer that is asked next. No peer is asked twice, since streams repeat lost packets. */
        private int turn;
    }

    private final Predicate<VersionId> arrived;
    private final Map<VersionId, Announced> announced = new LinkedHashMap<>();
    private final Map<ActorId, Stream> streams = BoundedMap.fifo(MAX_STREAMS);
    private final Map<SyncEvent.Awaited, Schedule> awaited = new LinkedHashMap<>();
    private long due = Long.MAX_VALUE;

    MissingVersions(Predicate<VersionId> arrived) {
        this.arrived = arrived;
    }

    /** @param far whether the announcer is in another region */
    void announced(SyncEvent.Announced event, boolean far, long now) {
        Announcer by = new Announcer(event.peer(), event.address(), far, event.near() ? Wait.NEAR : Wait.OTHER);
        for (VersionId id : event.versions()) {
            if (announced.size() < MAX_ANNOUNCED || announced.containsKey(id)) {
                add(announced.computeIfAbsent(id, any -> new Announced()), by, now);
            }
        }
    }

    private void add(Announced version, Announcer by, long now) {
        List<Announcer> announcers = version.announcers;
        if (!by.far() && announcers.stream().allMatch(Announcer::far)) {
            // A peer in this region answers before a peer in another region, even if that one has been asked.
            announcers.clear();
            version.turn = 0;
        }
        if (announcers.size() < MAX_ANNOUNCERS
                && announcers.stream().noneMatch(known -> known.id().equals(by.id()) || (by.far() && !known.far()))) {
            if (version.turn == announcers.size()) { // the others have been asked in vain, so this one is next
                version.due = Math.min(version.due, now + by.waits().answer);
            }
            announcers.add(by);
        }
        if (version.turn == 0) {
            version.due = Math.min(version.due, now + by.waits().arrival);
        }
        due = Math.min(due, version.due);
    }

    /** Records versions that have arrived. A small one does not end the wait after a large one, whose path may be longer. */
    void pushed(SyncEvent.Pushed event, long now) {
        for (VersionPart part : event.versions()) {
            if (!answers(new VersionId(part.actor(), part.version()), event.peer())) {
                long nextDue = now + Math.min(NANOS_PER_PUSHED_BYTE * part.estimatedBytes(), MAX_PUSH_NANOS);
                streams.merge(
                        part.actor(),
                        new Stream(part.version(), nextDue),
                        (last, next) -> next.nextDue() >= last.nextDue() ? next : last);
            }
        }
    }

    /** Stops asking for a version that has arrived, and returns whether it was requested from its sender. */
    boolean answers(VersionId id, ActorId sender) {
        Announced version = announced.isEmpty() ? null : announced.remove(id);
        return version != null
                && version.announcers.stream().limit(version.turn).anyMatch(asked -> asked.id()
                        .equals(sender));
    }

    /** Replaces the versions for which held ones wait. */
    void awaited(List<SyncEvent.Awaited> all, long now) {
        awaited.keySet().retainAll(Set.copyOf(all));
        for (SyncEvent.Awaited one : all) {
            due = Math.min(
                    due,
                    awaited.computeIfAbsent(one, any -> new Schedule(now, now + HELD_NANOS))
                            .due());
        }
    }

    /** Returns the versions without those that are queued behind pushed ones. */
    Map<ActorId, RangeSet> withoutQueued(Map<ActorId, RangeSet> versions, long now) {
        Map<ActorId, RangeSet> rest = new TreeMap<>(versions);
        rest.replaceAll((actor, all) -> {
            long last = lastNotQueued(actor, now);
            return last == Long.MAX_VALUE ? all : all.intersect(RangeSet.EMPTY.plus(1, last));
        });
        rest.values().removeIf(RangeSet::isEmpty);
        return rest;
    }

    private long lastNotQueued(ActorId actor, long now) {
        Stream stream = streams.get(actor);
        return stream != null && now < stream.nextDue() ? stream.lastVersion() : Long.MAX_VALUE;
    }

    /**
     * Asks for what has not arrived in time.
     *
     * @param awaitedFrom receives a peer, and the actor whose versions it should have
     * @return the announced versions to request from each peer
     */
    Map<InetSocketAddress, List<VersionId>> ask(BiConsumer<ActorId, ActorId> awaitedFrom, long now) {
        due = Long.MAX_VALUE;
        awaited.replaceAll((one, schedule) -> {
            Schedule next = schedule;
            if (schedule.due() <= now) {
                long waited = now - schedule.since();
                awaitedFrom.accept(one.sender(), one.actor());
                if (waited >= AUTHOR_NANOS) {
                    awaitedFrom.accept(one.actor(), one.actor());
                }
                next = new Schedule(schedule.since(), now + Math.min(waited, MAX_HELD_PAUSE_NANOS));
            }
            due = Math.min(due, next.due());
            return next;
        });
        Map<InetSocketAddress, List<VersionId>> requests = new LinkedHashMap<>();
        for (Iterator<VersionId> all = announced.keySet().iterator(); all.hasNext(); ) {
            if (!ask(all.next(), requests, now)) {
                all.remove();
            }
        }
        return requests;
    }

    /** Returns whether the version is still awaited. */
    private boolean ask(VersionId id, Map<InetSocketAddress, List<VersionId>> requests, long now) {
        Announced version = Objects.requireNonNull(announced.get(id));
        if (version.due <= now) {
            if (version.turn == version.announcers.size() || arrived.test(id)) {
                return false;
            }
            if (id.version() > lastNotQueued(id.actor(), now)) {
                version.due = now + RECHECK_NANOS;
            } else {
                Announcer asked = version.announcers.get(version.turn++);
                requests.computeIfAbsent(asked.address(), any -> new ArrayList<>())
                        .add(id);
                // The first peer may have failed. If the next ones are silent too, they are more probably slow.
                long pause = asked.waits().answer << Math.max(0, version.turn - 2);
                version.due = now + (version.turn == version.announcers.size() ? GIVEN_UP_NANOS : pause);
            }
        }
        due = Math.min(due, version.due);
        return true;
    }

    /** Returns when to {@link #ask}; the largest number if nothing is missing. */
    long due() {
        return announced.isEmpty() && awaited.isEmpty() ? Long.MAX_VALUE : due;
    }
}
