package dev.corrosion.crdt.replica;

import java.util.List;
import tools.jackson.databind.JsonNode;

/**
 * Defines what a vector leaves open, by its tags and configuration: numbers that depend on the implementation of
 * cr-sqlite. Everything else is compared strictly.
 *
 * @param seqOrderOnly whether only the order of seqs counts, because transactions went on after a partial rollback
 * @param versionGaps whether such transactions may have used up a version without a change
 * @param rowsInAnyOrder whether the rows of a statement may get their seqs in another order
 * @param repeatedWins whether a repeated change may win again, because the column converts its value
 * @param equalWrites whether any of two equal writes may keep the record, which is that of the larger actor here. The
 *     origin of records is then ignored, and a change may win here that did not win there
 */
record Leniency(
        boolean seqOrderOnly, boolean versionGaps, boolean rowsInAnyOrder, boolean repeatedWins, boolean equalWrites) {

    static final Leniency NONE = new Leniency(false, false, false, false, false);

    /** All tags of the format; those that are not used below only describe the contents. */
    private static final List<String> TAGS = List.of(
            "corrosion",
            "chaos",
            "failures",
            "multirow",
            "pk-update",
            "mev0",
            "mev1",
            "seq-burn",
            "db_version-gap",
            "wrong-type");

    static Leniency of(JsonNode vector) {
        List<String> tags = Vectors.strings(vector.get("tags"));
        if (!TAGS.containsAll(tags)) {
            throw new IllegalArgumentException("unknown tag among " + tags);
        }
        boolean failures = tags.contains("failures");
        return new Leniency(
                failures || tags.contains("seq-burn"),
                failures || tags.contains("db_version-gap"),
                tags.contains("multirow"),
                tags.contains("wrong-type"),
                vector.get("config").get("merge_equal_values").intValue() == 0);
    }
}
