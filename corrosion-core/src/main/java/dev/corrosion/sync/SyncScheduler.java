package dev.corrosion.sync;

import dev.corrosion.ActorId;
import dev.corrosion.ledger.RangeSet;
import dev.corrosion.protocol.broadcast.Announcement;
import dev.corrosion.protocol.broadcast.VersionId;
import dev.corrosion.protocol.broadcast.Want;
import dev.corrosion.protocol.sync.FetchNotice;
import dev.corrosion.sync.SyncEffect.Cancel;
import dev.corrosion.sync.SyncEffect.Compare;
import dev.corrosion.sync.SyncEffect.Fetch;
import dev.corrosion.sync.SyncEffect.StartTimer;
import dev.corrosion.sync.SyncPeer.Phase;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Knows which versions this node lacks and which peers have them, and decides whom to ask when. No other part of the node
 * requests versions. Those that may be on their way get time to arrive: see {@link MissingVersions} and {@link SharedFetches}.
 *
 * <p>It compares with a neighbour as
 * soon as that appears, with any peer that has shown missing versions, and with a random neighbour at every interval. Offered
 * versions are fetched in chunks, oldest first.
 *
 * <p>Each version is requested from one peer at a time: a chunk is a claim that ends with the fetch, or when nothing
 * has arrived for {@link #STALLED}; versions not received are then free for others. If more is missing than a chunk,
 * further peers are compared with, so that up to {@link #MAX_CONCURRENT} of them send at the same time. A peer that
 * failed is skipped for an interval, then for two, four, eight, and another one is tried at once.
 *
 * <p>A version that is too large to be pushed is fetched without a comparison, together with all later ones of its actor.
 * If the versions of several actors depend on each other, one peer at a time delivers the latest of all of them. So the
 * number of round trips does not depend on how fast the actors write.
 *
 * <p>A version is not fetched from another region while a member of this region offers it or is fetching it.
 *
 * <p>Not thread-safe. Time is in nanoseconds of any origin.
 */
public final class SyncScheduler {

    /** Peers with a running task. */
    public static final int MAX_CONCURRENT = 4;

    /** Time without data after which a task counts as stalled. */
    public static final Duration STALLED = Duration.ofSeconds(20);

    private static final int MAX_REST_DOUBLINGS = 3;

    /** Intervals after which a comparison interrupts the fetches of announced versions. */
    private static final int MAX_UNCOMPARED_INTERVALS = 4;

    /** Time for which actors are fetched together after their versions have depended on each other. */
    private static final Duration TOGETHER = Duration.ofSeconds(5);

    private final Duration interval;
    private final RandomGenerator random;
    private final Predicate<ActorId> mayAsk;
    private final Map<ActorId, SyncPeer> peers = new LinkedHashMap<>();
    private Predicate<ActorId> neighbours = peer -> true;
    private Predicate<ActorId> far = peer -> false;
    private final MissingVersions missing;
    private final SharedFetches shared;
    private Map<ActorId, RangeSet> held = Map.of();

    /** Time of the next {@link SyncEvent.Due}. */
    private long due = Long.MAX_VALUE;

    /** Versions that a member of this region has offered but not delivered, as when the write rules allow only their author. */
    private final Map<ActorId, RangeSet> failedNearby = new TreeMap<>();

    /** Actors that are fetched together, with the times until which they are. */
    private final Map<ActorId, Long> together = new TreeMap<>();

    private long lastTask;

    /**
     * @param arrived whether a version has been received
     * @param mayAsk whether a member may be asked now for what held versions wait for
     */
    public SyncScheduler(
            ActorId self,
            Duration interval,
            RandomGenerator random,
            Predicate<VersionId> arrived,
            Predicate<ActorId> mayAsk) {
        this.mayAsk = mayAsk;
        this.interval = interval;
        this.random = random;
        this.missing = new MissingVersions(arrived);
        this.shared = new SharedFetches(self);
    }

    /** Handles an event and returns the effects to carry out. */
    public List<SyncEffect> on(SyncEvent event, long now) {
        List<SyncEffect> effects = new ArrayList<>();
        if (event instanceof SyncEvent.Pushed pushed) {
            missing.pushed(pushed, now);
        } else if (event instanceof SyncEvent.Announced announced) {
            missing.announced(announced, far.test(announced.peer()), now);
        } else if (event instanceof SyncEvent.Held holding) {
            held = holding.versions();
            missing.awaited(holding.awaited(), now);
        } else {
            schedule(event, now, effects);
        }
        if (shared.isFetching()) {
            shared.notice(unapplied(), now).ifPresent(own -> effects.add(new SyncEffect.Notify(new FetchNotice(own))));
            if (!shared.isFetching()) {
                cancelFarFetches(effects); // this node now waits for larger IDs too
            }
        }
        long next = Math.min(missing.due(), shared.due());
        if (next < due) {
            due = next;
            effects.add(new StartTimer(Duration.ofNanos(Math.max(0, next - now)), new SyncEvent.Due()));
        }
        return effects;
    }

    /** Handles an event that may begin or end a task. */
    private void schedule(SyncEvent event, long now, List<SyncEffect> effects) {
        if (event instanceof SyncEvent.Start) {
            effects.add(nextTick());
        } else if (event instanceof SyncEvent.PeerUp up) {
            appeared(up.peer(), up.address(), effects);
            if (effects.isEmpty() && !neighbours.test(up.peer())) {
                return;
            }
        } else if (event instanceof SyncEvent.NeighboursChanged changed) {
            neighboursChanged(changed.neighbours());
        } else if (event instanceof SyncEvent.RegionsChanged changed) {
            far = changed.far();
        } else if (event instanceof SyncEvent.FetchedNearby nearby) {
            fetchedNearby(nearby, now, effects);
        } else if (event instanceof SyncEvent.ProvedLarge large) {
            provedLarge(large.peer(), now);
        } else if (event instanceof SyncEvent.PeerGone gone) {
            drop(peers.remove(gone.peer()), effects);
        } else if (event instanceof SyncEvent.LackNoticed noticed) {
            compareSoon(peers.get(noticed.peer()));
        } else if (event instanceof SyncEvent.Due) {
            askDue(now, effects);
        } else if (event instanceof SyncEvent.Offered offered) {
            offered(offered, now);
            cancelFarFetches(effects);
        } else if (event instanceof SyncEvent.Needed needed) {
            needed(needed, now);
        } else if (event instanceof SyncEvent.Linked linked) {
            SyncPeer peer = peers.get(linked.peer());
            if (peer != null && peer.failures <= MAX_REST_DOUBLINGS) {
                peer.restUntil = now;
            }
        } else if (event instanceof SyncEvent.CopyBegun) {
            peers.values().forEach(peer -> stopFetching(peer, effects));
        } else if (event instanceof SyncEvent.Tick) {
            if (peers.values().stream().allMatch(peer -> peer.offers.isEmpty())) {
                failedNearby.clear();
            }
            recruit(1, now);
            effects.add(nextTick());
        } else {
            onTask(event, now, effects);
        }
        startWanted(effects, now);
    }

    private void askDue(long now, List<SyncEffect> effects) {
        if (now >= due) {
            due = Long.MAX_VALUE;
        }
        shared.expire(now);
        missing.ask(this::compareUnlessDelivered, now).forEach((address, versions) -> {
            int count = Math.min(versions.size(), Announcement.MAX_VERSIONS);
            effects.add(new SyncEffect.Request(address, new Want(versions.subList(0, count))));
        });
    }

    private void compareUnlessDelivered(ActorId peer, ActorId actor) {
        if (mayAsk.test(peer) && peers.values().stream().noneMatch(other -> other.delivers(actor))) {
            compareSoon(peers.get(peer));
        }
    }

    private void fetchedNearby(SyncEvent.FetchedNearby notice, long now, List<SyncEffect> effects) {
        if (notice.versions().isEmpty()) {
            compareSoon(peers.get(notice.peer()));
        }
        if (isNearby(notice.peer())) {
            shared.received(notice.peer(), notice.versions(), now);
            cancelFarFetches(effects);
        }
    }

    private void provedLarge(ActorId source, long now) {
        if (peers.keySet().stream().anyMatch(far)) {
            shared.provedLarge(unapplied(), now);
        }
        if (far.test(source)) { // a neighbour may have the versions already
            peers.values().stream().filter(peer -> isNearby(peer.id)).limit(2).forEach(SyncScheduler::compareSoon);
        }
    }

    private boolean isNearby(ActorId peer) {
        return neighbours.test(peer) && !far.test(peer);
    }

    private static void compareSoon(@Nullable SyncPeer peer) {
        if (peer != null) {
            peer.wanted = true;
            peer.lacking = true;
        }
    }

    private void offered(SyncEvent.Offered offered, long now) {
        SyncPeer peer = peers.get(offered.peer());
        RangeSet version = RangeSet.EMPTY.plus(offered.version(), offered.version());
        // Off the tree, a member of this region is probably fetching the version already, which a comparison takes into
        // account.
        boolean offTree = missing.answers(new VersionId(offered.actor(), offered.version()), offered.peer())
                && far.test(offered.peer());
        if (peer != null && !offTree && peer.announce(Map.of(offered.actor(), version), now)) {
            peer.pushesHeads = true;
        } else {
            compareSoon(peer);
        }
    }

    /** A node that is far behind compares again instead, so that it goes on fetching from several peers. */
    private void needed(SyncEvent.Needed needed, long now) {
        Map<ActorId, RangeSet> versions = missing.withoutQueued(needed.versions(), now);
        if (versions.isEmpty()) {
            return;
        }
        SyncPeer peer = peers.get(needed.peer());
        if (peer != null && VersionSets.size(versions) < ChunkSize.FIRST && peer.announce(versions, now)) {
            Stream.concat(versions.keySet().stream(), needed.actors().stream())
                    .forEach(actor -> together.put(actor, now + TOGETHER.toNanos()));
        } else {
            compareSoon(peer);
        }
    }

    /** Returns whether a task with a peer is running, or only waits for the end of another task. */
    public boolean isBusyWith(ActorId id) {
        SyncPeer peer = peers.get(id);
        return peer != null && (peer.isBusy() || !peer.offers.isEmpty() || (peer.wanted && peer.failures == 0));
    }

    /** Returns the versions that are held back or being fetched, with those that the same peers will send next. */
    private Map<ActorId, RangeSet> unapplied() {
        Map<ActorId, RangeSet> versions = new TreeMap<>(held);
        peers.values().stream()
                .filter(peer -> peer.phase == Phase.FETCHING)
                .forEach(peer -> VersionSets.add(versions, peer.offers));
        return versions;
    }

    /** Handles an event of a task, unless the peer has another task by now. */
    private void onTask(SyncEvent event, long now, List<SyncEffect> effects) {
        if (event instanceof SyncEvent.Compared compared) {
            SyncPeer peer = at(compared.peer(), compared.task());
            if (peer != null) {
                compared(peer, missing.withoutQueued(compared.offered(), now), now);
                cancelFarFetches(effects);
            }
        } else if (event instanceof SyncEvent.Fetched fetched) {
            SyncPeer peer = at(fetched.peer(), fetched.task());
            if (peer != null) {
                peer.chunk.took(now - peer.begunAt, fetched.large());
                fetched(peer, fetched.left());
            }
        } else if (event instanceof SyncEvent.Failed failed) {
            SyncPeer peer = at(failed.peer(), failed.task());
            if (peer != null) {
                failed(peer, now);
            }
        } else if (event instanceof SyncEvent.Progressed progressed) {
            SyncPeer peer = at(progressed.peer(), progressed.task());
            if (peer != null) {
                peer.progressedAt = now;
            }
        } else if (event instanceof SyncEvent.CheckProgress check) {
            SyncPeer peer = at(check.peer(), check.task());
            if (peer != null) {
                check(peer, now, effects);
            }
        }
    }

    private @Nullable SyncPeer at(ActorId id, long task) {
        SyncPeer peer = peers.get(id);
        return peer != null && peer.isBusy() && peer.task == task ? peer : null;
    }

    private void appeared(ActorId id, InetSocketAddress address, List<SyncEffect> effects) {
        SyncPeer peer = new SyncPeer(id, address);
        peer.wanted = neighbours.test(id);
        drop(peers.put(id, peer), effects);
    }

    private void neighboursChanged(Predicate<ActorId> next) {
        for (SyncPeer peer : peers.values()) {
            if (next.test(peer.id) != neighbours.test(peer.id)) {
                peer.wanted = peer.lacking || next.test(peer.id);
            }
        }
        neighbours = next;
    }

    private static void drop(@Nullable SyncPeer peer, List<SyncEffect> effects) {
        if (peer != null && peer.isBusy()) {
            effects.add(new Cancel(peer.task));
        }
    }

    private static void stopFetching(SyncPeer peer, List<SyncEffect> effects) {
        peer.offers.clear();
        if (peer.phase == Phase.FETCHING) {
            effects.add(new Cancel(peer.task));
            peer.end();
        }
    }

    /** Cancels the fetches from other regions of which at least half can be had nearby. */
    private void cancelFarFetches(List<SyncEffect> effects) {
        for (SyncPeer peer : peers.values()) {
            if (peer.phase == Phase.FETCHING
                    && far.test(peer.id)
                    && 2 * VersionSets.size(notNearby(peer, peer.claim)) <= VersionSets.size(peer.claim)) {
                effects.add(new Cancel(peer.task));
                peer.end();
            }
        }
    }

    /** Broadcast announces a version to the members that fetch it for their region, so those wait for no other member's fetch. */
    private Map<ActorId, RangeSet> notNearby(SyncPeer farPeer, Map<ActorId, RangeSet> versions) {
        Map<ActorId, RangeSet> nearby = farPeer.announcing && farPeer.pushesHeads ? new TreeMap<>() : shared.awaited();
        for (SyncPeer peer : peers.values()) {
            if (!peer.offers.isEmpty() && !far.test(peer.id)) {
                VersionSets.add(nearby, peer.offers);
            }
        }
        return VersionSets.minus(versions, VersionSets.minus(nearby, failedNearby));
    }

    private void compared(SyncPeer peer, Map<ActorId, RangeSet> offered, long now) {
        if (peer.phase == Phase.FETCHING) { // the horizons have come to differ
            peer.offers.clear();
        }
        peer.announcing &= !peer.offers.isEmpty();
        VersionSets.add(peer.offers, offered);
        peer.compared = true;
        peer.freeAt = now;
        peer.failures = 0;
        ended(peer);
        long more = VersionSets.size(offered) / peer.chunk.versions();
        recruit((int) Math.min(more, MAX_CONCURRENT - 1), now);
    }

    private void fetched(SyncPeer peer, Map<ActorId, RangeSet> left) {

        Map<ActorId, RangeSet> received = VersionSets.minus(peer.claim, left);
        if (received.isEmpty()) {
            // The peer does not have these versions after all, or they do not fit here: not again before the next
            // comparison.
            peer.forget(peer.claim);
            notDelivered(peer);
        }
        peers.values().forEach(other -> other.forget(received));
        VersionSets.subtract(failedNearby, received);
        peer.failures = 0;
        ended(peer);
    }

    /** Moves the peer to the end of the queue, so that a busy one does not block the others. */
    private void ended(SyncPeer peer) {
        peer.end();
        peers.remove(peer.id);
        peers.put(peer.id, peer);
    }

    private void notDelivered(SyncPeer peer) {
        if (!far.test(peer.id)) {
            VersionSets.add(failedNearby, peer.claim);
        }
    }

    private void failed(SyncPeer peer, long now) {
        boolean uncompared =
                peer.announcing && peer.phase == Phase.FETCHING && now - peer.progressedAt < STALLED.toNanos();
        notDelivered(peer);
        ended(peer);
        peer.offers.clear();
        peer.announcing = false;
        peer.compared = false;
        peer.wanted = true;
        if (uncompared) {
            return; // The peer refuses a fetch if its horizon has moved, which the comparison mends.
        }
        peer.chunk.failed();
        peer.restUntil = now + (interval.toNanos() << Math.min(peer.failures, MAX_REST_DOUBLINGS));
        peer.failures++;
        recruit(1, now);
    }

    private void check(SyncPeer peer, long now, List<SyncEffect> effects) {
        long silent = now - peer.progressedAt;
        if (silent < STALLED.toNanos()) {
            effects.add(new StartTimer(STALLED.minusNanos(silent), new SyncEvent.CheckProgress(peer.task, peer.id)));
            return;
        }
        effects.add(new Cancel(peer.task));
        failed(peer, now);
    }

    /** Starts comparisons with up to this many idle peers. */
    private void recruit(int count, long now) {
        List<SyncPeer> idle = new ArrayList<>(peers.values().stream()
                .filter(peer -> neighbours.test(peer.id))
                .filter(peer -> !peer.isBusy() && !peer.wanted && peer.offers.isEmpty() && !peer.isResting(now))
                .toList());
        for (int i = 0; i < count && !idle.isEmpty(); i++) {
            idle.remove(random.nextInt(idle.size())).wanted = true;
        }
    }

    private void startWanted(List<SyncEffect> effects, long now) {
        long busy = peers.values().stream().filter(SyncPeer::isBusy).count();
        for (SyncPeer peer : peers.values()) {
            if (busy >= MAX_CONCURRENT) {
                return;
            }
            if ((peer.wanted || !peer.offers.isEmpty())
                    && !peer.isBusy()
                    && !peer.isResting(now)
                    && start(peer, effects, now)) {
                busy++;
            }
        }
    }

    private boolean start(SyncPeer peer, List<SyncEffect> effects, long now) {
        together.values().removeIf(until -> now - until >= 0);
        boolean overdue = peer.announcing
                && !peer.offers.isEmpty()
                && now - peer.freeAt > MAX_UNCOMPARED_INTERVALS * interval.toNanos();
        Map<ActorId, RangeSet> free = unclaimed(peer, peer.offers);
        Map<ActorId, RangeSet> chunk = VersionSets.oldest(free, peer.chunk.versions());
        if (!chunk.isEmpty() && !overdue) {
            Map<ActorId, RangeSet> followed = peer.announcing && chunk.equals(free) ? followed(peer, chunk) : Map.of();
            peer.begin(Phase.FETCHING, ++lastTask, now);
            peer.claim = chunk;
            peer.followed = followed.keySet();
            effects.add(new Fetch(peer.task, peer.id, peer.address, chunk, followed));
        } else if (overdue || (peer.wanted && peer.offers.isEmpty())) {
            peer.begin(Phase.COMPARING, ++lastTask, now);
            effects.add(new Compare(peer.task, peer.id, peer.address, peer.lacking));
            peer.wanted = false;
            peer.lacking = false;
        } else {
            return false;
        }
        effects.add(new StartTimer(STALLED, new SyncEvent.CheckProgress(peer.task, peer.id)));
        return true;
    }

    /** Returns the actors that a fetch follows, with the versions that other peers have offered of them. */
    private Map<ActorId, RangeSet> followed(SyncPeer peer, Map<ActorId, RangeSet> chunk) {
        Set<ActorId> actors = new TreeSet<>(chunk.keySet());
        if (!Collections.disjoint(actors, together.keySet())) {
            actors.addAll(together.keySet());
        }
        Map<ActorId, RangeSet> offered = new TreeMap<>();
        for (SyncPeer other : peers.values()) {
            VersionSets.add(offered, other.offers);
        }
        Map<ActorId, RangeSet> free = unclaimed(peer, offered);
        Map<ActorId, RangeSet> followed = new TreeMap<>();
        actors.forEach(actor -> followed.put(actor, free.getOrDefault(actor, RangeSet.EMPTY)));
        return followed;
    }

    /** Returns those of the versions that may be requested from this peer now. */
    private Map<ActorId, RangeSet> unclaimed(SyncPeer peer, Map<ActorId, RangeSet> versions) {
        Map<ActorId, RangeSet> free = far.test(peer.id) ? notNearby(peer, versions) : new TreeMap<>(versions);
        for (SyncPeer other : peers.values()) {
            if (other.phase == Phase.FETCHING) {
                VersionSets.subtract(free, other.claim);
                // A fetch that follows an actor must be the only one, or each would wait for the versions of the next.
                Set<ActorId> taken = new HashSet<>(other.followed);
                if (peer.announcing) {
                    taken.addAll(other.claim.keySet());
                }
                if (!Collections.disjoint(taken, together.keySet())) {
                    taken.addAll(together.keySet());
                }
                free.keySet().removeAll(taken);
            }
        }
        return free;
    }

    private StartTimer nextTick() {
        // Between half and one and a half intervals, so that nodes do not compare in step.
        long half = interval.toNanos() / 2;
        return new StartTimer(Duration.ofNanos(half + random.nextLong(interval.toNanos() + 1)), new SyncEvent.Tick());
    }
}
