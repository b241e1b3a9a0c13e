package dev.corrosion.ledger;

import dev.corrosion.ActorId;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Generations of a {@link Horizon}, by which a cluster forgets actors that are gone (rule G4). They are stored among its
 * versions and floors, on disk and on the wire: the generation is the version of an
 * actor that does not exist, which a node that was away cannot have.
 */
final class Generations {

    /** Generations for which entries are kept, including that of their creation. */
    static final int KEPT = 3;

    /** The actor whose version is the generation. */
    static final ActorId COUNTER = new ActorId(new UUID(0, 0));

    /** Name of the floor that is the start of the generation, in milliseconds since 1970. */
    private static final String STARTED_AT = "__corrosion_generation";

    /** Beginning of the names of floors that are the generation of an actor's entry. Without one it is 0. */
    private static final String ENTERED = "__corrosion_@";

    private static final Base64.Encoder TEXT = Base64.getEncoder().withoutPadding();

    private Generations() {}

    static long of(Horizon horizon) {
        return horizon.versions().getOrDefault(COUNTER, 0L);
    }

    static long startedAt(Horizon horizon) {
        return horizon.floors().getOrDefault(STARTED_AT, 0L);
    }

    /** Returns whether the entry of an actor has expired in a generation. */
    static boolean isExpired(Horizon horizon, ActorId actor, long generation) {
        return isExpired(horizon.floors().getOrDefault(name(actor), 0L), generation);
    }

    private static boolean isExpired(long entered, long generation) {
        return entered + KEPT <= generation;
    }

    /** Returns whether the actor has an entry of either kind. */
    static boolean isEntered(Horizon horizon, ActorId actor) {
        return horizon.versions().containsKey(actor) || horizon.floors().containsKey(name(actor));
    }

    /** Returns an extension that begins the next generation, and marks these actors as gone. */
    static Horizon next(Horizon horizon, Set<ActorId> gone, long nowMillis) {
        long next = of(horizon) + 1;
        Map<String, Long> floors = new HashMap<>();
        floors.put(STARTED_AT, nowMillis);
        gone.forEach(actor -> floors.put(name(actor), next));
        return new Horizon(Map.of(COUNTER, next), floors);
    }

    /** Dates the entries of an extension that the horizon does not have yet. */
    static Horizon dated(Horizon horizon, Horizon extension) {
        long generation = of(horizon);
        if (generation == 0) {
            return extension;
        }
        Map<String, Long> floors = new HashMap<>(extension.floors());
        extension.versions().forEach((actor, version) -> {
            if (version > horizon.versions().getOrDefault(actor, 0L)) {
                floors.put(name(actor), generation);
            }
        });
        return new Horizon(extension.versions(), floors);
    }

    /** Returns the horizon without expired entries. */
    static Horizon withoutExpired(Horizon horizon) {
        long generation = of(horizon);
        if (generation < KEPT) {
            return horizon;
        }
        Map<ActorId, Long> versions = new HashMap<>(horizon.versions());
        versions.keySet().removeIf(actor -> !actor.equals(COUNTER) && isExpired(horizon, actor, generation));
        Map<String, Long> floors = new HashMap<>(horizon.floors());
        floors.entrySet()
                .removeIf(entry -> entry.getKey().startsWith(ENTERED) && isExpired(entry.getValue(), generation));
        return new Horizon(versions, floors);
    }

    /** Returns what expires when a horizon reaches a generation. */
    static ExpiredEntries expired(Horizon horizon, long generation) {
        Map<ActorId, Long> collected = new HashMap<>();
        horizon.versions().forEach((actor, version) -> {
            if (!actor.equals(COUNTER) && isExpired(horizon, actor, generation)) {
                collected.put(actor, version);
            }
        });
        Set<ActorId> gone = new HashSet<>();
        horizon.floors().forEach((name, entered) -> {
            ActorId actor = isExpired(entered, generation) ? actor(name) : null;
            if (actor != null && !collected.containsKey(actor)) {
                gone.add(actor);
            }
        });
        return new ExpiredEntries(collected, gone);
    }

    private static String name(ActorId actor) {
        return ENTERED + TEXT.encodeToString(actor.bytes());
    }

    private static @Nullable ActorId actor(String floor) {
        return floor.startsWith(ENTERED)
                ? ActorId.of(Base64.getDecoder().decode(floor.substring(ENTERED.length())))
                : null;
    }
}
