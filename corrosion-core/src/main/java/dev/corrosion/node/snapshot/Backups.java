package dev.corrosion.node.snapshot;

import dev.corrosion.Backup;
import dev.corrosion.BackupProgress;
import dev.corrosion.node.runtime.NodeCounters;
import dev.corrosion.store.Database;
import dev.corrosion.store.sqlite.CopyProgress;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Backups of a node. A failure is a warning until the next backup succeeds. Thread-safe. */
public final class Backups {

    private static final long REPORT_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /** Number of backups that a warning names. */
    private static final int MAX_NAMED = 10;

    private final Database database;
    private final NodeCounters counters;
    private final Clock clock;
    private volatile @Nullable String failure;
    private volatile List<String> kept = List.of();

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

    /** See {@link dev.corrosion.internal.NodeInternals#examineBackups}. */
    public List<String> examine(List<Path> backups) {
        Map<String, List<Path>> byReason = new LinkedHashMap<>();
        BackupAncestry.of(database, backups).others().forEach((backup, reason) -> byReason.computeIfAbsent(
                        reason, all -> new ArrayList<>())
                .add(backup));
        List<String> found = byReason.entrySet().stream()
                .limit(MAX_NAMED)
                .map(group -> describe(group.getValue(), group.getKey()))
                .toList();
        kept = found;
        return found;
    }

    private static String describe(List<Path> backups, String reason) {
        String names = backups.stream()
                .limit(MAX_NAMED)
                .map(backup -> String.valueOf(backup.getFileName()))
                .collect(Collectors.joining(", "));
        return backups.size() + " backup(s) in " + backups.get(0).getParent() + " are never deleted, because they "
                + reason + ": " + names + (backups.size() > MAX_NAMED ? " and older ones" : "")
                + ". Restore what you need from them, and then move or delete them";
    }

    public List<String> warnings() {
        String last = failure;
        return Stream.concat(Stream.ofNullable(last), kept.stream()).toList();
    }
}
