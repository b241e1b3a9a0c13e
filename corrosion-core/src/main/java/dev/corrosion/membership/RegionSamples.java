package dev.corrosion.membership;

import dev.corrosion.ActorId;
import dev.corrosion.Member;
import dev.corrosion.membership.RegionSurvey.Seen;
import dev.corrosion.protocol.membership.MemberRecord;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * Measures the distance of each region with a random sample of its members. The shortest round-trip time of each sample
 * counts, because longer ones are caused by busy processors or queues and not by distance. Samples are replaced after
 * an hour, so that changed routes are noticed.
 */
final class RegionSamples {

    private static final int SAMPLES = 3;

    /**
     * Readings near the shortest one that complete a sample. Distance gives the same reading again and again, whereas a busy processor
     * gives scattered ones. Without this proof, nodes that start together on busy machines would each create a region.
     */
    private static final int PINGS = 3;

    /** Pings after which a sample is complete although its readings do not agree. */
    private static final int MAX_PINGS_OF_SAMPLE = 24;

    /** A reading agrees with the shortest if it exceeds it by at most a sixth plus this. */
    private static final long JITTER_NANOS = Duration.ofMillis(1).toNanos();

    /** Pings in progress at a time. */
    private static final int MAX_PINGS = 32;

    private static final int MAX_DRAWS = 8;

    private static final long LIFE_NANOS = Duration.ofHours(1).toNanos();

    private static final class Sample {
        private final MemberRecord member;
        private final long expires;
        private long shortest = RoundTrips.UNKNOWN;
        private final List<Long> readings = new ArrayList<>();
        private int pings;
        private boolean awaited;

        Sample(MemberRecord member, long expires) {
            this.member = member;
            this.expires = expires;
        }

        boolean isStillOf(MemberRecord now, long time) {
            return member.address().equals(now.address()) && time - expires < 0;
        }

        void read(RoundTrips roundTrips) {
            long reading = awaited ? roundTrips.nanosTo(member.address()) : RoundTrips.UNKNOWN;
            awaited = false;
            if (reading != RoundTrips.UNKNOWN) {
                readings.add(reading);
                shortest = Collections.min(readings);
            }
        }

        void pinged() {
            pings++;
            awaited = true;
        }

        boolean isConfirmed() {
            return readings.stream()
                            .filter(nanos -> nanos <= shortest + shortest / 6 + JITTER_NANOS)
                            .count()
                    >= PINGS;
        }

        boolean isMeasured() {
            return isConfirmed() || pings >= (readings.isEmpty() ? PINGS : MAX_PINGS_OF_SAMPLE);
        }
    }

    private final RoundTrips roundTrips;
    private final RandomGenerator random;
    private Map<ActorId, Sample> samples = new HashMap<>();

    RegionSamples(RoundTrips roundTrips, RandomGenerator random) {
        this.roundTrips = roundTrips;
        this.random = random;
    }

    /** Lets the last ping to an address not count. */
    void repeat(InetSocketAddress address) {
        for (Sample sample : samples.values()) {
            if (sample.awaited && sample.member.address().equals(address)) {
                sample.awaited = false;
                sample.pings--;
            }
        }
    }

    /** Reads the measurements, replaces samples that are gone, and selects the members to ping. */
    RegionSurvey survey(Collection<MemberRecord> others, long now) {
        Map<String, List<MemberRecord>> byRegion = new TreeMap<>();
        int unlabelled = 0;
        for (MemberRecord member : others) {
            if (member.state() != Member.State.ALIVE) {
                continue;
            }
            if (member.region().isEmpty()) {
                unlabelled++;
            } else {
                byRegion.computeIfAbsent(member.region(), name -> new ArrayList<>())
                        .add(member);
            }
        }
        Map<ActorId, Sample> kept = new HashMap<>();
        List<Seen> regions = new ArrayList<>(byRegion.size());
        byRegion.forEach((name, members) -> regions.add(see(name, members, kept, now)));
        samples = kept;
        return new RegionSurvey(regions, unlabelled, pings());
    }

    private Seen see(String name, List<MemberRecord> members, Map<ActorId, Sample> kept, long now) {
        List<Sample> measured = new ArrayList<>(SAMPLES);
        for (MemberRecord member : members) {
            Sample sample = samples.get(member.id());
            if (sample != null && sample.isStillOf(member, now) && measured.size() < SAMPLES) {
                kept.put(member.id(), sample);
                measured.add(sample);
            }
        }
        int wanted = Math.min(SAMPLES, members.size());
        for (int draw = 0; draw < MAX_DRAWS && measured.size() < wanted; draw++) {
            MemberRecord drawn = members.get(random.nextInt(members.size()));
            Sample sample = new Sample(drawn, now + LIFE_NANOS);
            if (kept.putIfAbsent(drawn.id(), sample) == null) {
                measured.add(sample);
            }
        }
        measured.forEach(sample -> sample.read(roundTrips));
        long[] known = measured.stream()
                .mapToLong(sample -> sample.shortest)
                .filter(nanos -> nanos != RoundTrips.UNKNOWN)
                .sorted()
                .toArray();
        return new Seen(
                name,
                members.size(),
                known.length == 0 ? RoundTrips.UNKNOWN : known[(known.length - 1) / 2],
                2 * measured.stream().filter(Sample::isConfirmed).count() > measured.size()
                        || measured.stream().allMatch(Sample::isMeasured));
    }

    /** Returns the members with the fewest measurements first. */
    private List<MemberRecord> pings() {
        List<Sample> due = samples.values().stream()
                .filter(sample -> !sample.isMeasured())
                .sorted(Comparator.comparingInt((Sample sample) -> sample.pings)
                        .thenComparing(sample -> sample.member.id()))
                .limit(MAX_PINGS)
                .toList();
        due.forEach(Sample::pinged);
        return due.stream().map(sample -> sample.member).toList();
    }
}
