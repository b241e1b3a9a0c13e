package dev.corrosion.node.keys;

import dev.corrosion.protocol.membership.MemberRecord;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The runs whose keys a node avoids: those of the present members, and the latest others. A run that is absent may be cut off,
 * or may have made keys that have not arrived. Not thread-safe.
 */
final class KnownRuns {

    static final int MAX_ABSENT = 256;

    private final long own;

    /** The run that has changed last is the last. */
    private final Set<Long> runs = new LinkedHashSet<>();

    KnownRuns(long own) {
        this.own = own;
    }

    void saw(MemberRecord member) {
        long run = KeySlots.run(member);
        runs.remove(run);
        runs.add(run);
    }

    /** Forgets the oldest absent runs beyond the bound, and returns the slots that the rest leave to this node. */
    KeySlots slots(List<MemberRecord> members) {
        if (runs.size() > MAX_ABSENT) {
            Set<Long> present = members.stream()
                    .filter(MemberRecord::isPresent)
                    .map(KeySlots::run)
                    .collect(Collectors.toSet());
            Iterator<Long> oldest = runs.iterator();
            while (runs.size() > present.size() + MAX_ABSENT) {
                if (!present.contains(oldest.next())) {
                    oldest.remove();
                }
            }
        }
        return new KeySlots(own, runs);
    }
}
