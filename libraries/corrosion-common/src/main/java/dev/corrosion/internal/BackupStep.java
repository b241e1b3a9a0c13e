package dev.corrosion.internal;

import dev.corrosion.SyncState;
import java.time.Duration;

/** What a node does when a scheduled backup is due. */
public enum BackupStep {
    /** Its backup would lack data, and displace a better one. */
    WAIT,
    /** It may be the last node with the data, but cannot show that the older backups have nothing that it lacks. */
    WRITE,
    WRITE_AND_DELETE_OLD;

    /** Time in which a node may catch up, or a current one that shares the directory may make the backup. */
    public static final Duration PATIENCE = Duration.ofMinutes(5);

    /** Returns the step of a node that has found the backup due for this long. */
    public static BackupStep of(SyncState state, Duration waited) {
        return switch (state.phase()) {
            case JOINING, PREPARING, UNCONNECTED, REJECTED -> WAIT;
            case STALE, ISOLATED, UNFIT, UNWRITABLE -> waited.compareTo(PATIENCE) < 0 ? WAIT : WRITE;
            case CURRENT, STANDALONE -> WRITE_AND_DELETE_OLD;
        };
    }
}
