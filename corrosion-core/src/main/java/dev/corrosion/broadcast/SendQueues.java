package dev.corrosion.broadcast;

import dev.corrosion.broadcast.BroadcastEffect.Send;
import dev.corrosion.protocol.broadcast.Announcement;
import dev.corrosion.protocol.broadcast.Changes;
import dev.corrosion.protocol.broadcast.VersionHead;
import dev.corrosion.protocol.broadcast.VersionId;
import dev.corrosion.protocol.broadcast.VersionPart;
import dev.corrosion.protocol.message.Message;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Queues of outgoing versions by peer. Everything added between two flushes shares frames, and identical content for
 * several peers is one message. Versions of this node come first. The rate limits use the generic cell rate algorithm,
 * which only needs the time when the bucket is empty again. Versions beyond the rate wait, with the peers taking turns;
 * versions beyond the queue limit are dropped and announced when there is room again.
 */
final class SendQueues {

    /** Pause for a peer after the transport dropped a frame to it. */
    static final long REST_NANOS = 1_000_000_000L;

    /** Consecutive pauses after which a peer is no longer told what it has missed. */
    private static final int MAX_RESTS = 3;

    private static final long SECOND = 1_000_000_000L;

    private static final long LONG_AGO = Long.MIN_VALUE / 2;

    private static final class Peer {
        private final Deque<OutgoingVersion> own = new ArrayDeque<>(2);
        private final Deque<OutgoingVersion> relayed = new ArrayDeque<>(2);
        private final List<VersionId> announced = new ArrayList<>(2);
        private final Set<VersionId> dropped = new LinkedHashSet<>(2);
        private long bytes;
        private long emptyAt = LONG_AGO;
        private long restUntil = LONG_AGO;
        private boolean resting;
        private int rests;

        private boolean hasChanges() {
            return !own.isEmpty() || !relayed.isEmpty();
        }

        private boolean isIdle(long now) {
            return !hasChanges() && dropped.isEmpty() && emptyAt <= now && restUntil + REST_NANOS * rests <= now;
        }
    }

    private final BroadcastOptions options;
    private final long burstNanos;
    private final long peerBurstNanos;
    private final Map<InetSocketAddress, Peer> peers = new LinkedHashMap<>();
    private long emptyAt = LONG_AGO;
    private long wake = Broadcast.NEVER;
    private boolean touched;
    private long droppedVersions;
    private long queuedBytes;

    SendQueues(BroadcastOptions options) {
        this.options = options;
        this.burstNanos = nanos(options.burstBytes(), options.bytesPerSecond());
        this.peerBurstNanos = nanos(options.burstBytes(), options.peerBytesPerSecond());
    }

    void own(InetSocketAddress to, OutgoingVersion item) {
        Peer peer = peer(to);
        if (hasRoom(peer, item)) {
            peer.own.add(item);
        }
    }

    void relay(InetSocketAddress to, OutgoingVersion item) {
        Peer peer = peer(to);
        if (hasRoom(peer, item)) {
            peer.relayed.add(item);
        }
    }

    void announce(InetSocketAddress to, Collection<VersionId> ids) {
        List<VersionId> announced = peer(to).announced;
        for (VersionId id : ids) {
            if (announced.size() < Announcement.MAX_VERSIONS) {
                announced.add(id);
            }
        }
    }

    /** Pauses a peer for which the transport dropped a frame, and announces afterwards what it may have missed. */
    void shed(InetSocketAddress to, List<VersionId> perhapsMissed, long now) {
        Peer peer = peer(to);
        if (peer.resting) {
            return;
        }
        peer.resting = true;
        peer.rests++;
        peer.restUntil = now + REST_NANOS;
        perhapsMissed.forEach(id -> drop(peer, id));
        wake = Math.min(wake, peer.restUntil);
    }

