package dev.corrosion.crdt.replica;

import dev.corrosion.ActorId;
import dev.corrosion.store.sqlite.PreparedStatements;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Maps actors to their short numbers in this database, with a bounded cache. On the writer thread. */
final class Actors {

    /** Size of the cache. */
    private static final int CAPACITY = 10_000;

    private final PreparedStatements statements;
    private final Map<ActorId, Long> numbers = new HashMap<>();
    private final Map<Long, ActorId> ids = new HashMap<>();

    Actors(PreparedStatements statements) {
        this.statements = statements;
    }

    /** Clears the cache, because numbers may have been rolled back. */
    void forget() {
        numbers.clear();
        ids.clear();
    }

    /** Returns the number of an actor, and assigns one if it has none. */
    long number(ActorId actor) throws SQLException {
        Long known = numbers.get(actor);
        if (known != null) {
            return known;
        }
        statements.update("INSERT INTO __corrosion_actor (actor) VALUES (?) ON CONFLICT DO NOTHING", actor.bytes());
        long number = Objects.requireNonNull(find(statements, actor));
        remember(actor, number);
        return number;
    }

    /** Returns the number of an actor, or null if it has none. */
    static @Nullable Long find(PreparedStatements statements, ActorId actor) throws SQLException {
        return statements.number("SELECT id FROM __corrosion_actor WHERE actor = ?", actor.bytes());
    }

    ActorId actor(long number) throws SQLException {
        ActorId known = ids.get(number);
        if (known != null) {
            return known;
        }
        try (ResultSet row = statements.query("SELECT actor FROM __corrosion_actor WHERE id = ?", number)) {
            row.next();
            ActorId actor = ActorId.of(row.getBytes(1));
            remember(actor, number);
            return actor;
        }
    }

    private void remember(ActorId actor, long number) {
        if (numbers.size() == CAPACITY) {
            forget();
        }
        numbers.put(actor, number);
        ids.put(number, actor);
    }
}
