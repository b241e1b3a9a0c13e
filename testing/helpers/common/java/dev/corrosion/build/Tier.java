package dev.corrosion.build;

/**
 * Sizes the tests that run with a few seeds in CI and with many in the nightly build. Such a test has the tags
 * {@code nightly}, and {@code medium} or {@code long}.
 */
public final class Tier {

    /** Whether Maven's profile {@code nightly} is active. */
    public static final boolean NIGHTLY = Boolean.getBoolean("test.nightly");

    private Tier() {}

    public static <T> T choose(T inCi, T nightly) {
        return NIGHTLY ? nightly : inCi;
    }
}
