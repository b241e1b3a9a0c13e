package dev.corrosion.broadcast;

import dev.corrosion.ActorId;
import dev.corrosion.broadcast.BroadcastEffect.Deliver;
import dev.corrosion.broadcast.BroadcastEffect.FlushSoon;
import dev.corrosion.broadcast.BroadcastEffect.Report;
import dev.corrosion.broadcast.BroadcastEffect.StartTimer;
import dev.corrosion.protocol.broadcast.Announcement;
import dev.corrosion.protocol.broadcast.Changes;
import dev.corrosion.protocol.broadcast.VersionHead;
import dev.corrosion.protocol.broadcast.VersionId;
import dev.corrosion.protocol.broadcast.VersionPart;
import dev.corrosion.protocol.broadcast.Want;
import dev.corrosion.protocol.membership.StableHash;
import dev.corrosion.protocol.message.Message;
import dev.corrosion.sync.SyncEvent;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Broadcasts versions along trees that every node computes from its view of the members. A version spreads in the
 * region of its origin, crosses the bridges to the other regions, and spreads there. Nothing is learned or negotiated. Lost messages are
 * detected with announcements: every node informs a few neighbours shortly after new versions, and they report what they lack to the
 * scheduler of anti-entropy. Anything older than the
 * window of remembered versions is left to anti-entropy. In a small cluster, the tree has one level: the origin sends to everybody,
 * except that a large version goes to one member of each other region, which passes it on.
 *
 * <p>For a version that is too large to be pushed, only the head is broadcast. A node forwards a head once it has
 * applied the version, so that the nodes below can fetch it from a node that has it.
 *
 * <p>Not thread-safe. Time is in nanoseconds of any origin.
 */
public final class Broadcast {

    /** Bytes of changes in one frame, which is also the size of the largest version that is pushed. */
    public static final int MAX_FRAME_BYTES = 64 << 10;

    /** No time. */
    static final long NEVER = Long.MAX_VALUE;

    /** By then, a version has reached most of the world. Earlier announcements to other regions would compete with it for CPU. */
    private static final Duration FAR_ANNOUNCEMENT_DELAY = Duration.ofMillis(120);

    /** Under steady writes, announcements that no leaf of a tree depends on are collected for this long. */
    private static final Duration ANNOUNCEMENT_PERIOD = Duration.ofSeconds(1);

    /** After a version has gone around its tree, other trees may be broken too. So no announcement is collected for this long. */
    private static final long AFTER_REPAIR_NANOS = Duration.ofSeconds(5).toNanos();

    /** Heads that wait to be forwarded; further ones are left to anti-entropy. */
    private static final int MAX_HEADS = 256;

    private static final long HEAD_CHECK_NANOS = Duration.ofMillis(20).toNanos();
    private static final long HEAD_LIFE_NANOS = Duration.ofMinutes(1).toNanos();

    /** Recent versions announced to a peer that may have missed some. */
    private static final int MAX_PERHAPS_MISSED = 256;

    private final ActorId self;
    private final AppliedVersions holdings;
    private final RecentVersions recent;
    private final SendQueues outbox;
    private final Map<VersionId, Long> heads = new LinkedHashMap<>();
    private final Announcements announcements;
    private final Announcements farAnnouncements;
    private final Announcements collectedAnnouncements;
    private final Announcements collectedFarAnnouncements;
    private final List<Announcements> allAnnouncements;

    private List<BroadcastEffect> effects = new ArrayList<>();
    private Routes routes;
    private long headsAt = NEVER;
    private long armed = NEVER;
    private long collectFrom = Long.MIN_VALUE;
    private boolean flushing;
    private long duplicates;
    private long refused;

    public Broadcast(ActorId self, BroadcastOptions options, AppliedVersions holdings) {
        this.self = self;
        this.holdings = holdings;
        this.recent = new RecentVersions(options.recentVersions(), options.recentBytes());
        this.outbox = new SendQueues(options);
        this.announcements = new Announcements(options.announcementDelay());
        this.farAnnouncements = new Announcements(FAR_ANNOUNCEMENT_DELAY);
        long phase = StableHash.of(self);
        this.collectedAnnouncements = new Announcements(options.announcementDelay(), ANNOUNCEMENT_PERIOD, phase);
        this.collectedFarAnnouncements = new Announcements(FAR_ANNOUNCEMENT_DELAY, ANNOUNCEMENT_PERIOD, phase);
        this.allAnnouncements =
                List.of(announcements, farAnnouncements, collectedAnnouncements, collectedFarAnnouncements);
        this.routes = Topology.empty(options).routesOf(self);
    }

