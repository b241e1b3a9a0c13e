package dev.corrosion.protocol.sync;

/** Messages of verification, which compares the rows of two nodes. */
public sealed interface VerifyMessage extends SyncMessage
        permits VerifyRanges, VerifyFound, VerifyRows, VerifyStates, VerifyRepair {

    /** Maximum number of ranges, parts of a range or rows in a message. */
    int MAX_ITEMS = 256;

    /**
     * Checks the number of items in a message.
     *
     * @throws IllegalArgumentException if there are more than {@link #MAX_ITEMS}
     */
    static void requireBounded(int items) {
        if (items > MAX_ITEMS) {
            throw new IllegalArgumentException(items + " items, but at most " + MAX_ITEMS + " are allowed");
        }
    }
}
