package dev.corrosion.store.sqlite;

/** Receives the progress of a database copy, on the thread that writes the copy. */
@FunctionalInterface
public interface CopyProgress {

    /** Ignores the progress. */
    CopyProgress NONE = (written, expected) -> true;

    /**
     * Called every few milliseconds. The copy waits for the return.
     *
     * @param written bytes written so far
     * @param expected estimated size of the copy, rather too high than too low
     * @return false to cancel the copy, which then fails
     */
    boolean onProgress(long written, long expected);
}
