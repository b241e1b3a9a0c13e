package dev.corrosion.crdt;

import java.util.List;

/**
 * Part of the changes of one version, in the order of their seqs.
 *
 * @param changes may be empty if nothing of the rest of the version survives
 * @param last whether nothing follows
 * @param complete false if the version has records, on any page, of tables or columns that were not given: then the
 *     changes are not the whole version, and an empty page does not mean that the version is empty
 * @param fillsCells whether an update wrote a cell for the first time; meaningful for the author only
 * @param namesInsert whether a sentinel stands for an insert that is overwritten (R8)
 */
public record ChangePage(
        List<Change> changes, boolean last, boolean complete, boolean fillsCells, boolean namesInsert) {

    public ChangePage(List<Change> changes, boolean last, boolean complete) {
        this(changes, last, complete, false, false);
    }

    public ChangePage {
        changes = List.copyOf(changes);
    }
}
