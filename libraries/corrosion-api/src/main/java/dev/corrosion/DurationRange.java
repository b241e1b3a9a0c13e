package dev.corrosion;

import java.time.Duration;
import java.util.Optional;

/**
 * Allowed range of a configured duration. Smaller values are usually numbers without a unit, and larger ones do not fit
 * in nanoseconds.
 *
 * @param least minimum
 * @param most maximum
 */
@Internal
public record DurationRange(Duration least, Duration most) {

    private static final Duration AS_GOOD_AS_FOR_EVER = Duration.ofDays(10_000);

    /** Range of intervals such as {@link CorrosionOptions#syncInterval}. */
    public static final DurationRange INTERVAL = new DurationRange(Duration.ofMillis(10), AS_GOOD_AS_FOR_EVER);

    /** Range of timeouts and retention times. */
    public static final DurationRange TIMEOUT = INTERVAL;

    /** Range of times that may be very short, such as the intervals of probes and gossip. */
    public static final DurationRange PROBE = new DurationRange(Duration.ofMillis(1), AS_GOOD_AS_FOR_EVER);

    private static final int TYPED = 10;

    /**
     * Returns the range for textual values such as properties, where a number without a unit means milliseconds and is
     * often meant as seconds: ten times the minimum.
     */
    public DurationRange typed() {
        return new DurationRange(least.multipliedBy(TYPED), most);
    }

    /**
     * Returns the error for a value outside of the range, to be appended to the name of its property; empty if the
     * value is valid.
     */
    public Optional<String> problem(Duration value) {
        if (value.compareTo(least) >= 0 && value.compareTo(most) <= 0) {
            return Optional.empty();
        }
        String range = "must be from " + text(least) + " to " + text(most) + ", not " + text(value);
        boolean withoutUnit = value.compareTo(least) < 0 && value.toMillis() > 0;
        return Optional.of(
                withoutUnit
                        ? range + "; a number without a unit is milliseconds: " + value.toMillis() + "s is seconds"
                        : range);
    }

    /** Returns the error where zero disables the feature. */
    public Optional<String> problemUnlessZero(Duration value) {
        return value.isZero() ? Optional.empty() : problem(value).map(why -> why + " (0 for none)");
    }

    private static String text(Duration duration) {
        if (duration.toDays() > 0 && duration.equals(Duration.ofDays(duration.toDays()))) {
            return duration.toDays() + "d";
        }
        if (duration.toSeconds() != 0 && duration.equals(Duration.ofSeconds(duration.toSeconds()))) {
            return duration.toSeconds() + "s";
        }
        return duration.equals(Duration.ofMillis(duration.toMillis()))
                ? duration.toMillis() + "ms"
                : duration.toString();
    }
}
