package dev.corrosion.spring.backup;

import dev.corrosion.CorrosionException;
import dev.corrosion.internal.FileMode;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.scheduling.support.CronExpression;

/**
 * Configuration properties of scheduled backups.
 *
 * @param directory Directory for scheduled backups. This node makes backups only if you set it. If several nodes share
 *     the directory, only one of them makes each backup.
 * @param cron Schedule of the backups, in the time zone of the JVM. Write a cron expression with six fields (second,
 *     minute, hour, day, month and weekday), or @hourly, @daily or @weekly. If the node misses a backup, it makes the
 *     backup at its next start. Set "-" to make backups only on request.
 * @param keep Number of backups to keep. Older backups are deleted after a new backup has been written and verified.
 *     Backups with transactions that the cluster lacks are neither counted nor deleted.
 * @param fileMode Permissions of new backups, such as 0640 to let the group read them. In YAML, put the value in quotes.
 */
@ConfigurationProperties("corrosion.backup")
public record BackupProperties(
        @Nullable Path directory,
        @DefaultValue("0 0 3 * * *") String cron,
        @DefaultValue("7") int keep,
        @DefaultValue("0600") String fileMode) {

    /** Value of {@code cron} that disables the schedule, as for {@code @Scheduled}. */
    private static final String DISABLED = "-";

    public BackupProperties {
        try {
            FileMode.parse(fileMode);
        } catch (IllegalArgumentException e) {
            throw new InvalidConfigurationPropertyValueException(
                    "corrosion.backup.file-mode", fileMode, e.getMessage() + ". In YAML, put it in quotes.");
        }
        if (keep < 1) {
            throw new InvalidConfigurationPropertyValueException(
                    "corrosion.backup.keep", keep, "It must be at least 1.");
        }
        if (!cron.equals(DISABLED) && !CronExpression.isValidExpression(cron)) {
            throw new InvalidConfigurationPropertyValueException(
                    "corrosion.backup.cron",
                    cron,
                    "It must have six fields, such as \"0 30 3 * * *\" for 03:30 each day, or be @daily.");
        }
    }

    Path requireDirectory() {
        if (directory == null) {
            throw new CorrosionException("corrosion.backup.directory is not set");
        }
        return directory;
    }

    @Nullable CronExpression times() {
        return cron.equals(DISABLED) ? null : CronExpression.parse(cron);
    }
}
