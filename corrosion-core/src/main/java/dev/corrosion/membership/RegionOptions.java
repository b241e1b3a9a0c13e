package dev.corrosion.membership;

import java.time.Duration;

/**
 * Parameters of the search for a region.
 *
 * @param members minimum size of the cluster, including this node; smaller clusters need no regions
 * @param radius a region is joined if the round-trip time to its members is below this
 * @param maxRegions limit from which a node without near members joins the nearest region instead of creating one
 * @param maxChangesPerHour limit for changing the region
 * @param period time between checks while the node has no region; three times as long afterwards
 */
public record RegionOptions(int members, Duration radius, int maxRegions, int maxChangesPerHour, Duration period) {

    /** Defaults. docs/internals/measurements.md has the measurements behind them. */
    public static final RegionOptions DEFAULT =
            new RegionOptions(17, Duration.ofMillis(5), 64, 6, Duration.ofSeconds(5));

    public RegionOptions {
        if (members < 2 || radius.toNanos() < 1 || maxRegions < 1 || maxChangesPerHour < 1 || period.toNanos() < 1) {
            throw new IllegalArgumentException("invalid parameters for finding regions");
        }
    }

    public RegionOptions withRadius(Duration other) {
        return new RegionOptions(members, other, maxRegions, maxChangesPerHour, period);
    }
}
