package dev.corrosion.spring.autoconfigure.startup;

import dev.corrosion.internal.DatabaseNames;
import dev.corrosion.internal.OpeningException;
import dev.corrosion.spring.backup.NewestBackup;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.core.annotation.Order;
import org.springframework.core.env.Environment;

/** Names the backup to restore if the database is damaged and cannot heal. It precedes {@link CorrosionFailureAnalyzer}. */
@Order(0)
final class DamagedDatabaseAnalyzer extends AbstractFailureAnalyzer<OpeningException> {

    private final Environment environment;

    DamagedDatabaseAnalyzer(Environment environment) {
        this.environment = environment;
    }

    @Override
    protected @Nullable FailureAnalysis analyze(Throwable failure, OpeningException cause) {
        String damaged = cause.directory();
        String backups = Binder.get(environment)
                .bind("corrosion.backup.directory", String.class)
                .orElse("");
        if (damaged == null || backups == null || backups.isEmpty()) {
            return null;
        }
        String name = DatabaseNames.ofDirectory(Path.of(damaged));
        return NewestBackup.in(name == null ? Path.of(backups) : Path.of(backups, name))
                .map(backup -> new FailureAnalysis(
                        cause.getMessage(),
                        "Unless the description names a milder step, move the damaged files away, keep them, and restore the newest backup: corrosion restore "
                                + backup + " --directory " + damaged
                                + DatabaseNames.option(Path.of(damaged, DatabaseNames.FILE)),
                        cause))
                .orElse(null);
    }
}
