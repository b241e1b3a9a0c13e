package dev.corrosion.crdt.replica;

import dev.corrosion.ActorId;
import dev.corrosion.crdt.PreviousIdentity;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.store.sqlite.SqlErrors;
import java.math.BigInteger;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Current and previous identity of the database. Both are stored in the file, so that a crash between the change of
 * identity and the moment when the node has recorded it loses nothing.
 *
 * @param actorId current actor
 * @param number its number among the actors
 * @param previous previous actor, until {@link #forgetPrevious} is called
 */
record Identity(ActorId actorId, long number, @Nullable PreviousIdentity previous) {

    /** Names in {@code __corrosion_meta}. */
    private static final String SELF = "self";

    static final String VERSION = "version";

    /** Asks for a new identity. A value up to 0 is the negated version after which the records move to it. */
    private static final String RENEW = "renew";

    private static final String PREVIOUS_ACTOR = "previous_actor";
    private static final String PREVIOUS_VERSION = "previous_version";

    private static final BigInteger LARGEST_ID =
            BigInteger.ONE.shiftLeft(Byte.SIZE * ActorId.BYTES).subtract(BigInteger.ONE);

    /** Returns the identity of the database, or null if it has none yet. */
    static @Nullable ActorId current(Connection connection) throws SQLException {
        Long self = InternalTables.meta(connection, SELF);
        return self == null ? null : actor(connection, self);
    }

    /**
     * Returns the last version of this actor that the database shows: from a surviving record, or from the note that is
     * written when there may be no record.
     */
    static long lastVersion(Connection connection) throws SQLException {
        Long noted = InternalTables.meta(connection, VERSION);
        long last = noted == null ? 0 : noted;
        for (String clock : clocks(connection)) {
            String select = "SELECT max(version) FROM " + clock
                    + " WHERE actor = (SELECT value FROM __corrosion_meta WHERE name = ?)";
            last = Math.max(last, PlainSql.number(connection, select, SELF));
        }
        return last;
    }

    /** Like {@link #current}, for a database that no node may have opened yet. */
    static @Nullable ActorId currentIfAny(Connection connection) throws SQLException {
        return PlainSql.number(connection, "SELECT count(*) FROM sqlite_schema WHERE name = '__corrosion_meta'") == 0
                ? null
                : current(connection);
    }

    /** Returns the previous actor if one is on record. */
    static @Nullable ActorId previousIfAny(Connection connection) throws SQLException {
        Long number = InternalTables.meta(connection, PREVIOUS_ACTOR);
        return number == null ? null : actor(connection, number);
    }

    private static List<String> clocks(Connection connection) throws SQLException {
        return ClockTables.names(PlainSql.list(connection, "SELECT id FROM __corrosion_table", row -> row.getLong(1)));
    }

    /**
     * Loads the identity, or creates it if it is missing or a new one was requested; inside the caller's transaction.
     */
    static Identity prepare(Connection connection, Supplier<ActorId> newActor) throws SQLException {
        Long self = InternalTables.meta(connection, SELF);
        Long renew = InternalTables.meta(connection, RENEW);
        if (self != null && renew != null) {
            self = replace(connection, self, renew > 0 ? Long.MAX_VALUE : -renew, newActor);
        }
        if (self == null) {
            self = insert(connection, newActor.get());
            InternalTables.putMeta(connection, SELF, self);
        }
        return new Identity(actor(connection, self), self, readPrevious(connection));
    }

    private static @Nullable PreviousIdentity readPrevious(Connection connection) throws SQLException {
        ActorId actor = previousIfAny(connection);
        Long version = InternalTables.meta(connection, PREVIOUS_VERSION);
        return actor == null || version == null ? null : new PreviousIdentity(actor, version);
    }

    /** Copies the record of the previous identity to another database, and returns it. */
    static @Nullable PreviousIdentity copyPrevious(Connection from, Connection to) throws SQLException {
        PreviousIdentity previous = readPrevious(from);
        if (previous != null) {
            InternalTables.putMeta(to, PREVIOUS_ACTOR, numberOf(to, previous.actorId()));
            InternalTables.putMeta(to, PREVIOUS_VERSION, previous.version());
        }
        return previous;
    }

    /** Returns the number of an actor, which gets one if it has none. */
    private static long numberOf(Connection connection, ActorId actor) throws SQLException {
        PlainSql.update(
                connection, "INSERT INTO __corrosion_actor (actor) VALUES (?) ON CONFLICT DO NOTHING", actor.bytes());
        return PlainSql.number(connection, "SELECT id FROM __corrosion_actor WHERE actor = ?", actor.bytes());
    }

    /**
     * Turns a copy of another node's database into the database of an actor that may already occur in it.
     *
     * @return the previous owner, and which of its versions the copy contains
     */
    static PreviousIdentity assume(Connection connection, ActorId actor) throws SQLException {
        Long self = InternalTables.meta(connection, SELF);
        if (self == null) {
            throw new SQLException("the database has no identity");
        }
        PreviousIdentity previous = new PreviousIdentity(actor(connection, self), lastVersion(connection));
        PlainSql.execute(
                connection,
                "DELETE FROM __corrosion_meta WHERE name IN ('" + RENEW + "', '" + PREVIOUS_ACTOR + "', '"
                        + PREVIOUS_VERSION + "')");
        InternalTables.putMeta(connection, SELF, numberOf(connection, actor));
        InternalTables.putMeta(connection, VERSION, 0);
        UncomparedRuns.forget(connection);
        return previous;
    }

    /** Requests a new identity for the next {@link #prepare}. */
    static void renew(Connection connection) throws SQLException {
        if (InternalTables.meta(connection, RENEW) == null) {
            InternalTables.putMeta(connection, RENEW, 1);
        }
    }

    /** Requests a new identity that takes over the records of the versions after this one. */
    static void renew(Connection connection, long fork) throws SQLException {
        InternalTables.putMeta(connection, RENEW, -fork);
    }

    static void forgetPrevious(Connection connection) throws SQLException {
        PlainSql.execute(
                connection,
                "DELETE FROM __corrosion_meta WHERE name IN ('" + PREVIOUS_ACTOR + "', '" + PREVIOUS_VERSION + "')");
    }

    /**
     * Turns the actor into a remote one, and returns the number of the new one. Changes up to the fork keep their name; later versions
     * become the first ones of the new actor (rule V10).
     */
    private static long replace(Connection connection, long self, long fork, Supplier<ActorId> newActor)
            throws SQLException {
        long last = lastVersion(connection);
        ActorId drawn = newActor.get();
        long next = insert(connection, last > fork ? above(actor(connection, self), drawn) : drawn);
        List<String> records = new ArrayList<>(clocks(connection));
        records.add(ParkedChanges.TABLE);
        for (String table : records) {
            String move =
                    "UPDATE " + table + " SET actor = ?1, version = version - ?3 WHERE actor = ?2 AND version > ?3";
            PlainSql.update(connection, move, next, self, fork);
        }
        InternalTables.putMeta(connection, SELF, next);
        InternalTables.putMeta(connection, PREVIOUS_ACTOR, self);
        InternalTables.putMeta(connection, PREVIOUS_VERSION, last);
        InternalTables.putMeta(connection, VERSION, Math.max(0, last - fork));
        PlainSql.execute(connection, "DELETE FROM __corrosion_meta WHERE name = '" + RENEW + "'");
        return next;
    }

    /**
     * Maps a random ID into those above the old one, so that its records replace those of the old one with the same value on all nodes
     * (rule D8). Otherwise the old records would come back and empty the new versions, and a peer that has the copy's versions under
     * the old numbers would never get the values.
     */
    private static ActorId above(ActorId old, ActorId drawn) {
        BigInteger room = LARGEST_ID.subtract(new BigInteger(1, old.bytes()));
        if (drawn.compareTo(old) > 0 || room.signum() == 0) {
            return drawn;
        }
        BigInteger id = LARGEST_ID.subtract(new BigInteger(1, drawn.bytes()).mod(room));
        return new ActorId(new UUID(id.shiftRight(Long.SIZE).longValue(), id.longValue()));
    }

    private static long insert(Connection connection, ActorId actor) throws SQLException {
        return PlainSql.number(
                connection,
                "INSERT INTO __corrosion_actor (id, actor) SELECT coalesce(max(id) + 1, 0), ? FROM __corrosion_actor"
                        + " RETURNING id",
                actor.bytes());
    }

    private static ActorId actor(Connection connection, long number) throws SQLException {
        String select = "SELECT actor FROM __corrosion_actor WHERE id = ?";
        return PlainSql.list(connection, select, row -> ActorId.of(row.getBytes(1)), number).stream()
                .findFirst()
                .orElseThrow(() -> SqlErrors.damage("its own actor is missing"));
    }
}
