package dev.corrosion.faults;

import dev.corrosion.build.Seeds;
import dev.corrosion.build.Tier;
import java.nio.file.Path;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** Runs whole applications with discovery and configuration through the faults of a {@link Scenario}, under an {@link Oracle}. */
@Tag("nightly")
@ExtendWith(OutputCaptureExtension.class)
class ApplicationFaultsTests {

    private static final int STEPS = 24;

    static LongStream seeds() {
        return Seeds.range("faults", 2, Tier.choose(3, 25));
    }

    @Tag("medium")
    @Test
    void beansHealthAndListsAreRightWithTheFirstSeed(@TempDir Path directory, CapturedOutput log) {
        beansHealthAndListsAreRight(1, directory, log);
    }

    @Tag("long")
    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void beansHealthAndListsAreRight(long seed, @TempDir Path directory, CapturedOutput log) {
        try (Scenario scenario = new Scenario(seed, directory, log)) {
            try {
                scenario.run(STEPS);
            } catch (RuntimeException | AssertionError e) {
                throw new AssertionError(
                        e.getMessage() + "\nRepeat with -Dfaults.seeds=" + seed + ".." + seed + ". The steps were:\n"
                                + scenario.history(),
                        e);
            }
        }
    }
}
