package dev.corrosion.store;

import java.time.Duration;

/** How long a caller of {@link Database#unlessStalled} waits for a disk that does not answer. */
public enum DiskWait {

    /** For health and meters, below the second after which their callers usually give up. */
    REPORT(Duration.ofMillis(400)),

    /** For work that would hold up a stop. Longer than the flush of a slow disk. */
    STOP(Duration.ofSeconds(3)),

    /** Like {@link #STOP}, but the disk must answer even if the work ends at once: a commit may only have reached the page cache. */
    STOP_WITH_FLUSH(Duration.ofSeconds(3)),

    /** For closing, which begins even on a disk that is known to have stalled. */
    CLOSE(Duration.ofSeconds(DiskStall.PROBE_CHECKS));

    final Duration patience;

    DiskWait(Duration patience) {
        this.patience = patience;
    }
}