    /** Ends the pauses of a peer that is reachable on a new link, and announces what it may have missed. */
    void resume(InetSocketAddress to, List<VersionId> perhapsMissed) {
        Peer peer = peer(to);
        peer.resting = false;
        peer.rests = 0;
        perhapsMissed.forEach(id -> drop(peer, id));
        touched = true;
    }

    /** Stops telling former peers what they have missed. Each attempt would begin a handshake with a member that is gone. */
    void retain(Predicate<InetSocketAddress> isPeer) {
        peers.forEach((address, peer) -> {
            if (!peer.dropped.isEmpty() && !isPeer.test(address)) {
                peer.dropped.clear();
            }
        });
    }

    /** Leaves all waiting versions to anti-entropy. */
    void clear() {
        for (Peer peer : peers.values()) {
            peer.own.clear();
            peer.relayed.clear();
            peer.dropped.clear();
            peer.bytes = 0;
        }
        queuedBytes = 0;
    }

    /** Returns whether anything was added since the last flush. */
    boolean isTouched() {
        return touched;
    }

    /** Returns when something can be sent that had to wait. */
    long wake() {
        return wake;
    }

    long droppedVersions() {
        return droppedVersions;
    }

    /** Returns the bytes queued for all peers. */
    long queuedBytes() {
        return queuedBytes;
    }

    /** Returns the limit of {@link #queuedBytes} for the current number of peers. */
    long maxQueuedBytes() {
        return options.queuedBytes() * Math.max(1, peers.size());
    }

    List<Send> flush(long now) {
        touched = false;
        wake = Broadcast.NEVER;
        peers.values().forEach(peer -> peer.resting = peer.resting && peer.restUntil > now);
        Map<Peer, List<OutgoingVersion>> taken = new LinkedHashMap<>();
        take(taken, peer -> peer.own, now);
        take(taken, peer -> peer.relayed, now);
        Map<Object, Send> sends = new LinkedHashMap<>();
        List<InetSocketAddress> served = new ArrayList<>(0);
        for (Iterator<Map.Entry<InetSocketAddress, Peer>> all = peers.entrySet().iterator(); all.hasNext(); ) {
            Map.Entry<InetSocketAddress, Peer> entry = all.next();
            Peer peer = entry.getValue();
            if (!peer.resting) {
                address(sends, entry.getKey(), taken.getOrDefault(peer, List.of()));
                tell(sends, entry.getKey(), peer);
            }
            if (peer.isIdle(now)) {
                all.remove();
            } else if (peer.hasChanges() || !peer.dropped.isEmpty()) {
                wake = Math.min(wake, nextTurn(peer, now));
                if (taken.containsKey(peer)) {
                    served.add(entry.getKey());
                }
            }
        }
        served.forEach(this::toTheEnd);
        return List.copyOf(sends.values());
    }

    /** Moves a peer that was served and still has entries behind the others. */
    private void toTheEnd(InetSocketAddress address) {
        Peer peer = peers.remove(address);
        if (peer != null) {
            peers.put(address, peer);
        }
    }

    private void take(Map<Peer, List<OutgoingVersion>> taken, Function<Peer, Deque<OutgoingVersion>> lane, long now) {
        for (Peer peer : peers.values()) {
            Deque<OutgoingVersion> waiting = lane.apply(peer);
            while (!waiting.isEmpty() && !peer.resting && allowedAt(peer, waiting.element()) <= now) {
                OutgoingVersion item = waiting.remove();
                peer.bytes -= item.bytes();
                queuedBytes -= item.bytes();
                peer.emptyAt = Math.max(peer.emptyAt, now) + nanos(item.bytes(), options.peerBytesPerSecond());
                emptyAt = Math.max(emptyAt, now) + nanos(item.bytes(), options.bytesPerSecond());
                taken.computeIfAbsent(peer, p -> new ArrayList<>(2)).add(item);
            }
        }
    }

