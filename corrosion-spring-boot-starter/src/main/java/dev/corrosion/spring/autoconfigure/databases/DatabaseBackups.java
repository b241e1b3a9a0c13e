package dev.corrosion.spring.autoconfigure.databases;

import dev.corrosion.internal.LogContext;
import dev.corrosion.spring.CorrosionDatabases;
import dev.corrosion.spring.backup.BackupProperties;
import dev.corrosion.spring.backup.BackupSchedule;
import dev.corrosion.spring.internal.NodeFollower;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Schedules of the backups of the named databases, each in a folder of its name below {@code corrosion.backup.directory}. */
public final class DatabaseBackups implements NodeFollower {

    private final Map<String, BackupSchedule> schedules = new TreeMap<>();

    public DatabaseBackups(CorrosionDatabases databases, BackupProperties properties) {
        Path directory = Objects.requireNonNull(properties.directory());
        databases.named().forEach((name, corrosion) -> {
            BackupProperties own = new BackupProperties(
                    directory.resolve(name), properties.cron(), properties.keep(), properties.fileMode());
            schedules.put(name, new BackupSchedule(corrosion, own, Clock.systemUTC()));
        });
    }

    public @Nullable BackupSchedule of(String database) {
        return schedules.get(database);
    }

    @Override
    public void start() {
        schedules.forEach((name, schedule) -> LogContext.of(name).run(schedule::start));
    }

    @Override
    public void stop() {
        schedules.values().forEach(BackupSchedule::stop);
    }

    @Override
    public boolean isRunning() {
        return schedules.values().stream().anyMatch(BackupSchedule::isRunning);
    }
}
