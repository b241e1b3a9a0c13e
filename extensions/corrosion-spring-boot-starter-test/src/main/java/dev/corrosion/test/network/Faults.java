package dev.corrosion.test.network;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Faults of the simulated network.
 *
 * @param cut directions in which all messages are dropped
 * @param loss probability that a packet is lost, in all directions
 * @param delay delay of each message, in all directions
 * @param delays delays that apply to single directions instead
 */
public record Faults(Set<Way> cut, double loss, Duration delay, Map<Way, Duration> delays) {

    /** Maximum delay. With longer delays nodes consider each other dead, which is better simulated by a cut. */
    public static final Duration MAX_DELAY = Duration.ofSeconds(30);

    /** Maximum loss probability. To lose everything, use a cut. */
    public static final double MAX_LOSS = 0.95;

    /** No faults. */
    public static final Faults NONE = new Faults(Set.of(), 0, Duration.ZERO, Map.of());

    public Faults {
        if (!(loss >= 0 && loss <= MAX_LOSS)) {
            throw new IllegalArgumentException("The loss probability must be from 0 to " + MAX_LOSS + ", not " + loss
                    + "; cut the connection to lose everything");
        }
        requireDelay(delay);
        delays.values().forEach(Faults::requireDelay);
        cut = Set.copyOf(cut);
        delays = Map.copyOf(delays);
    }

    private static void requireDelay(Duration delay) {
        if (delay.isNegative() || delay.compareTo(MAX_DELAY) > 0) {
            throw new IllegalArgumentException("The delay must be from 0 to " + MAX_DELAY + ", not " + delay);
        }
    }

    /** Returns these faults with additional cut directions. */
    public Faults cutting(Set<Way> ways) {
        Set<Way> all = new HashSet<>(cut);
        all.addAll(ways);
        return new Faults(all, loss, delay, delays);
    }

    /** Returns these faults with another loss probability. */
    public Faults losing(double probability) {
        return new Faults(cut, probability, delay, delays);
    }

    /** Returns these faults with another delay for all directions without a delay of their own. */
    public Faults delaying(Duration all) {
        return new Faults(cut, loss, all, delays);
    }

    /** Returns these faults with another delay for one direction. */
    public Faults delaying(Way way, Duration one) {
        Map<Way, Duration> all = new HashMap<>(delays);
        all.put(way, one);
        return new Faults(cut, loss, delay, all);
    }

    boolean isCut(Way way) {
        return cut.contains(way);
    }

    Duration delay(Way way) {
        return delays.getOrDefault(way, delay);
    }
}