    /** Returns the number of versions received more than once. */
    public long duplicates() {
        return duplicates;
    }

    /** Returns the number of rejected versions: incomplete ones, and those of this node. */
    public long refused() {
        return refused;
    }

    /** Returns the number of versions dropped because a peer was too slow. */
    public long dropped() {
        return outbox.droppedVersions();
    }

    /** Returns the bytes of changes that wait to be sent. */
    public long queuedBytes() {
        return outbox.queuedBytes();
    }

    /** Returns the limit of {@link #queuedBytes}. */
    public long maxQueuedBytes() {
        return outbox.maxQueuedBytes();
    }

    /** Handles an event and returns the effects to carry out. */
    public List<BroadcastEffect> on(BroadcastEvent event, long now) {
        effects = new ArrayList<>(2);
        if (event instanceof BroadcastEvent.Received received) {
            received(received, now);
        } else if (event instanceof BroadcastEvent.Flush) {
            flushing = false;
            effects.addAll(outbox.flush(now));
        } else if (event instanceof BroadcastEvent.Tick) {
            tick(now);
        } else if (event instanceof BroadcastEvent.Committed committed) {
            committed(new OutgoingVersion(committed.part()), now);
        } else if (event instanceof BroadcastEvent.CommittedLarge large) {
            committed(new OutgoingVersion(new VersionId(self, large.version())), now);
        } else if (event instanceof BroadcastEvent.ViewChanged changed) {
            routes = changed.routes();
            outbox.retain(this::isPeer);
        } else if (event instanceof BroadcastEvent.ContentReplaced) {
            recent.clear();
            outbox.clear();
        } else if (event instanceof BroadcastEvent.HorizonMoved) {
            recent.clear();
        } else if (event instanceof BroadcastEvent.Shed shed && isPeer(shed.to())) {
            outbox.shed(shed.to(), recent.newest(MAX_PERHAPS_MISSED), now);
        } else if (event instanceof BroadcastEvent.LinkReplaced replaced && isPeer(replaced.to())) {
            outbox.resume(replaced.to(), recent.newest(MAX_PERHAPS_MISSED));
        }
        if (outbox.isTouched() && !flushing) {
            flushing = true;
            effects.add(new FlushSoon());
        }
        arm(now);
        return effects;
    }

    private boolean isPeer(InetSocketAddress address) {
        return routes.peers().stream().anyMatch(peer -> peer.address().equals(address));
    }

    private void committed(OutgoingVersion item, long now) {
        recent.add(item, now);
        List<BroadcastPeer> targets = routes.targets(self, item.isLarge());
        targets.forEach(place -> outbox.own(place.address(), item));
        tell(item.id(), targets, now);
    }

    private void received(BroadcastEvent.Received received, long now) {
        Message message = received.message();
        if (message instanceof Changes changes) {
            changes(received.from(), changes, now);
        } else if (message instanceof VersionHead head) {
            head(received.from(), head, now);
        } else if (message instanceof Announcement announcement) {
            announced(received, announcement);
        } else if (message instanceof Want want) {
            stopCollecting(now);
            for (VersionId id : want.versions()) {
                recent.find(id).ifPresent(item -> outbox.own(received.address(), item));
            }
        }
    }

    private void changes(ActorId from, Changes changes, long now) {
        List<VersionPart> fresh = new ArrayList<>(changes.parts().size());
        for (VersionPart part : changes.parts()) {
            if (part.actor().equals(self) || !part.isWhole()) {
                refused++;
                continue;
            }
            VersionId id = new VersionId(part.actor(), part.version());
            OutgoingVersion item = new OutgoingVersion(id, part);
            boolean known = isKnown(id);
            if (known) {
                duplicates++;
                if (!wasJustFetched(id)) {
                    continue;
                }
            }
            recent.add(item, now);
            if (!known) {
                fresh.add(part);
            }
            spread(item, from, now);
        }
        if (!fresh.isEmpty()) {
            effects.add(new Deliver(from, fresh.size() == changes.parts().size() ? changes : new Changes(fresh)));
        }
        effects.add(new Report(new SyncEvent.Pushed(from, changes.parts())));
    }

