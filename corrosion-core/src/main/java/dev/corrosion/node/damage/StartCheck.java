package dev.corrosion.node.damage;

import dev.corrosion.ActorId;
import dev.corrosion.CorrosionException;
import dev.corrosion.crdt.PreviousIdentity;
import dev.corrosion.crdt.replica.CheckpointCounts;
import dev.corrosion.crdt.replica.CheckpointCounts.WalAge;
import dev.corrosion.crdt.replica.DamagedRows;
import dev.corrosion.crdt.replica.LastRun;
import dev.corrosion.crdt.replica.OwnActor;
import dev.corrosion.internal.NodeLog;
import dev.corrosion.internal.OpeningException;
import dev.corrosion.node.members.MemberStore;
import dev.corrosion.node.runtime.Host;
import dev.corrosion.node.runtime.Incidents;
import dev.corrosion.protocol.membership.MemberRecord;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.store.file.DatabaseLock;
import dev.corrosion.store.file.FileCheck;
import dev.corrosion.store.file.Finding;
import dev.corrosion.store.sqlite.ConnectionFactory;
import dev.corrosion.store.sqlite.SqlErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Examines the files of a database before SQLite may change them, and takes the steps of a {@link Repair}. It acts on proof only:
 * SQLite reports damage, or the file beside the database shows that it had more.
 */
public final class StartCheck {

    private static final NodeLog log = new NodeLog(StartCheck.class);

    /** Failed reads are repeated for ten seconds. */
    private static final int READ_ATTEMPTS = 40;

    private static final Duration READ_PAUSE = Duration.ofMillis(250);

    private final Path file;
    private final Incidents incidents;
    private @Nullable LastRun last;
    private @Nullable List<MemberRecord> members;

    /** Versions that were on disk, and that the database lacks. */
    private long lost;

    private boolean lostWrites;

    /** Whether there is a WAL that may be another file's. Opening the database would move its pages into this one. */
    private boolean doubtfulWal;

    /** What is wrong with the files that are in place. */
    private @Nullable String damage;

    private StartCheck(Path file, Incidents incidents) {
        this.file = file;
        this.incidents = incidents;
    }

