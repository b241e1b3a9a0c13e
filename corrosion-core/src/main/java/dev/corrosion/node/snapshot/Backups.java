package dev.corrosion.node.snapshot;

import dev.corrosion.Backup;
import dev.corrosion.BackupProgress;
import dev.corrosion.node.runtime.NodeCounters;
import dev.corrosion.store.Database;
import dev.corrosion.store.sqlite.CopyProgress;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Backups of a node. A failure is a warning until the next backup succeeds. Thread-safe. */
public final class Backups {

    private static final long REPORT_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final Database database;
    private final NodeCounters counters;
    private final Clock clock;
    private volatile @Nullable String failure;

    public Backups(Database database, NodeCounters counters, Clock clock) {
        this.database = database;
        this.counters = counters;
        this.clock = clock;
    }

    /** Writes a backup; see {@link dev.corrosion.Corrosion#backup}. */
    public Backup write(Path target, BackupProgress progress) {
        try {
            Backup backup = BackupWriter.write(database, target, throttled(progress));
            failure = null;
            counters.backups.increment();
            return backup;
        } catch (RuntimeException e) {
            failure = "the last backup, at " + clock.instant() + ", failed: " + e.getMessage();
            counters.backupsFailed.increment();
            throw e;
        }
    }

    private static CopyProgress throttled(BackupProgress progress) {
        long[] last = {System.nanoTime() - REPORT_NANOS};
        return (written, expected) -> {
            long now = System.nanoTime();
            if (now - last[0] >= REPORT_NANOS) {
                last[0] = now;
                progress.onProgress(written, expected);
            }
            return true;
        };
    }

    public List<String> warnings() {
        String last = failure;
        return last == null ? List.of() : List.of(last);
    }
}
