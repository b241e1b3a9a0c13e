package dev.corrosion.build;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.LongStream;

/** Chooses the seeds of a test. They are fixed unless a property names others, as {@code .ci/seeds} does. */
public final class Seeds {

    private Seeds() {}

    /** Returns the seeds for tests of every build: {@code -DNAME.seeds=FROM..TO}, or the given ones. */
    public static LongStream few(String name, long... seeds) {
        return configured(name).orElseGet(() -> LongStream.of(seeds));
    }

    /** Returns {@code -DNAME.seeds=FROM..TO}, or the numbers from 1 to the last one for this tier. */
    public static LongStream upTo(String name, int inCi, int nightly) {
        return range(name, 1, Tier.choose(inCi, nightly));
    }

    /** Returns {@code -DNAME.seeds=FROM..TO}, or the given range with both of its ends. */
    public static LongStream range(String name, int first, int last) {
        return configured(name).orElseGet(() -> LongStream.rangeClosed(first, last));
    }

    /**
     * Returns the seeds for long tests: {@code -DNAME.seeds=FROM..TO}, or the regressions in {@code /NAME/seeds.txt}
     * and the numbers from 1.
     *
     * @param inCi how many numbers from 1 in CI
     * @param nightly how many at night
     */
    public static LongStream many(String name, int inCi, int nightly) {
        return configured(name).orElseGet(() -> LongStream.concat(regressions(name), upTo(name, inCi, nightly))
                .distinct());
    }

    /** Returns whether a test runs its own seeds. Only those are known to cover all its cases together. */
    public static boolean areFixed(String name) {
        return configured(name).isEmpty();
    }

    private static Optional<LongStream> configured(String name) {
        String range = System.getProperty(name + ".seeds", "");
        if (range.isEmpty()) {
            return Optional.empty();
        }
        int dots = range.indexOf("..");
        if (dots < 0) {
            throw new IllegalArgumentException("-D" + name + ".seeds must be FROM..TO, not " + range);
        }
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
