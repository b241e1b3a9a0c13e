package dev.corrosion.crdt.replica;

import dev.corrosion.ActorId;
import dev.corrosion.CorrosionException;
import dev.corrosion.crdt.PreviousIdentity;
import dev.corrosion.internal.NodeLog;
import dev.corrosion.sql.PlainSql;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The actor that a database writes as: its identity, and the versions that it has used. On the writer thread, except
 * for {@link #id}, {@link #previous}, {@link #version} and {@link #announced}, which any thread may call.
 */
public final class OwnActor {

    /** Maximum number of versions that an actor skips when it starts after a crash. */
    public static final long MAX_SKIPPED_VERSIONS = Versions.BLOCK;

    private static final NodeLog log = new NodeLog(OwnActor.class);

    private final WriterConnection writer;
    private final Versions versions;
    private final Supplier<ActorId> newActor;
    private volatile @Nullable Identity identity;
    private volatile UncomparedRuns uncompared = UncomparedRuns.NONE;
    private boolean copy;
    private boolean givenUp;

    OwnActor(WriterConnection writer, Versions versions, Supplier<ActorId> newActor) {
        this.writer = writer;
        this.versions = versions;
        this.newActor = newActor;
    }

    void identify(Connection connection, boolean keepIdentity, boolean offline) throws SQLException, IOException {
        Path file = offline ? null : file(connection);
        ActorFile.Content known = file == null ? null : ActorFile.read(file);
        ActorId before = Identity.current(connection);
        if (file != null && before != null) {
            String copied = Versions.copied(file, before, Identity.lastVersion(connection));
            copy = copied != null;
            if (copied != null && keepIdentity) {
                log.warn("Database {} was copied or restored: {}. It keeps its identity, as configured", file, copied);
            } else if (copied != null) {
                log.warn("Database {} was copied or restored: {}. It takes a new identity", file, copied);
                Identity.renew(connection);
                known = null;
            }
        }
        Identity now = Identity.prepare(connection, newActor);
        identity = now;
        boolean trusted = known != null && known.actor().equals(now.actorId());
        versions.open(file, now.actorId(), trusted ? known : null, Identity.lastVersion(connection));
        if (file != null) {
            CheckpointCounts.opened(connection, now.actorId(), trusted && known != null && known.closed());
            uncompared = UncomparedRuns.begin(connection, now.actorId(), versions.onDisk(), versions.committed());
        }
        if (versions.committed() > versions.onDisk()) {
            // Other nodes will learn this version, so the next start must not count it as skipped.
            InternalTables.putMeta(connection, Identity.VERSION, versions.committed());
        }
    }

    private static @Nullable Path file(Connection connection) throws SQLException {
        String file = PlainSql.texts(connection, "SELECT file FROM pragma_database_list WHERE name = 'main'")
                .get(0);
        return file.isEmpty() ? null : Path.of(file);
    }

    /** Reads the identity again, from content that was prepared for this actor. */
    void reload(Connection connection) throws SQLException {
        Identity now = Identity.prepare(connection, newActor);
        if (!now.actorId().equals(id())) {
            throw new SQLException("the new content belongs to " + now.actorId());
        }
        identity = now;
    }

    /**
     * Turns a copy of another node's database into one of this actor, inside the caller's transaction and before it is
     * opened with {@link Replica#offline}.
     *
     * @return the previous owner, and up to which of its versions the copy contains everything
     */
    public static PreviousIdentity assume(Connection copy, ActorId actor) throws SQLException {
        return Identity.assume(copy, actor);
    }

    /** Gives a snapshot the {@link #previous} identity of the database whose content it is going to replace, and returns that identity. */
    public static Optional<PreviousIdentity> copyPrevious(Connection database, Connection snapshot)
            throws SQLException {
        return Optional.ofNullable(Identity.copyPrevious(database, snapshot));
    }

    /** Marks all versions up to this one as used, inside the caller's transaction. Only {@link Replica#offline}. */
    public void advanceTo(Connection connection, long version) throws SQLException {
        writer.statements(connection);
        InternalTables.putMeta(connection, Identity.VERSION, version);
        versions.advance(version);
    }

    /** Ensures that versions up to this one are never assigned again, before {@link Replica#replaced} introduces them. */
    public void reserve(long version) {
        try {
            versions.reserve(version);
        } catch (IOException e) {
            throw new CorrosionException("failed to reserve versions next to the database: " + e, e);
        }
    }

    /** Records that all versions of this actor up to this one are on disk and may be announced. Any thread. */
    public void announced(long version) {
        versions.announce(version);
    }

    /**
     * Returns the identity. It is created once and stored in the database, unless {@link #renewIdentityAtNextOpen} is
     * called.
     */
    public ActorId id() {
        return identity().actorId();
    }

    /** Returns the number that stands for this actor in the clock tables. */
    long number() {
        return identity().number();
    }

    /**
     * Returns the previous identity. It is reported at every start until {@link #forgetPrevious} is called, because the
     * ledger must learn that the versions of the previous actor are here.
     */
    public Optional<PreviousIdentity> previous() {
        return Optional.ofNullable(identity().previous());
    }

    /** Returns whether the database was copied or restored since its last run, even if it keeps its identity. */
    public boolean isCopy() {
        return copy || previous().isPresent();
    }

    /** Called in the transaction that has recorded {@link #previous}, so that later starts do not report it again. */
    public void forgetPrevious(Connection connection) throws SQLException {
        writer.statements(connection);
        Identity.forgetPrevious(connection);
    }

    /**
     * Gives up this identity, inside the caller's transaction: the next {@link Replica#configure} takes a new one, whose
     * versions start at 1. For a database of which a copy has used the same versions with different content.
     *
     * @param fork versions up to this one keep their name and are merged like those of any other actor; later ones become versions of the
     *     new identity
     */
    public void renewIdentityAtNextOpen(Connection connection, long fork) throws SQLException {
        writer.statements(connection);
        givenUp = true;
        Identity.renew(connection, fork);
    }

    /** Returns whether {@link #renewIdentityAtNextOpen} has been called. */
    public boolean isGivenUp() {
        return givenUp;
    }

    /**
     * Records the start of this run beside the database, before any peer hears of it.
     *
     * @return the starts of the last runs under this identity, including this one
     */
    public List<Long> started(long millis) {
        try {
            return versions.started(millis);
        } catch (IOException e) {
            throw new CorrosionException("failed to write the file *.actor next to the database: " + e, e);
        }
    }

    /** Notes beside the database whether it knows other nodes, from which it could heal. Any thread, once its identity is on disk. */
    public void hasMembers(boolean members) {
        versions.hasMembers(members);
    }

    /** Notes that a peer knows of no copy of this database, which moves the {@link #fork} of the next run. Any thread. */
    public void checked() {
        versions.checked();
    }

    /**
     * Returns the version after which a copy may have used the same numbers: the last one before this run, and before the runs since
     * {@link #checked} was last called.
     */
    public long fork() {
        return versions.fork();
    }

    private Identity identity() {
        return Objects.requireNonNull(identity, "the database is not open");
    }

    /** Returns the last committed version of this actor; 0 before the first. */
    public long version() {
        return versions.committed();
    }

    /**
     * Returns whether the version was skipped at this start, or at the first one since the last comparison with a peer, and is not the
     * last of the skipped ones, which others may hear of.
     */
    public boolean isSkipped(long version) {
        return (version > versions.onDisk() && version < versions.firstCommitted()) || uncompared.hasSkipped(version);
    }

    /** Returns the last version that a peer can have got before the first comparison of this run. Any thread. */
    public long lastShared() {
        return Math.max(fork(), uncompared.after()); // runs of earlier releases only move the fork
    }

    /** Returns the actor of any database, without opening it as a replica; null if it has none. */
    public static @Nullable ActorId idIn(Connection database) throws SQLException {
        return Identity.currentIfAny(database);
    }

    /** Returns the last version of this actor that a snapshot shows. Any thread. */
    public static long versionIn(Connection snapshot) throws SQLException {
        return Identity.lastVersion(snapshot);
    }

    /** Notes that this run has compared its versions with a peer, inside the caller's transaction. */
    public void compared(Connection connection) throws SQLException {
        UncomparedRuns.forget(connection);
    }

    /** Notes the last version if its records may not show it any more. */
    void noteVersion() throws SQLException {
        String note = "UPDATE __corrosion_meta SET value = ?1 WHERE name = '" + Identity.VERSION + "' AND value < ?1";
        writer.statements().update(note, versions.last());
    }
}
