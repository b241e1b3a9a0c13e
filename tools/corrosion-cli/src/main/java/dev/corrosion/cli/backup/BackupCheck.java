package dev.corrosion.cli.backup;

import dev.corrosion.CorrosionException;
import dev.corrosion.Statement;
import dev.corrosion.internal.BackupChecksum;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Checks a whole backup before anything of it is restored. */
final class BackupCheck {

    private BackupCheck() {}

    /**
     * Checks the checksum, or the structure of a backup that has none.
     *
     * @return whether it has a checksum
     * @throws CorrosionException if it is damaged or no backup
     */
    static boolean verify(Path backup) throws IOException {
        if (!Files.isRegularFile(backup) || !Files.isReadable(backup)) {
            throw refusal(backup + " is missing, or is not a file that this user may read");
        }
        if (BackupChecksum.isPresent(backup)) {
            if (!BackupChecksum.matches(backup)) {
                throw damaged(backup, "its checksum does not match, so it was changed or cut, or is no backup");
            }
            for (String suffix : List.of("-wal", "-journal")) {
                Path log = Path.of(backup.toRealPath() + suffix);
                if (log.toFile().length() > 0) {
                    throw refusal("SQLite would apply " + log + ", which does not belong to the backup; move it away");
                }
            }
            return true;
        }
        if (value(backup, "SELECT count(*) FROM sqlite_schema WHERE name = '__corrosion_meta'")
                .equals("0")) {
            throw refusal(backup + " is not a backup of a Corrosion node");
        }
        if (Files.size(backup) % Long.parseLong(value(backup, "PRAGMA page_size")) != 0) {
            throw damaged(backup, "its last page is incomplete"); // SQLite would read zeros there
        }
        String damage = value(backup, "PRAGMA integrity_check(1)");
        if (!damage.equals("ok")) {
            throw damaged(backup, damage.replace('\n', ' '));
        }
        return false;
    }

    private static String value(Path backup, String sql) {
        try {
            return String.valueOf(DatabaseFile.query(backup, Statement.of(sql))
                    .get(0)
                    .values()
                    .get(0));
        } catch (CorrosionException e) {
            throw new CorrosionException("nothing was restored: " + e.getMessage(), e);
        }
    }

    private static CorrosionException damaged(Path backup, String damage) {
        return refusal(backup + " is damaged: " + damage + ". Use another backup");
    }

    static CorrosionException refusal(String reason) {
        return new CorrosionException("nothing was restored: " + reason);
    }
}
