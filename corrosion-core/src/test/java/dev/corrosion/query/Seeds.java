package dev.corrosion.query;

import dev.corrosion.build.Tier;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.LongStream;

/** Chooses the random seeds of a test. */
public final class Seeds {

    private static final long MAX_RANDOM = 1_000_000_000;

    private Seeds() {}

    /** Returns the seeds for tests of every build: {@code -DNAME.seeds=FROM..TO}, or the given ones. */
    public static LongStream few(String name, long... seeds) {
        return configured(name).orElseGet(() -> LongStream.of(seeds));
    }

    /** Returns {@code -DNAME.seeds=FROM..TO}, or the numbers from 1 to the last one for this tier. */
    public static LongStream upTo(String name, int inCi, int nightly) {
        return configured(name).orElseGet(() -> LongStream.rangeClosed(1, Tier.choose(inCi, nightly)));
    }

    /**
     * Returns the seeds for long tests: {@code -DNAME.seeds=FROM..TO}, or the regressions in {@code /NAME/seeds.txt},
     * the numbers from 1, and random ones in the profile {@code random}.
     *
     * @param inCi how many numbers from 1 in CI
     * @param nightly how many at night
     * @param random how many random ones
     */
    public static LongStream many(String name, int inCi, int nightly, int random) {
        return configured(name).orElseGet(() -> {
            LongStream known = LongStream.concat(regressions(name), upTo(name, inCi, nightly));
            int count = Boolean.getBoolean("test.random") ? random : 0;
            return LongStream.concat(known, new SecureRandom().longs(count, 1, MAX_RANDOM))
                    .distinct();
        });
    }

    private static Optional<LongStream> configured(String name) {
        String range = System.getProperty(name + ".seeds", "");
        if (range.isEmpty()) {
            return Optional.empty();
        }
        int dots = range.indexOf("..");
        return Optional.of(LongStream.rangeClosed(
                Long.parseLong(range.substring(0, dots)), Long.parseLong(range.substring(dots + 2))));
    }

    private static LongStream regressions(String name) {
        try (InputStream seeds = Seeds.class.getResourceAsStream("/" + name + "/seeds.txt")) {
            String text = new String(Objects.requireNonNull(seeds).readAllBytes(), StandardCharsets.UTF_8);
            return text.lines()
                    .map(line -> line.replaceFirst("#.*", "").strip())
                    .filter(line -> !line.isEmpty())
                    .mapToLong(Long::parseLong);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
