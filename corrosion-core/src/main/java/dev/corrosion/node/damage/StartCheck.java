package dev.corrosion.node.damage;

import dev.corrosion.ActorId;
import dev.corrosion.CorrosionException;
import dev.corrosion.crdt.PreviousIdentity;
import dev.corrosion.crdt.replica.CheckpointCounts;
import dev.corrosion.crdt.replica.DamagedRows;
import dev.corrosion.crdt.replica.LastRun;
import dev.corrosion.crdt.replica.OwnActor;
import dev.corrosion.internal.OpeningException;
import dev.corrosion.node.members.MemberStore;
import dev.corrosion.node.runtime.Incidents;
import dev.corrosion.protocol.membership.MemberRecord;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.store.file.DatabaseLock;
import dev.corrosion.store.file.FileCheck;
import dev.corrosion.store.sqlite.SqlErrors;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Examines the files of a database before SQLite may change them, and sets them aside if they are damaged. It acts on proof only: SQLite
 * reports damage, or the file beside the database shows that it had more.
 */
public final class StartCheck {

    private static final Logger log = LoggerFactory.getLogger(StartCheck.class);

    private final Path file;
    private final Incidents incidents;
    private final @Nullable LastRun last;
    private @Nullable String damage;
    private @Nullable List<MemberRecord> members;
    private boolean lostWrites;

    private StartCheck(Path file, Incidents incidents) throws IOException {
        this.file = file;
        this.incidents = incidents;
        this.last = readLastRun(file);
    }

    private static @Nullable LastRun readLastRun(Path file) {
        try {
            return LastRun.read(file);
        } catch (IOException e) {
            return null; // opening the database reports it
        }
    }

    /**
     * Checks a database that is about to be opened.
     *
     * @param expectsPeers whether the node has seed nodes, which counts if no file tells whether it has had members
     * @throws OpeningException if it is damaged and the node has had no members; its files then stay in place
     */
    @SuppressWarnings("try") // the lock is only held
    public static StartCheck run(Path database, boolean expectsPeers, Incidents incidents) {
        Path file = DatabaseLock.realPath(database);
        try (DatabaseLock lock = DatabaseLock.take(file)) {
            DamagedFiles.finishSettingAside(file);
            StartCheck check = new StartCheck(file, incidents);
            check.examine();
            check.confirm();
            check.act(expectsPeers);
            return check;
        } catch (IOException e) {
            throw new CorrosionException(
                    "cannot check the database " + file + ", or set its damaged files aside: " + e, e);
        }
    }

    private void examine() throws IOException {
        if (size(file) > 0) {
            examineContent();
        } else if (size(DamagedFiles.with(file, "-wal")) > 0) {
            damage = (Files.exists(file) ? "it is empty" : "it is missing") + ", but its WAL is not";
        } else if (last != null && last.hadContent()) {
            if (!Files.exists(file) || last.sameFile()) {
                damage = (Files.exists(file) ? "it is empty" : "it is missing") + ", although the node has run with it";
            } else {
                reportReplacement("an empty file");
            }
        }
    }

    /** SQLite reports some failed reads as damage. One that lasts also fails a plain read, and one that passes is not found again. */
    private void confirm() throws IOException {
        String first = damage;
        if (first == null) {
            return;
        }
        for (Path part : List.of(file, DamagedFiles.with(file, "-wal"))) {
            if (!Files.notExists(part)) {
                Files.copy(part, OutputStream.nullOutputStream());
            }
        }
        damage = null;
        examine();
        if (damage != null && !damage.equals(first)) {
            throw new IOException("two checks disagree (" + first + "; " + damage + "), so the disk may be failing");
        }
    }

    private static long size(Path file) throws IOException {
        return Files.exists(file) ? Files.size(file) : 0;
    }

    private void examineContent() throws IOException {
        // Pages of different times can only meet if the WAL is used.
        boolean hasWal = size(DamagedFiles.with(file, "-wal")) > 0;
        boolean thorough = hasWal || (last != null && !last.closed());
        try (Connection connection = FileCheck.openUnchanged(file)) {
            damage = FileCheck.damage(connection, thorough).orElse(null);
            if (damage == null && hasWal) {
                damage = mismatch(connection).orElse(null);
            }
            // A backup is not in WAL mode before a node has opened it.
            if (damage == null
                    && last != null
                    && PlainSql.texts(connection, "PRAGMA journal_mode").contains("wal")) {
                compare(connection, last);
            }
        } catch (SQLException e) {
            if (SqlErrors.isDamaged(e)) {
                damage = SqlErrors.reason(e);
            } else {
                log.debug("Failed to check the database {}: {}", file, e.toString()); // opening it reports what lasts
            }
        }
    }

