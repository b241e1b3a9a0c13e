package dev.corrosion.cli.backup;

import dev.corrosion.CorrosionException;
import dev.corrosion.Statement;
import dev.corrosion.internal.BackupChecksum;
import dev.corrosion.internal.DatabaseNames;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.store.sqlite.Indexes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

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
                throw refusal(
                        backup + " is damaged: its checksum does not match, so it was changed or cut, or is no backup."
                                + " Use another backup. If you have edited it, restore a copy without the checksum: "
                                + copyCommand(backup));
            }
            for (String suffix : List.of("-wal", "-journal")) {
                Path log = Path.of(backup.toRealPath() + suffix);
                if (log.toFile().length() > 0) {
                    throw refusal("SQLite would apply " + log + ", which does not belong to the backup; move it away");
                }
            }
            return true;
        }
        Optional<String> mismatch = DatabaseFile.mismatchOfWal(backup);
        if (mismatch.isPresent()) {
            throw refusal(mismatch.get());
        }
        if (!has(backup, "__corrosion_meta")) {
            throw refusal(backup + " is not a backup of a Corrosion node");
        }
        if (Files.size(backup) % Long.parseLong(value(backup, "PRAGMA page_size")) != 0) {
            throw damaged(backup, "its last page is incomplete"); // SQLite would read zeros there
        }
        List<String> damage = new ArrayList<>();
        try {
            DatabaseFile.open(backup, connection -> {
                // Another SQLite may have computed these. Their rows are intact, and the node rebuilds them.
                List<String> computed = Indexes.computed(connection);
                PlainSql.forEach(
                        connection,
                        "PRAGMA integrity_check(" + (computed.isEmpty() ? 1 : Integer.MAX_VALUE) + ")",
                        row -> {
                            String line = row.getString(1);
                            if (damage.isEmpty()
                                    && !line.equals("ok")
                                    && Indexes.mismatchIn(line)
                                            .filter(computed::contains)
                                            .isEmpty()) {
                                damage.add(line.lines().limit(2).collect(Collectors.joining(" ")));
                            }
                        });
            });
        } catch (CorrosionException e) {
            if (damage.isEmpty()) {
                throw new CorrosionException("nothing was restored: " + e.getMessage(), e);
            }
        }
        if (!damage.isEmpty()) {
            throw damaged(backup, damage.get(0));
        }
        return false;
    }

    /**
     * Refuses a backup of another database. Backups of earlier releases have no name, but only a named database has the table of
     * moves, and only the global one that of holders.
     *
     * @return false if the backup does not tell
     */
    static boolean requireOf(String database, Path backup) {
        String name = meta(backup, DatabaseNames.LABEL);
        if (name.isEmpty() && hasOnlyLeftOutRows(backup)) {
            return false;
        }
        if (name.isEmpty() && has(backup, "named_database_moves")) {
            if (database.equals(DatabaseNames.GLOBAL) && !has(backup, DatabaseNames.HOLDERS)) {
                throw ofAnother(backup, "a named database", "NAME", database);
            }
            return false;
        }
        String actual = name.isEmpty() ? DatabaseNames.GLOBAL : name;
        if (!actual.equals(database)) {
            throw ofAnother(backup, "the database " + actual, actual, database);
        }
        return true;
    }

    private static CorrosionException ofAnother(Path backup, String actual, String option, String wanted) {
        return refusal(backup + " is a backup of " + actual + ", not of " + wanted
                + ". Select its database with --database "
                + option + ". To put its rows into another database on purpose, restore a copy that says so: "
                + copyCommand(backup) + " && sqlite3 copy.db \"REPLACE INTO __corrosion_meta VALUES ('"
                + DatabaseNames.LABEL + "', '" + wanted + "')\"");
    }

    /** Returns whether the file is no database of a node, but has rows that a node could not keep when it took over a snapshot. */
    static boolean hasOnlyLeftOutRows(Path backup) {
        return !meta(backup, "left_out").isEmpty();
    }

    private static String meta(Path backup, String name) {
        return value(backup, "SELECT coalesce(max(value), '') FROM __corrosion_meta WHERE name = '" + name + "'");
    }

    static String copyCommand(Path backup) {
        return "sqlite3 " + backup + " \"VACUUM INTO 'copy.db'\"";
    }

    private static boolean has(Path backup, String table) {
        return !value(backup, "SELECT count(*) FROM sqlite_schema WHERE name = '" + table + "'")
                .equals("0");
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
