package dev.corrosion;

/** Receives the progress of a backup. */
@FunctionalInterface
public interface BackupProgress {

    /** Ignores the progress. */
    BackupProgress NONE = (written, expected) -> {};

    /**
     * Called a few times a second. The backup waits for the return.
     *
     * @param written bytes written so far
     * @param expected estimated size of the backup, rather too high than too low
     */
    void onProgress(long written, long expected);
}
