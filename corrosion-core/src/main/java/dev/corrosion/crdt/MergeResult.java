package dev.corrosion.crdt;

import java.util.List;

/**
 * Result of a merge.
 *
 * @param impact for each change, in order, whether it was applied; only applied ones are worth forwarding
 * @param rows rows that have changed, or of which a record now names another version
 */
public record MergeResult(List<Boolean> impact, List<TouchedRow> rows) {

    public MergeResult {
        impact = List.copyOf(impact);
        rows = List.copyOf(rows);
    }
}
