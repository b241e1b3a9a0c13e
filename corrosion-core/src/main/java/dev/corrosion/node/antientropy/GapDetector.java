package dev.corrosion.node.antientropy;

import dev.corrosion.ActorId;
import dev.corrosion.ledger.RangeSet;
import dev.corrosion.node.runtime.EventLoop;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * Detects gaps that remain. Versions of one actor may arrive on different paths, so most gaps close by themselves, and
 * only one that still exists after {@link #PATIENCE} is worth a request. Each actor is checked once at a time, however
 * many versions arrive out of order meanwhile. On the event loop.
 */
final class GapDetector {

    /** Longer than a broadcast takes over all its hops, and than announcements usually need to repair a lost one. */
    static final Duration PATIENCE = Duration.ofMillis(100);

    private record Noted(ActorId peer, RangeSet gaps) {}

    private final EventLoop loop;
    private final Function<ActorId, RangeSet> gaps;
    private final BiConsumer<ActorId, ActorId> stillThere;

    /** Pending checks by actor. */
    private final Map<ActorId, Noted> noted = new HashMap<>();

    /**
     * Creates a detector.
     *
     * @param gaps returns the current gaps of an actor
     * @param stillThere receives the actor of a remaining gap and a peer that has a later version
     */
    GapDetector(EventLoop loop, Function<ActorId, RangeSet> gaps, BiConsumer<ActorId, ActorId> stillThere) {
        this.loop = loop;
        this.gaps = gaps;
        this.stillThere = stillThere;
    }

    /** Records that a peer sent a version of the actor while earlier ones are missing. */
    void noted(ActorId actor, ActorId peer) {
        if (noted.containsKey(actor)) {
            return;
        }
        RangeSet now = gaps.apply(actor);
        if (!now.isEmpty()) {
            noted.put(actor, new Noted(peer, now));
            loop.schedule(PATIENCE, () -> look(actor));
        }
    }

    private void look(ActorId actor) {
        Noted then = noted.remove(actor);
        if (then == null) {
            return;
        }
        if (then.gaps().intersect(gaps.apply(actor)).isEmpty()) {
            noted(actor, then.peer()); // these gaps are closed, but there may be new ones
        } else {
            stillThere.accept(actor, then.peer());
        }
    }
}
