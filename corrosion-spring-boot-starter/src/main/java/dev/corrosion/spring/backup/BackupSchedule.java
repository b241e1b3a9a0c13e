package dev.corrosion.spring.backup;

import dev.corrosion.Backup;
import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.SyncState;
import dev.corrosion.internal.BackupStep;
import dev.corrosion.internal.DiskWait;
import dev.corrosion.internal.Errors;
import dev.corrosion.internal.FileMode;
import dev.corrosion.internal.NodeInternals;
import dev.corrosion.internal.NodeLog;
import dev.corrosion.internal.Threads;
import dev.corrosion.node.NodeProvider;
import dev.corrosion.spring.internal.NodeFollower;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.springframework.scheduling.support.CronExpression;

/**
 * Makes backups at fixed times and deletes old ones. A backup is due if the newest one is older than the last of these times,
 * so that one that was missed is made up for, and nodes that share the directory make one together. It deletes only backups from
 * which the new one descends, and has the node name the others in its health.
 */
public final class BackupSchedule implements NodeFollower {

    private static final NodeLog log = new NodeLog(BackupSchedule.class);

    /** Time until the next attempt if a backup is due and could not be made, and maximum time between two checks. */
    private static final Duration RETRY = Duration.ofMinutes(5);

    /** Time between two checks while another node makes the backup, or this one waits for data. */
    private static final Duration PAUSE = Duration.ofSeconds(30);

    /** A backup that is dated further ahead comes from a wrong clock. It neither delays nor displaces others. */
    private static final Duration MAX_AHEAD = Duration.ofHours(1);

    /** Time between two checks until the node can tell whose the existing backups are. */
    private static final Duration FIRST_PAUSE = Duration.ofSeconds(5);

    /** Time in which the transactions in a new backup of another node may still be on their way to this one. */
    private static final Duration IN_TRANSIT = Duration.ofMinutes(1);

    private static final int PERCENT = 100;

    private final Corrosion corrosion;
    private final BackupDirectory directory;
    private final @Nullable CronExpression times;
    private final int kept;
    private final FileMode mode;
    private final Clock clock;
    private volatile @Nullable ScheduledExecutorService executor;
    private volatile @Nullable Integer runningPercent;

    /** Time since which a due backup has been waiting for the node. Used by one check at a time. */
    private @Nullable Instant postponed;

    private final Instant created;

    /** The backups that the node has examined last, and its warnings about them. Used by one check at a time. */
    private @Nullable List<Path> examined;

    private List<String> warnings = List.of();

    /** Creates a schedule, which begins with {@link #start}. */
    public BackupSchedule(Corrosion corrosion, BackupProperties properties, Clock clock) {
        this.corrosion = corrosion;
        this.directory = new BackupDirectory(properties.requireDirectory());
        this.times = properties.times();
        this.kept = properties.keep();
        this.mode = FileMode.parse(properties.fileMode());
        this.clock = clock;
        this.created = clock.instant();
    }

