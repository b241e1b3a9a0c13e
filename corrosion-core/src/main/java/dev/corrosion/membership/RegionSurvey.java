package dev.corrosion.membership;

import dev.corrosion.protocol.membership.MemberRecord;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Regions around a node.
 *
 * @param regions regions with members other than this node
 * @param unlabelled alive members without a region
 * @param pings members whose distance has to be measured
 */
record RegionSurvey(List<Seen> regions, int unlabelled, List<MemberRecord> pings) {

    /**
     * One region.
     *
     * @param members number of alive members, without this node
     * @param distance median of the measured round-trip times in nanoseconds, or {@link RoundTrips#UNKNOWN}
     * @param isMeasured false while measurements are pending
     */
    record Seen(String name, int members, long distance, boolean isMeasured) {

        boolean isWithin(long radius) {
            return distance != RoundTrips.UNKNOWN && distance <= radius;
        }
    }

    @Nullable Seen region(String name) {
        return regions.stream()
                .filter(region -> region.name().equals(name))
                .findFirst()
                .orElse(null);
    }

    /** Returns whether every region that may be near has been measured. */
    boolean isComplete() {
        return regions.stream().allMatch(Seen::isMeasured);
    }
}
