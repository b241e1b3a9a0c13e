package dev.corrosion.node.damage;

import dev.corrosion.crdt.replica.CheckpointCounts;
import dev.corrosion.crdt.replica.CheckpointCounts.WalAge;
import dev.corrosion.crdt.replica.LastRun;
import dev.corrosion.store.file.FileCheck;
import dev.corrosion.store.file.Finding;
import dev.corrosion.store.sqlite.SqlErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes a WAL whose content the file has long had, as when a directory is copied twice without deleting. SQLite would put its
 * pages over the newer ones.
 */
public final class OldWal {

    private OldWal() {}

    /** Takes such a WAL away if the file is intact without it, and returns whether it has. */
    static boolean setAside(Path file, @Nullable LastRun last) throws SQLException, IOException {
        if (file.toFile().length() == 0
                || DamagedFiles.with(file, "-wal").toFile().length() == 0
                || FileCheck.confirmed(file, () -> find(file, last)).isEmpty()) {
            return false;
        }
        DamagedFiles.setWalAside(
                file,
                "the WAL was older than the database, as after a copy into a directory that was not empty."
                        + " The database is intact, and the node has started without that WAL");
        return true;
    }

    /**
     * Tells those who read a database without starting its node that the file and its WAL are of different times, and what to do.
     * Changes neither.
     */
    public static Optional<String> mismatch(Path database) {
        try {
            Path file = database.toRealPath();
            Path wal = DamagedFiles.with(file, "-wal");
            if (file.toFile().length() == 0 || wal.toFile().length() == 0) {
                return Optional.empty();
            }
            if (FileCheck.confirmed(file, () -> find(file, StartCheck.readLastRun(file)))
                    .isPresent()) {
                return Optional.of(
                        wal + " is older than its database, as after a copy into a directory that was not empty."
                                + " The database is intact without it, so use a copy of " + file + " alone");
            }
            return FileCheck.confirmed(file, () -> compareCounts(file))
                    .map(found -> file + " is damaged (" + found.text()
                            + "). Use a backup, or copy the files of the stopped node into an empty directory");
        } catch (SQLException | IOException | RuntimeException e) {
            return Optional.empty(); // nothing is proven, and reading the rows reports what lasts
        }
    }

    private static Optional<Finding> compareCounts(Path file) throws SQLException {
        try (Connection both = FileCheck.openUnchanged(file);
                Connection alone = FileCheck.openWithoutWal(file)) {
            return finding(CheckpointCounts.compare(both, alone));
        }
    }

    static Optional<Finding> finding(WalAge age) {
        return switch (age) {
            case OLDER -> Optional.of(Finding.ofContent("its WAL is older than it is"));
            case TOO_NEW -> Optional.of(Finding.ofContent("it is older than its WAL"));
            case UNKNOWN, NEWER -> Optional.empty();
        };
    }

    private static Optional<Finding> find(Path file, @Nullable LastRun last) throws SQLException, IOException {
        try (Connection alone = FileCheck.openWithoutWal(file)) {
            boolean complete = last != null && last.endedWith(alone);
            // Without an orderly stop, the file may be in the middle of a checkpoint.
            return isOld(file, alone, complete ? last : null) && isIntact(alone, !complete)
                    ? finding(WalAge.OLDER)
                    : Optional.empty();
        } catch (SQLException e) {
            if (SqlErrors.isCausedByContent(e)) {
                return Optional.empty(); // the file needs its WAL
            }
            throw e;
        } catch (RuntimeException e) {
            return Optional.empty(); // garbage in a record may cause any exception; the check of the pages follows
        }
    }

    /** @param ended the last run, if its orderly stop has left everything in the file */
    private static boolean isOld(Path file, Connection alone, @Nullable LastRun ended)
            throws SQLException, IOException {
        try (Connection both = FileCheck.openUnchanged(file)) {
            WalAge age = CheckpointCounts.compare(both, alone);
            if (age != WalAge.UNKNOWN || ended == null) {
                return age == WalAge.OLDER;
            }
            // The WAL has no count. Another program may have written it since the stop.
            return Files.getLastModifiedTime(DamagedFiles.with(file, "-wal"))
                                    .compareTo(Files.getLastModifiedTime(DamagedFiles.with(file, ".actor")))
                            < 0
                    || ended.lostBy(both) > 0
                    || !isIntact(both, false);
        } catch (SQLException e) {
            if (SqlErrors.isCausedByContent(e)) {
                return ended != null;
            }
            throw e;
        }
    }

    private static boolean isIntact(Connection connection, boolean thorough) throws SQLException {
        return FileCheck.find(connection, thorough).filter(Finding::isDamage).isEmpty();
    }

    /** Returns the remedy that is left to the operator, since nothing proves that the WAL has no newer writes. */
    static String advice(Path file) {
        try (Connection alone = FileCheck.openWithoutWal(file)) {
            return isIntact(alone, false)
                    ? "The file is intact without its WAL: to start with the rows that it has, move only " + file
                            + "-wal away. If a backup is newer, do the following instead. "
                    : "";
        } catch (SQLException e) {
            return "";
        }
    }
}