    /** @throws CorrosionException if the directory cannot be created */
    @Override
    public void start() {
        directory.create();
        ScheduledExecutorService started =
                Executors.newSingleThreadScheduledExecutor(Threads.named("corrosion-backup"));
        executor = started;
        started.execute(this::work);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // it schedules the next check itself
    private void work() {
        Duration pause = RETRY;
        try {
            pause = check();
        } catch (RuntimeException | Error e) {
            Errors.awaitRoom(e);
            if (isRunning()) {
                log.error(
                        "Scheduled backup failed; it is repeated in {} minutes: {}", RETRY.toMinutes(), e.getMessage());
            }
        }
        ScheduledExecutorService current = executor;
        if (current != null && !current.isShutdown()) {
            current.schedule(this::work, pause.toMillis(), TimeUnit.MILLISECONDS);
        }
    }

    /** Makes a backup if one is due. Returns the time until the next check. */
    Duration check() {
        Duration pause;
        try {
            pause = writeIfDue();
        } finally {
            examine();
        }
        return examined == null && pause.compareTo(FIRST_PAUSE) > 0 ? FIRST_PAUSE : pause;
    }

    /** Each node does that, also one that never gets to make the backup. */
    private void examine() {
        try {
            Instant settled = clock.instant().minus(IN_TRANSIT);
            List<Path> present = directory.before(settled.isAfter(created) ? settled : created.plusMillis(1));
            boolean canTell = present.isEmpty() || corrosion.syncState().may(SyncState.Permission.DESTROY_DATA);
            if (canTell && (!present.equals(examined) || !warnings.isEmpty())) {
                List<String> found = NodeInternals.of(corrosion).examineBackups(present);
                found.stream().filter(warning -> !warnings.contains(warning)).forEach(log::warn);
                warnings = found;
                examined = present;
            }
        } catch (CorrosionException | UncheckedIOException e) {
            log.debug("Cannot examine the backups; the next check tries again: {}", e.getMessage());
        }
    }

    private Duration writeIfDue() {
        Instant next = next(directory.list());
        Instant now = clock.instant();
        if (next == null || next.isAfter(now)) {
            postponed = null;
            return next == null || next.isAfter(now.plus(RETRY)) ? RETRY : Duration.between(now, next);
        }
        SyncState state = corrosion.syncState();
        if (BackupStep.of(state, postponed == null ? Duration.ZERO : Duration.between(postponed, now))
                == BackupStep.WAIT) {
            if (postponed == null) {
                postponed = now;
                log.info("Postponed the scheduled backup, because {}", state.reason());
            }
            return PAUSE;
        }
        return write(false) ? Duration.ZERO : PAUSE;
    }

    /** Returns when a backup is due, or null if that is never. */
    private @Nullable Instant next(List<BackupReport.StoredBackup> present) {
        if (times == null) {
            return null;
        }
        Instant latest = clock.instant().plus(MAX_AHEAD);
        Instant newest = present.stream()
                .map(BackupReport.StoredBackup::at)
                .filter(latest::isAfter)
                .findFirst()
                .orElse(null);
        if (newest == null) {
            return clock.instant();
        }
        ZonedDateTime next = times.next(newest.atZone(ZoneId.systemDefault()));
        return next == null ? null : next.toInstant();
    }

    /**
     * Makes a backup, unless another node is making one.
     *
     * @param wanted whether to make it even if another node has just made one
     * @return false if another node is making one
     */
    private boolean write(boolean wanted) {
        Closeable lock = directory.lock().orElse(null);
        if (lock == null) {
            log.info("Another node is making a backup in {}", directory.path());
            return false;
        }
        try (lock) {
            Instant due = next(directory.list());
            if (wanted || (due != null && !due.isAfter(clock.instant()))) {
                runningPercent = 0;
                SyncState state = corrosion.syncState();
                Backup backup = corrosion.backup(
                        directory.file(clock.instant()),
                        (written, expected) -> runningPercent =
                                (int) Math.min(PERCENT, expected == 0 ? 0 : written * PERCENT / expected));
                boolean deletes = BackupStep.of(state, Duration.ZERO) == BackupStep.WRITE_AND_DELETE_OLD;
                if (!deletes) {
                    log.warn("The backup may lack data, so older ones are kept: {}", state.reason());
                }
                mode.grant(backup.file());
                directory.clean(deletes ? supersededBy(backup.file()) : List.of());
            }
            return true;
        } catch (IOException e) {
            throw new CorrosionException(
                    "cannot delete old backups or set the mode of the new one in " + directory.path() + ": " + e, e);
        } finally {
            runningPercent = null;
        }
    }

    private List<Path> supersededBy(Path backup) {
        List<Path> others = directory.before(clock.instant().plus(MAX_AHEAD)).stream()
                .filter(file -> !file.equals(backup))
                .toList();
        return others.size() < kept
                ? List.of()
                : NodeProvider.ancestors(backup, others).stream()
                        .skip(kept - 1L)
                        .toList();
    }

    /** Begins a backup now, in the background. Returns false if one is being made. */
    public boolean begin() {
        ScheduledExecutorService current = executor;
        if (runningPercent != null || current == null) {
            return false;
        }
        current.execute(() -> {
            try {
                write(true);
            } catch (RuntimeException e) {
                log.error("Backup failed: {}", e.getMessage());
            }
        });
        return true;
    }

    public BackupReport report() {
        List<BackupReport.StoredBackup> present = directory.list();
        return new BackupReport(directory.path().toString(), next(present), runningPercent, present);
    }

    /** Cancels a backup in progress and waits for its end. */
    @Override
    public void stop() {
        ScheduledExecutorService current = executor;
        executor = null;
        if (current != null) {
            Runnable stop = () -> Threads.stop(current, RETRY.toSeconds(), () -> log.warn("A backup is still running"));
            NodeInternals.of(corrosion).unlessDiskStalls(DiskWait.STOP, stop);
        }
    }

    @Override
    public boolean isRunning() {
        return executor != null;
    }
}
