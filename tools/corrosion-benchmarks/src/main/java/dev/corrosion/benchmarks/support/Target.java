package dev.corrosion.benchmarks.support;

import java.util.Locale;

/**
 * Target for a result.
 *
 * @param name name of the result
 * @param bound worst value that meets the target
 * @param atLeast whether larger values are better
 * @param format format of the value
 */
public record Target(String name, double bound, boolean atLeast, String format) {

    /** Returns a target that is met by values up to the bound. */
    public static Target atMost(String name, double bound, String format) {
        return new Target(name, bound, false, format);
    }

    /** Returns a target that is met by values from the bound on. */
    public static Target atLeast(String name, double bound, String format) {
        return new Target(name, bound, true, format);
    }

    public String judge(double value) {
        boolean met = atLeast ? value >= bound : value <= bound;
        return String.format(
                Locale.ROOT, format + " (target " + format + ": %s)", value, bound, met ? "met" : "missed");
    }
}
