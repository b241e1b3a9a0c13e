package dev.corrosion.spring.position;

import dev.corrosion.ActorId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Names recent transactions: the last one of each actor, since a node applies the versions of an actor in order. Immutable.
 *
 * @param writes those that were added last come first
 */
record Position(List<Write> writes) {

    static final Position NONE = new Position(List.of());

    /** How long a write is remembered. By then it has reached each node for which a request would wait. */
    static final Duration LIFETIME = Duration.ofSeconds(10);

    /** Header and cookies together must fit into the 4 KiB that proxies allow for the headers of a response. */
    static final int MAX_WRITES = 24;

    /**
     * A transaction.
     *
     * @param database checksum of the name of its database
     * @param expires in the nanoseconds of this process
     */
    record Write(int database, ActorId actor, long version, long expires) {

        boolean hasActorOf(Write other) {
            return database == other.database && actor.equals(other.actor);
        }

        /** Of two equal versions the one that expires first counts, so that passing it back and forth does not keep it. */
        boolean replaces(Write other) {
            return version > other.version || (version == other.version && expires - other.expires < 0);
        }
    }

    boolean isEmpty() {
        return writes.isEmpty();
    }

    /** Reads the time only if there are writes. */
    boolean hasUnexpired(LongSupplier nanos) {
        for (Write write : writes) {
            if (write.expires() - nanos.getAsLong() > 0) {
                return true;
            }
        }
        return false;
    }

    /** Returns the writes of both that have not expired. If these are too many, the last ones of the other are left out. */
    Position followedBy(Position other, long now) {
        return followedBy(other, now, MAX_WRITES);
    }

    Position followedBy(Position other, long now, int limit) {
        List<Write> all = new ArrayList<>(writes.size() + other.writes.size());
        writes.forEach(write -> add(all, write, now, limit));
        other.writes.forEach(write -> add(all, write, now, limit));
        return all.isEmpty() ? NONE : new Position(List.copyOf(all));
    }

    private static void add(List<Write> all, Write write, long now, int limit) {
        if (write.expires() - now <= 0) {
            return;
        }
        for (int i = 0; i < all.size(); i++) {
            if (write.hasActorOf(all.get(i))) {
                if (write.replaces(all.get(i))) {
                    all.set(i, write);
                }
                return;
            }
        }
        if (all.size() < limit) {
            all.add(write);
        }
    }
}
