package dev.corrosion.broadcast;

import dev.corrosion.protocol.broadcast.VersionId;
import dev.corrosion.protocol.membership.Rings;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Versions that were announced but have not arrived. Each gets some time to arrive, then the announcing peers are asked
 * in turn, and then it is left to anti-entropy. No peer is asked twice: streams repeat what is lost, so its answer is only late.
 */
final class MissingVersions {

    /** Maximum number of versions; further ones are left to anti-entropy. */
    static final int MAX_VERSIONS = 1024;

    /** Two for each ring, since most of them may be on a failing network. */
    private static final int MAX_ANNOUNCERS = 2 * Rings.COUNT;

    /** How long a version is then left to anti-entropy, unless a further peer announces it. */
    private static final long GIVEN_UP_NANOS = Duration.ofSeconds(5).toNanos();

    private static final long RECHECK_NANOS = Duration.ofMillis(20).toNanos();

    /** No time. */
    static final long NEVER = Long.MAX_VALUE;

    private record Announcer(InetSocketAddress address, boolean far, long retryNanos) {}

    private static final class Entry {
        private final List<Announcer> announcers = new ArrayList<>(1);
        private long due = NEVER;

        /** Index of the announcer that is asked next. */
        private int turn;

        boolean isGivenUp() {
            return turn >= announcers.size();
        }
    }

    private final Map<VersionId, Entry> entries = new LinkedHashMap<>();
    private final PushStreams streams;
    private long wake = NEVER;

    MissingVersions(PushStreams streams) {
        this.streams = streams;
    }

    /**
     * Records that a peer has the version.
     *
     * @param far whether the peer is in another region
     * @param patience time to wait before it is requested
     * @param retry time to wait for the answer
     */
    void announced(VersionId id, InetSocketAddress by, boolean far, long patience, long retry, long now) {
        Entry entry = entries.get(id);
        if (entry == null) {
            if (entries.size() == MAX_VERSIONS) {
                return;
            }
            entry = new Entry();
            entries.put(id, entry);
        }
        if (entry.announcers.stream().allMatch(Announcer::far) && !far) {
            // A peer in this region answers before a peer in another region, even if that one has been asked.
            entry.announcers.clear();
            entry.turn = 0;
        }
        if (entry.announcers.size() < MAX_ANNOUNCERS
                && entry.announcers.stream().noneMatch(known -> known.address().equals(by) || (far && !known.far()))) {
            if (entry.turn >= entry.announcers.size()) { // the others have been asked in vain, so this one is next
                entry.turn = entry.announcers.size();
                entry.due = Math.min(entry.due, now + (entry.turn == 0 ? patience : retry));
                wake = Math.min(wake, entry.due);
            }
            entry.announcers.add(new Announcer(by, far, retry));
        }
        if (entry.turn == 0) {
            entry.due = Math.min(entry.due, now + patience);
            wake = Math.min(wake, entry.due);
        }
    }

    /** Removes a version that has arrived, and returns whether it was requested from this peer. */
    boolean arrived(VersionId id, InetSocketAddress from) {
        Entry entry = entries.isEmpty() ? null : entries.remove(id);
        return entry != null
                && entry.announcers.stream().limit(entry.turn).anyMatch(asked -> asked.address()
                        .equals(from));
    }

    /** Requests the versions that are due. */
    void ask(SendQueues outbox, long now) {
        if (now < wake) {
            return;
        }
        wake = NEVER;
        for (Iterator<Map.Entry<VersionId, Entry>> all = entries.entrySet().iterator(); all.hasNext(); ) {
            Map.Entry<VersionId, Entry> next = all.next();
            Entry entry = next.getValue();
            if (entry.due <= now && streams.isOnItsWay(next.getKey(), now)) {
                entry.due = now + RECHECK_NANOS;
            } else if (entry.due <= now) {
                if (entry.isGivenUp()) {
                    all.remove();
                    continue;
                }
                Announcer asked = entry.announcers.get(entry.turn);
                outbox.want(asked.address(), next.getKey());
                entry.turn++;

                entry.due = now + pause(entry, asked.retryNanos());
            }
            wake = Math.min(wake, entry.due);
        }
    }

    /**
     * Returns the pause after a request. The second request follows at once, since the first peer may have
     * failed. The pauses then grow, because slow answers are more likely, and further requests would slow them down more.
     */
    private static long pause(Entry entry, long retry) {
        return entry.isGivenUp() ? GIVEN_UP_NANOS : retry << Math.max(0, entry.turn - 2);
    }

    long wake() {
        return entries.isEmpty() ? NEVER : wake;
    }
}
