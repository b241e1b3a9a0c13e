package dev.corrosion.internal;

/** What a caller of {@link NodeInternals#unlessDiskStalls} waits for. It decides how long the disk may complete no flush. */
public enum DiskWait {

    /** Health and meters, whose callers usually give up after a second. */
    REPORT(400),

    /** A write that would hold up a stop. Longer than the flush of a slow disk. */
    WRITE(3_000),

    /** A write that {@link NodeInternals#leaveCluster} can replace. The disk must answer even if it ends, since others need its flush. */
    LAST_WRITE(3_000),

    /** The stop of a part, which begins even on a disk that is known to have stalled. */
    STOP(3_000),

    /** Like {@link #STOP}, for work that a pause of the disk must not cut short. After this time, the disk counts as stalled. */
    CLOSE(15_000);

    public final int millis;

    DiskWait(int millis) {
        this.millis = millis;
    }
}
