package dev.corrosion.crdt;

import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Result of a merge.
 *
 * @param impact for each change, in order, whether it was applied; only applied ones are worth forwarding
 * @param tables tables in which a row changed, or a record that now names another version
 * @param revealed earlier changes of hidden rows that are visible now
 * @param hiding tables in which a visible row was hidden, which leaves no record
 */
public record MergeResult(List<Boolean> impact, Set<String> tables, List<Change> revealed, Set<String> hiding) {

    public MergeResult {
        impact = List.copyOf(impact);
        tables = Collections.unmodifiableSet(new TreeSet<>(tables));
        revealed = List.copyOf(revealed);
        hiding = Collections.unmodifiableSet(new TreeSet<>(hiding));
    }
}
