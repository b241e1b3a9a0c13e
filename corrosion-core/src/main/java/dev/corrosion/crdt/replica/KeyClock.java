package dev.corrosion.crdt.replica;

import dev.corrosion.sql.binding.InsertStatement;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.sqlite.Function;

/**
 * The hybrid logical clock of generated keys, and the SQL function that returns them. A tick is a millisecond since 2026, or more
 * if this node has used or heard of a later one. The last tick is at least that of each generated key in the database.
 *
 * <p>On the writer thread, except for {@link #last} and {@link #received}, which any thread may call.
 */
public final class KeyClock {

    /** Ticks have 41 bits, which last until 2095. */
    public static final long END = 1L << 41;

    /** A later time of a clock or a peer is ignored, so that a wrong one cannot use up the keys. */
    private static final long PLAUSIBLE = END - END / 16;

    /** Keeps the keys of a node whose clock shows 1970 above those that were counted from 1. */
    private static final long FIRST = 1L << 28;

    private static final long EPOCH = Instant.parse("2026-01-01T00:00:00Z").toEpochMilli();

    /** Entry of {@code __corrosion_meta} with a tick that no committed key exceeds. */
    private static final String RESERVED = "key_tick";

    /** Ticks that are stored ahead, so that few transactions have to store any. */
    private static final long RESERVE = 1000;

    private final AtomicLong last = new AtomicLong();
    private long stored;

    /** What the running transaction has stored; 0 if nothing. */
    private long storing;

    private volatile LongSupplier source = () -> {
        throw new IllegalStateException("only a running node generates keys");
    };

    KeyClock() {}

    /** Sets what the SQL function returns. */
    public void generateWith(LongSupplier keys) {
        source = keys;
    }

    /** Returns the last tick that was used here or received; 0 if there is none. */
    public long last() {
        return last.get();
    }

    /** Returns the first tick that a key may have at this time, in milliseconds since 1970. */
    public long next(long millis) {
        long present = millis - EPOCH;
        return Math.max(last.get() + 1, present < PLAUSIBLE ? Math.max(present, FIRST) : FIRST);
    }

    public void used(long tick) {
        last.accumulateAndGet(tick, Math::max);
    }

    /** Follows the last tick of a peer. Call it before the changes that came with that tick are applied or forwarded. */
    public void received(long tick) {
        if (tick > last.get() && tick < PLAUSIBLE) {
            used(tick);
        }
    }

    /** Lets the clock survive a crash. Call it at the end of each transaction that may have written generated keys. */
    public void store(Connection connection) throws SQLException {
        long tick = last.get();
        if (tick > Math.max(stored, storing)) {
            InternalTables.putMeta(connection, RESERVED, tick + RESERVE);
            storing = tick + RESERVE;
        }
    }

    void register(Connection connection) throws SQLException {
        Function newKey = new Function() {
            @Override
            protected void xFunc() throws SQLException {
                result(source.getAsLong());
            }
        };
        Function.create(connection, InsertStatement.NEW_ID_FUNCTION, newKey, 0, 0);
    }

    void load(Connection connection) throws SQLException {
        stored = Objects.requireNonNullElse(InternalTables.meta(connection, RESERVED), 0L);
        storing = 0;
        used(stored);
    }

    void committed() {
        stored = Math.max(stored, storing);
        storing = 0;
    }

    void rolledBack() {
        storing = 0;
    }

    /** Gives back the reserve, so that the keys after a quick restart are not ahead of the time. */
    void closing(Connection connection) throws SQLException {
        long tick = last.get();
        if (tick != stored) {
            InternalTables.putMeta(connection, RESERVED, tick);
        }
    }
}