    static @Nullable LastRun readLastRun(Path file) {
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
    public static StartCheck run(Path database, boolean expectsPeers, Host host) {
        Path file = DatabaseLock.realPath(database);
        try (DatabaseLock lock = DatabaseLock.take(file)) {
            DamagedFiles.finishSettingAside(file);
            StartCheck check = new StartCheck(file, host.incidents());
            check.repair(expectsPeers, host);
            return check;
        } catch (IOException e) {
            throw failure(file, e);
        }
    }

    private static CorrosionException failure(Path file, IOException e) {
        return new CorrosionException(
                "cannot check the database " + file + ", or set its damaged files aside: " + e, e);
    }

    /** Returns the damage with which the node has to start, since no healthy member has answered yet. */
    public Optional<String> damage() {
        return Optional.ofNullable(damage);
    }

    /** Closes the node that has {@link #damage}. Meanwhile a reader keeps SQLite from moving the writes of the start into the file. */
    public void closeUnchanged(Runnable close) {
        boolean closed = false;
        try (Connection reader = FileCheck.openUnchanged(file)) {
            PlainSql.number(reader, "PRAGMA schema_version");
            close.run();
            closed = true;
        } catch (SQLException e) {
            if (!closed) {
                close.run(); // those writes harm no row
            }
        }
    }

    /**
     * Gives up the closed database that has {@link #damage}.
     *
     * @param met the members that the node has met with it, if it has run
     */
    @SuppressWarnings("try") // the lock is only held
    public void replace(List<MemberRecord> met) {
        try (DatabaseLock lock = DatabaseLock.take(file)) {
            members = met.isEmpty() ? members : met;
            setAside();
        } catch (IOException e) {
            throw failure(file, e);
        }
    }

    /** Takes only the step for a WAL that is older than its database, and returns whether there was one. */
    @SuppressWarnings("try") // the lock is only held
    public static boolean setOldWalAside(Path database) {
        Path file = DatabaseLock.realPath(database);
        try (DatabaseLock lock = DatabaseLock.take(file)) {
            DamagedFiles.finishSettingAside(file);
            return OldWal.setAside(file, readLastRun(file));
        } catch (IOException | SQLException | CorrosionException e) {
            return false; // the start of the node tries again, and reports what lasts
        }
    }

    private void repair(boolean expectsPeers, Host host) throws IOException {
        Repair repair = new Repair(file, incidents, () -> hasHadMembers(readMembers(), expectsPeers));
        int failedReads = 0;
        while (true) {
            Repair.Step step;
            try {
                step = repair.next(this::examine);
            } catch (SQLException e) {
                log.debug("Failed to check the database {}: {}", file, e.toString()); // opening it reports what lasts
                return;
            }
            switch (step.action()) {
                case READ_AGAIN -> {
                    if (++failedReads == READ_ATTEMPTS) {
                        throw new CorrosionException(step.reason());
                    }
                    host.pause(READ_PAUSE);
                }
                case REBUILD -> {
                    reportLoss(); // while the WAL is unchanged
                    rebuild(repair, step.reason());
                }
                case AWAIT_MEMBER, REPLACE -> {
                    damage = step.reason();
                    requireMembers(expectsPeers);
                    if (step.action() == Repair.Action.REPLACE
                            || doubtfulWal
                            || size(DamagedFiles.checkRequest(file)) > 0) {
                        setAside();
                    }
                    return;
                }
                case NONE -> {
                    reportLoss();
                    Files.deleteIfExists(DamagedFiles.checkRequest(file));
                    return;
                }
            }
        }
    }

    private Optional<Finding> examine() throws IOException, SQLException {
        last = readLastRun(file);
        if (size(file) > 0) {
            if (last != null && last.closed()) {
                OldWal.setAside(file, last);
                return examineContent();
            }
            // A WAL is normal after a crash, and each look at it reads all of it.
            Optional<Finding> found = examineContent();
            return found.isPresent() && OldWal.setAside(file, last) ? examineContent() : found;
        }
        String state = Files.exists(file) ? "it is empty" : "it is missing";
        if (walBytes() > 0) {
            return Optional.of(Finding.ofContent(state + ", but its WAL is not"));
        }
        if (last != null && last.hadContent()) {
            if (!Files.exists(file) || last.sameFile()) {
                return Optional.of(Finding.ofContent(state + ", although the node has run with it"));
            }
            reportReplacement("an empty file");
        }
        return Optional.empty();
    }

    /** A file of which the disk cannot tell whether it exists does not count as missing. */
    private static long size(Path file) throws IOException {
        return Files.notExists(file) ? 0 : Files.size(file);
    }

    private long walBytes() throws IOException {
        return size(DamagedFiles.with(file, "-wal"));
    }

    private Optional<Finding> examineContent() throws IOException, SQLException {
        LastRun run = last;
        boolean hasWal = walBytes() > 0;
        boolean crashed = hasWal || (run != null && !run.closed());
        try (Connection connection = FileCheck.openUnchanged(file)) {
            WalAge age = hasWal ? walAge(connection) : WalAge.UNKNOWN;
            Optional<Finding> mismatch = OldWal.finding(age);
            if (mismatch.isPresent()) {
                return mismatch;
            }
            doubtfulWal = hasWal && !(age == WalAge.NEWER && run != null && run.isOf(connection));
            long pageBytes = PlainSql.number(connection, "PRAGMA page_size");
            // SQLite fills the last page with zeros. After a crash during a checkpoint, the WAL has that page.
            if (!hasWal && size(file) % pageBytes != 0) {
                return Optional.of(Finding.ofContent("it ends in the middle of a page"));
            }
            // A crash alone damages nothing, so it is a reason for the thorough check only where that is cheap.
            long bytes = PlainSql.number(connection, "PRAGMA page_count") * pageBytes;
            boolean thorough =
                    (crashed && bytes <= FileCheck.CACHE_BYTES) || Files.exists(DamagedFiles.checkRequest(file));
            Optional<Finding> found = Repair.find(connection, thorough);
            // A backup is not in WAL mode before a node has opened it.
            if (run == null
                    || found.filter(finding -> finding.kind() == Finding.Kind.CONTENT)
                            .isPresent()
                    || !PlainSql.texts(connection, "PRAGMA journal_mode").contains("wal")) {
                return found;
            }
            if (run.hadContent() && PlainSql.number(connection, "SELECT count(*) FROM sqlite_schema") == 0) {
                return Optional.of(Finding.ofContent("it has no tables, although the node has run with it"));
            }
            try {
                lost = run.lostBy(connection);
            } catch (SQLException | RuntimeException e) {
                if (found.isEmpty()) {
                    throw e;
                }
                return found; // the query has met the damage
            }
            if (lost == 0 || run.closed()) {
                return found;
            }
            // With a part of the WAL gone, the tables may have pages of different times too.
            return (found.isEmpty() && !thorough ? FileCheck.find(connection, true) : found)
                    .map(finding -> finding.isDamage() ? Finding.ofContent(finding.text()) : finding);
        }
    }

    private WalAge walAge(Connection connection) {
        try (Connection alone = FileCheck.openWithoutWal(file)) {
            return CheckpointCounts.compare(connection, alone);
        } catch (SQLException | RuntimeException e) {
            return WalAge.UNKNOWN; // a crash during a checkpoint leaves a file that needs its WAL, and the check of the
            // pages follows
        }
    }

    private void rebuild(Repair repair, String reason) {
        try (Connection writer = ConnectionFactory.openWriter(file)) {
            repair.rebuild(writer);
        } catch (SQLException e) {
            throw new CorrosionException(repair.rebuildFailure(reason, SqlErrors.explain(e)), e);
        }
    }

    private void reportLoss() throws IOException {
        LastRun run = last;
        if (run == null || lost == 0) {
            return;
        }
        if (run.closed()) {
            reportReplacement("an older copy");
        } else {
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

    private void requireMembers(boolean expectsPeers) throws IOException {
        members = readMembers();
        if (!hasHadMembers(members, expectsPeers)) {
            throw OpeningException.damaged(
                    file,
                    "the database " + file + " is damaged (" + damage
                            + "), and no other node is known to have its data. "
                            + (size(file) > 0 && walBytes() > 0 ? OldWal.advice(file) : "") + Repair.adviceAlone(file));
        }
    }

    private void setAside() throws IOException {
        DamagedFiles.setAside(file, "the database was damaged (" + damage + ")");
        damage = null;
    }

    private boolean hasHadMembers(@Nullable List<MemberRecord> members, boolean expectsPeers) throws IOException {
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
        return members == null || damage != null ? List.of() : members;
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
