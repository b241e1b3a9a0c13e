package dev.corrosion.membership;

import dev.corrosion.ActorId;
import dev.corrosion.protocol.SwimCodec;
import dev.corrosion.protocol.membership.Rumor;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Queue of gossip, least transmitted entries first. One entry per member, so it is bounded by the size of the cluster.
 * Taking costs no more than the entries taken plus a few that do not fit.
 */
final class GossipQueue {

    /** Entries skipped because they do not fit, before a packet counts as full. */
    private static final int MAX_MISFITS = 4;

    private static final class Entry {
        private final Rumor rumor;
        private final int bytes;
        private int sent;

        Entry(Rumor rumor) {
            this.rumor = rumor;
            this.bytes = SwimCodec.size(rumor);
        }

        ActorId id() {
            return rumor.member().id();
        }
    }

    private final Map<ActorId, Entry> entries = new HashMap<>();

    /** Entries by number of transmissions, each list in order of arrival. */
    private final List<LinkedHashMap<ActorId, Entry>> bySent = new ArrayList<>();

    void add(Rumor rumor) {
        Entry entry = new Entry(rumor);
        Entry older = entries.put(entry.id(), entry);
        if (older != null) {
            bySent.get(older.sent).remove(older.id());
        }
        file(entry);
    }

    /** Removes the entry of a member. */
    void remove(ActorId id) {
        Entry entry = entries.remove(id);
        if (entry != null) {
            bySent.get(entry.sent).remove(id);
        }
    }

    boolean isEmpty() {
        return entries.isEmpty();
    }

    /**
     * Adds entries to the list while they fit, and counts a transmission for each. Drops entries that have reached the
     * limit.
     */
    void take(int maxBytes, int transmissions, List<Rumor> into) {
        if (entries.isEmpty()) {
            return;
        }
        List<Entry> taken = new ArrayList<>();
        int room = maxBytes;
        int misfits = 0;
        for (LinkedHashMap<ActorId, Entry> level : bySent) {
            Iterator<Entry> next = level.values().iterator();
            while (next.hasNext() && misfits < MAX_MISFITS) {
                Entry entry = next.next();
                if (entry.bytes > room) {
                    misfits++;
                } else {
                    room -= entry.bytes;
                    taken.add(entry);
                    next.remove();
                }
            }
        }
        for (Entry entry : taken) {
            into.add(entry.rumor);
            if (++entry.sent >= transmissions) {
                entries.remove(entry.id());
            } else {
                file(entry);
            }
        }
    }

    private void file(Entry entry) {
        while (bySent.size() <= entry.sent) {
            bySent.add(new LinkedHashMap<>());
        }
        bySent.get(entry.sent).put(entry.id(), entry);
    }
}