    private Optional<String> mismatch(Connection connection) throws SQLException {
        Connection alone;
        try {
            alone = FileCheck.openWithoutWal(file);
        } catch (SQLException e) {
            return Optional.empty(); // a crash during a checkpoint leaves a file that needs its WAL
        }
        try (alone) {
            return CheckpointCounts.mismatch(connection, alone);
        }
    }

    private void compare(Connection connection, LastRun run) throws SQLException, IOException {
        if (run.hadContent() && PlainSql.number(connection, "SELECT count(*) FROM sqlite_schema") == 0) {
            damage = "it has no tables, although the node has run with it";
            return;
        }
        long lost = run.lostBy(connection);
        if (lost > 0 && run.closed()) {
            reportReplacement("an older copy");
        } else if (lost > 0) {
            lostWrites = true;
            DamagedFiles.keepWal(
                    file,
                    "the database has lost the versions " + (run.version() - lost + 1) + " to " + run.version() + " of "
                            + run.actor()
                            + ", which were on disk: its WAL was cut or removed, or an older file was put in"
                            + " place. The node fetches those that another node has; restore other rows from a backup");
        }
    }

    /** The operator has probably done that on purpose. */
    private void reportReplacement(String replacement) {
        incidents.report(
                "replaced database",
                replacement + " was found in place of the database " + file
                        + ", so the writes that only this node had are gone");
    }

    private void act(boolean expectsPeers) throws IOException {
        if (damage == null) {
            return;
        }
        members = readMembers();
        if (!hasHadMembers(expectsPeers)) {
            throw OpeningException.damaged(
                    file,
                    "the database " + file + " is damaged (" + damage
                            + "), and no other node is known to have its data. " + restoreAdvice(file)
                            + ". Without a backup, the node then starts empty");
        }
        DamagedFiles.setAside(file, "the database was damaged (" + damage + ")");
    }

    static String restoreAdvice(Path file) {
        return "Move " + file
                + " away, with every other file whose name begins like it, and restore the newest backup with"
                + " 'corrosion restore BACKUP --directory " + file.getParent() + "'";
    }

    private boolean hasHadMembers(boolean expectsPeers) throws IOException {
        if ((members != null && !members.isEmpty())
                || DamagedFiles.list(file).stream().anyMatch(DamagedFiles::isHealing)) {
            return true;
        }
        return last != null && Objects.requireNonNullElse(last.members(), members == null && expectsPeers);
    }

    /** Returns the other members; null if they are unreadable, or cannot be told from this node. */
    private @Nullable List<MemberRecord> readMembers() throws IOException {
        if (size(file) == 0) {
            return null;
        }
        try (Connection connection = FileCheck.openUnchanged(file)) {
            FileCheck.tolerateDamage(connection);
            try (DamagedRows rows = new DamagedRows(connection)) {
                ActorId self = last == null ? rows.owner() : last.actor();
                return self == null
                        ? null
                        : MemberStore.load(connection).stream()
                                .filter(member -> !member.id().equals(self))
                                .toList();
            }
        } catch (SQLException | RuntimeException e) {
            return null;
        }
    }

    /** Returns the members that a database knew which has been set aside now. */
    public List<MemberRecord> members() {
        return Objects.requireNonNullElse(members, List.of());
    }

    /** Returns whether the database is intact, but has lost its last writes. */
    public boolean hasLostWrites() {
        return lostWrites;
    }

    /**
     * Returns whether the database that has been opened takes the place of a damaged one, and has not healed yet. If the operator has
     * put another one there, such as a backup, the healing ends.
     *
     * @param isNew whether no start has been completed with it
     */
    public boolean isHealedBy(OwnActor own, boolean isNew) {
        try {
            boolean healing = false;
            for (DamagedFiles files : DamagedFiles.list(file)) {
                PreviousIdentity previous = own.previous().orElse(null);
                if (!files.isHealing()) {
                    continue;
                }
                if (isNew || files.isHealedBy(own.id()) || (previous != null && files.isHealedBy(previous.actorId()))) {
                    files.healBy(own.id());
                    healing = true;
                } else {
                    files.endHealing("Another database was put in its place, so nothing was carried over");
                }
            }
            return healing;
        } catch (IOException e) {
            throw new CorrosionException("cannot write beside the damaged files of the database " + file + ": " + e, e);
        }
    }
}
