package dev.corrosion.membership;

import dev.corrosion.ActorId;
import dev.corrosion.Member;
import dev.corrosion.membership.RegionSurvey.Seen;
import dev.corrosion.protocol.membership.MemberRecord;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Determines the region of a node without a configured one, from the round-trip times to members that have a region.
 * The node joins a region that is near; if there is none, it creates one, which its neighbours will join. If several
 * nodes create regions at the same place at the same time, the region that is twice as large wins, otherwise the
 * smaller name.
 *
 * <p>A node keeps its region as long as the members are nearer than twice the radius and no other region is much
 * nearer. Configured regions are joined like any other, and preferred to a found one at the same distance.
 *
 * <p>Not thread-safe. Time is in nanoseconds of any origin.
 */
public final class RegionFinder {

    /** Average number of nodes that create a region in one period while none is near them. */
    private static final int NAMINGS_PER_PERIOD = 20;

    /** In a small cluster, one of this many nodes does. */
    private static final int NODES_PER_NAMING = 4;

    /** Two regions are equally near if the distance of one is at most twice the other's plus this. */
    private static final long ALIKE_NANOS = Duration.ofMillis(1).toNanos();

    /** Until the regions are found, each version crosses the links between them many times. So a node checks often at first, while that takes few pings. */
    private static final int QUICK_CHECKS_PER_PERIOD = 5;

    private static final int QUICK_CHECKS = 30;
    private static final int FEW_REGIONS = 3;

    private static final int SETTLED_PERIODS = 3;

    private static final long HOUR_NANOS = Duration.ofHours(1).toNanos();

    private final ActorId self;
    private final RegionOptions options;
    private final RegionSamples samples;
    private final RandomGenerator random;
    private final Deque<Long> changes = new ArrayDeque<>();
    private String intended = "";
    private int quickChecksLeft = QUICK_CHECKS;

    /** Name of the region that this node would create; empty until then. */
    private String newName = "";

    /**
     * Result of one check.
     *
     * @param region region of this node from now on; empty if it has none yet
     * @param pings members to ping, in order to measure the round-trip time
     * @param next time until the next check
     */
    public record Look(String region, List<MemberRecord> pings, Duration next) {}

    public RegionFinder(ActorId self, RegionOptions options, RoundTrips roundTrips, RandomGenerator random) {
        this.self = self;
        this.options = options;
        this.samples = new RegionSamples(roundTrips, random);
        this.random = random;
    }

    /** Returns whether a region was created by members. Such names may not be configured. */
    public static boolean isFound(String region) {
        return region.startsWith(Member.FOUND_REGION);
    }

    /**
     * Checks the distances.
     *
     * @param region region that this node has found so far
     * @param others present members without this node
     */
    public Look look(String region, Collection<MemberRecord> others, long now) {
        if (region.isEmpty() && others.size() + 1 < options.members()) {
            return new Look(region, List.of(), pause(1));
        }
        RegionSurvey survey = samples.survey(others, now);
        boolean isQuick = region.isEmpty() && survey.regions().size() <= FEW_REGIONS && quickChecksLeft > 0;
        quickChecksLeft -= isQuick ? 1 : 0;
        Duration withoutRegion = pause(1).dividedBy(isQuick ? QUICK_CHECKS_PER_PERIOD : 1);
        if (region.isEmpty()
                && survey.regions().isEmpty()
                && others.stream().anyMatch(other -> other.id().compareTo(self) < 0)) {
            // The member with the smallest ID creates the first region. Rival regions in one place would need links of
            // their own.
            return new Look(region, List.of(), withoutRegion);
        }
        String best = best(region, survey, isQuick);
        // A change must be confirmed by the next check: news of an even better region may be on its way.
        boolean certain = region.isEmpty() || best.equals(intended);
        intended = best;
        String next = certain && !best.equals(region) && mayChange(now) ? best : region;
        if (next.equals(newName)) {
            newName = "";
        }
        return new Look(next, survey.pings(), next.isEmpty() ? withoutRegion : pause(SETTLED_PERIODS));
    }

