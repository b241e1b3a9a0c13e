package dev.corrosion.simulation.scenarios;

import dev.corrosion.simulation.simulator.World;
import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;

/** First violation of each check in a run. The run continues, so that one fault does not hide the others. */
final class FleetFindings {

    /** Checks of a fleet, which docs/internals/simulation.md describes. */
    enum Check {
        WHOLE_ROWS,
        WRITER_ORDER,
        ORDER_KEPT,
        STARTS,
        WRITE_WINS,
        SYNCED,
        AGREEMENT,
        NOTHING_LOST,
        STAYS_DELETED,
        READABLE,
        NO_WARNINGS,
        SPACE,
        COLLECTED,
        CONFLICT_REPORTED,
        LATEST_WINS,
        NOT_EXPIRED_EARLY,
        EXPIRED,
        RENEWAL_KEPT,
        BACKUPS_KEPT,
        LOSS_REPORTED,
        NO_DIVERGENCE,
        READY_WITH_ALL_ROWS,
        NOTHING_INVENTED,
        TRAFFIC_CALM
    }

    private final World world;
    private final Map<Check, String> found = new EnumMap<>(Check.class);

    FleetFindings(World world) {
        this.world = world;
    }

    void add(Check check, String what) {
        if (found.putIfAbsent(check, "at " + world.time.now() / 1_000_000 + " ms " + what) == null) {
            world.log.note("violated: " + check);
        }
    }

    Map<Check, String> all() {
        return Collections.unmodifiableMap(found);
    }
}