    /** Returns when an entry may be sent: within the burst, or, if it is larger, alone after everything before it. */
    private long allowedAt(Peer peer, OutgoingVersion item) {
        long forPeer = Math.max(0, peerBurstNanos - nanos(item.bytes(), options.peerBytesPerSecond()));
        long forAll = Math.max(0, burstNanos - nanos(item.bytes(), options.bytesPerSecond()));
        return Math.max(peer.emptyAt - forPeer, emptyAt - forAll);
    }

    private long nextTurn(Peer peer, long now) {
        OutgoingVersion next = peer.own.isEmpty() ? peer.relayed.peek() : peer.own.peek();
        long allowed = next == null ? now : allowedAt(peer, next);
        return Math.max(now + 1, Math.max(peer.restUntil, allowed));
    }

    /** Assigns the entries to frames; peers with equal entries share the messages. */
    private static void address(Map<Object, Send> sends, InetSocketAddress to, List<OutgoingVersion> items) {
        if (items.isEmpty()) {
            return;
        }
        int begin = 0;
        int bytes = 0;
        for (int i = 0; i <= items.size(); i++) {
            boolean full =
                    i == items.size() || (i > begin && bytes + items.get(i).bytes() > Broadcast.MAX_FRAME_BYTES);
            if (full) {
                frame(sends, to, items.subList(begin, i));
                begin = i;
                bytes = 0;
            }
            bytes += i < items.size() ? items.get(i).bytes() : 0;
        }
    }

    private static void frame(Map<Object, Send> sends, InetSocketAddress to, List<OutgoingVersion> items) {
        List<VersionPart> parts = new ArrayList<>(items.size());
        for (OutgoingVersion item : items) {
            if (item.part() == null) {
                VersionId id = item.id();
                to(sends, item, new VersionHead(id.actor(), id.version()), to);
            } else {
                parts.add(item.part());
            }
        }
        if (!parts.isEmpty()) {
            to(sends, items, new Changes(parts), to);
        }
    }

    private static void tell(Map<Object, Send> sends, InetSocketAddress to, Peer peer) {
        if (!peer.hasChanges() && !peer.dropped.isEmpty()) {
            for (VersionId id : peer.dropped) {
                if (peer.announced.size() < Announcement.MAX_VERSIONS) {
                    peer.announced.add(id);
                }
            }
            peer.dropped.clear();
        }
        if (!peer.announced.isEmpty()) {
            Announcement announcement = new Announcement(peer.announced);
            to(sends, announcement, announcement, to);
            peer.announced.clear();
        }
    }

    private static void to(Map<Object, Send> sends, Object key, Message message, InetSocketAddress to) {
        Send send = sends.get(key);
        if (send == null) {
            send = new Send(message, new ArrayList<>());
            sends.put(key, send);
        }
        send.to().add(to);
    }

    private Peer peer(InetSocketAddress address) {
        touched = true;
        return peers.computeIfAbsent(address, unknown -> new Peer());
    }

    private boolean hasRoom(Peer peer, OutgoingVersion item) {
        if (peer.resting || (peer.bytes > 0 && peer.bytes + item.bytes() > options.queuedBytes())) {
            droppedVersions++;
            drop(peer, item.id());
            return false;
        }
        peer.bytes += item.bytes();
        queuedBytes += item.bytes();
        return true;
    }

    /** Drops a version. The newest ones are announced when there is room; older ones are left to anti-entropy. */
    private static void drop(Peer peer, VersionId id) {
        if (peer.rests > MAX_RESTS) {
            return;
        }
        if (peer.dropped.size() == Announcement.MAX_VERSIONS) {
            Iterator<VersionId> oldest = peer.dropped.iterator();
            oldest.next();
            oldest.remove();
        }
        peer.dropped.add(id);
    }

    private static long nanos(long bytes, long bytesPerSecond) {
        return (long) ((double) bytes / bytesPerSecond * SECOND);
    }
}