    /** Lets the last ping to an address not count, because its round trip says nothing about the distance. */
    void repeat(InetSocketAddress address) {
        samples.repeat(address);
    }

    private String best(String region, RegionSurvey survey, boolean isQuick) {
        Seen own = survey.region(region);
        if (own != null && own.distance() == RoundTrips.UNKNOWN) {
            return region;
        }
        long radius = options.radius().toNanos();
        List<Seen> near = survey.regions().stream()
                .filter(seen -> seen.isWithin(seen.equals(own) ? 2 * radius : radius))
                .toList();
        if (near.isEmpty()) {
            return lonely(region, own, survey, isQuick);
        }
        long nearest = near.stream().mapToLong(Seen::distance).min().orElseThrow();
        List<Seen> alike = new ArrayList<>(near);
        alike.removeIf(seen -> seen.distance() > 2 * nearest + ALIKE_NANOS);
        if (!region.isEmpty() && own == null) {
            alike.add(new Seen(region, 0, 0, true));
        }
        return choose(region, alike);
    }

    private static String choose(String region, List<Seen> alike) {
        List<Seen> configured =
                alike.stream().filter(seen -> !isFound(seen.name())).toList();
        if (!configured.isEmpty()) {
            return configured.stream().anyMatch(seen -> seen.name().equals(region)) ? region : nearest(configured);
        }
        int largest = alike.stream().mapToInt(seen -> size(seen, region)).max().orElseThrow();
        return alike.stream()
                .filter(seen -> 2 * size(seen, region) >= largest)
                .map(Seen::name)
                .min(Comparator.naturalOrder())
                .orElseThrow();
    }

    private static int size(Seen seen, String own) {
        return seen.members() + (seen.name().equals(own) ? 1 : 0);
    }

    /** Handles the case that no region is near enough to join. */
    private String lonely(String region, @Nullable Seen own, RegionSurvey survey, boolean isQuick) {
        boolean alone = !region.isEmpty() && own == null;
        if (alone || !survey.isComplete()) {
            return region;
        }
        if (survey.regions().size() >= options.maxRegions()) {
            List<Seen> reachable = survey.regions().stream()
                    .filter(seen -> seen.isWithin(own == null ? Long.MAX_VALUE : own.distance() / 2))
                    .toList();
            return reachable.isEmpty() ? region : nearest(reachable);
        }
        // Not all nodes at once: a neighbour may be about to create a region.
        int waiting = survey.unlabelled() + 1;
        boolean isTurn = waiting == 1
                || survey.regions().isEmpty()
                || random.nextInt(Math.max(waiting, NODES_PER_NAMING * NAMINGS_PER_PERIOD)
                                * (isQuick ? QUICK_CHECKS_PER_PERIOD / 2 : 1))
                        < NAMINGS_PER_PERIOD;
        if (isTurn && newName.isEmpty()) {
            newName = String.format(Locale.ROOT, "%s%08x", Member.FOUND_REGION, random.nextInt());
        }
        return isTurn ? newName : region;
    }

    private static String nearest(List<Seen> regions) {
        return regions.stream()
                .min(Comparator.comparingLong(Seen::distance).thenComparing(Seen::name))
                .orElseThrow()
                .name();
    }

    private boolean mayChange(long now) {
        while (!changes.isEmpty() && now - changes.getFirst() >= HOUR_NANOS) {
            changes.removeFirst();
        }
        if (changes.size() == options.maxChangesPerHour()) {
            return false;
        }
        changes.addLast(now);
        return true;
    }

    /** Returns the time until the next check, with jitter, so that nodes started together do not check in step. */
    private Duration pause(int periods) {
        long pause = periods * options.period().toNanos();
        return Duration.ofNanos(pause - pause / 5 + random.nextLong(1 + 2 * pause / 5));
    }
}
