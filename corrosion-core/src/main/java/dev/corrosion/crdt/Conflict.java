package dev.corrosion.crdt;

/**
 * A write of one row that has lost to a concurrent one. It has neither key nor values, so it may be shown to anybody.
 *
 * @param hasOtherValues whether it is an insert whose values differ from those of the insert that has won
 */
public record Conflict(String table, Kind kind, boolean hasOtherValues) {

    /** What was lost. */
    public enum Kind {
        /** One of two inserts of a key. */
        INSERT,
        /** An assignment, or an increment with the assignment on which it built. */
        ASSIGNMENT,
        /** A write of a row that was deleted or replaced. */
        DELETED
    }
}
