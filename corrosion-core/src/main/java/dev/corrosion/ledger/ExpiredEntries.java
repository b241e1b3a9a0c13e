package dev.corrosion.ledger;

import dev.corrosion.ActorId;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Entries that leave a {@link Horizon} with a new generation.
 *
 * @param collected by actor, the version up to which its tombstones have been collected: no node needs them any more
 * @param gone actors that had nothing left and were no members for all of these generations
 */
public record ExpiredEntries(Map<ActorId, Long> collected, Set<ActorId> gone) {

    public static final ExpiredEntries NONE = new ExpiredEntries(Map.of(), Set.of());

    public ExpiredEntries {
        collected = Heads.copyOf(collected);
        gone = Collections.unmodifiableSet(new TreeSet<>(gone));
    }

    public boolean isEmpty() {
        return collected.isEmpty() && gone.isEmpty();
    }
}
