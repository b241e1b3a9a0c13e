package dev.corrosion.crdt.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.build.LongerAtNight;
import dev.corrosion.build.Tier;
import dev.corrosion.crdt.PackedKey;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * Replays recorded runs of cr-sqlite step by step on database files. Compares the contents of all tables, all fields of
 * all changes, versions, impact and outcome.
 *
 * <p>{@code -Dconformance.dir=DIR} replays the files of another folder. Each line of a file is one vector, even in the
 * packing table, whose lines have no steps. {@link Leniency} defines what a vector leaves open. Vectors that were
 * recorded without {@code recursive_triggers} are skipped: all connections here enable them, which changes the effects
 * of REPLACE.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class CrSqliteConformanceTest {

    private int vectors;
    private int steps;
    private int skipped;
    private int equalWrites;
    private final List<String> mismatches = new ArrayList<>();

    @AfterAll
    void report() {
        System.out.printf(
                "conformance: %d vectors, %d steps, %d mismatches, %d skipped%n",
                vectors, steps, mismatches.size(), skipped);
        System.out.printf(
                "conformance skipped: recursive_triggers 0: %d; merge_equal_values 0: 0"
                        + " (%d replayed, the origin of equal writes left open)%n",
                skipped, equalWrites);
    }

    @Test
    void matchesCrSqliteInDirectedCases(@TempDir Path directory) {
        replayAll("directed.jsonl", 1, directory);
    }

    @LongerAtNight
    @Test
    void matchesCrSqliteInRandomHistories(@TempDir Path directory) {
        replayAll("random.jsonl.gz", Tier.choose(4, 1), directory);
    }

    @Test
    void packsAndUnpacksKeysLikeCrSqlite() {
        int before = mismatches.size();
        Vectors.read("packing.jsonl", line -> {
            vectors++;
            if (line.has("repeat")) {
                packRepeated(line);
            } else {
                pack(line);
            }
        });
        assertThat(mismatches.subList(before, mismatches.size())).isEmpty();
    }

    private void pack(JsonNode line) {
        List<@Nullable Object> values = Vectors.values(line.get("values"));
        String packed = line.get("packed").stringValue();
        expect("packed " + line, packed, HexFormat.of().formatHex(PackedKey.pack(values)));
        expect(
                "unpacked " + line,
                SiteState.row(values),
                SiteState.row(PackedKey.unpack(HexFormat.of().parseHex(packed))));
    }

    private void packRepeated(JsonNode line) {
        String text = line.get("repeat")
                .get(0)
                .stringValue()
                .repeat(line.get("repeat").get(1).intValue());
        byte[] packed = PackedKey.pack(List.of(text));
        expect("length of " + line, line.get("packed_length").intValue(), packed.length);
        expect(
                "beginning of " + line,
                line.get("packed_prefix").stringValue(),
                HexFormat.of().formatHex(Arrays.copyOf(packed, 8)));
        expect("unpacked " + line, true, PackedKey.unpack(packed).equals(List.of(text)));
    }

    /** @param every 1 for all vectors, 2 for every second, and so on */
    private void replayAll(String file, int every, Path directory) {
        int before = mismatches.size();
        AtomicInteger line = new AtomicInteger();
        Vectors.read(file, vector -> {
            if (line.getAndIncrement() % every != 0) {
                return;
            }
            vectors++;
            if (vector.get("config").get("recursive_triggers").intValue() != 1) {
                skipped++;
                return;
            }
            if (vector.get("config").get("merge_equal_values").intValue() == 0) {
                equalWrites++;
            }
            try (ConformanceRun run = new ConformanceRun(vector, directory)) {
                mismatches.addAll(run.replay());
                steps += run.steps();
            }
        });
        assertThat(mismatches.subList(before, mismatches.size())).isEmpty();
    }

    private void expect(String where, Object expected, Object actual) {
        if (!Objects.equals(expected, actual)) {
            mismatches.add(where + "\n    expected " + expected + "\n    but was  " + actual);
        }
    }
}