    private void head(ActorId from, VersionHead head, long now) {
        VersionId id = new VersionId(head.actor(), head.version());
        if (head.actor().equals(self)) {
            refused++;
            return;
        }
        if (!holdings.holds(id.actor(), id.version())) { // a repeated head counts too, since its sender may be nearer
            effects.add(new Deliver(from, head));
            effects.add(new Report(new SyncEvent.Offered(from, id.actor(), id.version())));
        }
        // The rest of the tree needs the head, even if the version has come with the fetch of an earlier one.
        if (!recent.add(new OutgoingVersion(id), now)) {
            duplicates++;
            return;
        }
        if (heads.size() < MAX_HEADS) {
            heads.put(id, now + HEAD_LIFE_NANOS);
            headsAt = Math.min(headsAt, now + HEAD_CHECK_NANOS);
        }
    }

    /** Returns whether a version or its head has been received. */
    public boolean isKnown(VersionId id) {
        return recent.contains(id) || holdings.holds(id.actor(), id.version());
    }

    /**
     * Returns whether anti-entropy has brought a known version before the tree did. The rest of the tree still waits for that version. Only
     * the last version of an actor counts, since earlier ones may merely have left the recent versions.
     */
    private boolean wasJustFetched(VersionId id) {
        return !recent.contains(id) && !holdings.holds(id.actor(), id.version() + 1);
    }

    /** Forwards a version and announces it. */
    private void spread(OutgoingVersion item, ActorId from, long now) {
        ActorId origin = item.id().actor();
        List<BroadcastPeer> targets = routes.targets(origin, item.isLarge());
        for (BroadcastPeer peer : targets) {
            if (!peer.id().equals(origin) && !peer.id().equals(from)) {
                outbox.relay(peer.address(), item);
            }
        }
        if (isAroundTree(from, targets)) {
            stopCollecting(now);
        }
        tell(item.id(), targets, now);
    }

    private void stopCollecting(long now) {
        collectFrom = now + AFTER_REPAIR_NANOS;
        collectedAnnouncements.endPeriod(now);
        collectedFarAnnouncements.endPeriod(now);
    }

    /** Returns whether the sender of a version is in this region, but no neighbour in the version's tree. */
    private boolean isAroundTree(ActorId from, List<BroadcastPeer> targets) {
        return !from.equals(self)
                && routes.isNear(from)
                && targets.stream().noneMatch(peer -> peer.id().equals(from));
    }

    private void tell(VersionId id, List<BroadcastPeer> targets, long now) {
        for (BroadcastPeer peer : routes.announced()) {
            if (!targets.contains(peer) && !peer.id().equals(id.actor())) {
                announcementsFor(peer.id(), id.actor(), now).add(peer.address(), id, now);
            }
        }
    }

    private Announcements announcementsFor(ActorId peer, ActorId origin, long now) {
        if (now < collectFrom || routes.isToldAtOnce(peer, origin)) {
            return routes.isNear(peer) ? announcements : farAnnouncements;
        }
        return routes.isNear(peer) ? collectedAnnouncements : collectedFarAnnouncements;
    }

    private void announced(BroadcastEvent.Received received, Announcement announcement) {
        allAnnouncements.forEach(some -> some.knownBy(received.address(), announcement.versions()));
        List<VersionId> missing = announcement.versions().stream()
                .filter(id -> !id.actor().equals(self) && !isKnown(id))
                .toList();
        if (!missing.isEmpty()) {
            boolean near = routes.isNear(received.from());
            effects.add(new Report(new SyncEvent.Announced(received.from(), received.address(), missing, near)));
        }
    }

    private void tick(long now) {
        if (now >= armed) {
            armed = NEVER;
        }
        for (Announcements some : allAnnouncements) {
            some.tell(outbox, now);
        }
        if (now >= headsAt) {
            passOnHeads(now);
        }
        if (now >= outbox.wake()) {
            effects.addAll(outbox.flush(now));
        }
    }

    private void passOnHeads(long now) {
        headsAt = NEVER;
        for (Iterator<Map.Entry<VersionId, Long>> all = heads.entrySet().iterator(); all.hasNext(); ) {
            Map.Entry<VersionId, Long> head = all.next();
            VersionId id = head.getKey();
            if (holdings.holds(id.actor(), id.version())) {
                all.remove();
                spread(new OutgoingVersion(id), self, now);
            } else if (now >= head.getValue()) {
                all.remove();
            } else {
                headsAt = now + HEAD_CHECK_NANOS;
            }
        }
    }

    private void arm(long now) {
        long wake = Math.min(headsAt, outbox.wake());
        for (Announcements some : allAnnouncements) {
            wake = Math.min(wake, some.wake());
        }
        if (wake < armed) {
            armed = wake;
            effects.add(new StartTimer(Duration.ofNanos(Math.max(0, wake - now))));
        }
    }
}
