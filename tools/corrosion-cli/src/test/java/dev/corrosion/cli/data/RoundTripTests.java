package dev.corrosion.cli.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;

import dev.corrosion.Statement;
import dev.corrosion.build.Seeds;
import dev.corrosion.cli.TestAgent;
import dev.corrosion.cli.TestAgent.Result;
import dev.corrosion.sql.SkipTriggers;
import dev.corrosion.sql.SqlNames;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Export and import give the same table, for generated tables and values. {@code -Droundtrip.seeds=1..20} runs more. */
@Tag("medium")
class RoundTripTests {

    private static final List<String> TYPES =
            List.of("INTEGER", "TEXT", "REAL", "BLOB", "NUMERIC", "BOOLEAN", "DATE", "UUID", "ANY", "");
    private static final List<String> NAMES = List.of(
            "a", " a", "a ", "order", "a,b", "a;b", "a\tb", "a|b", "\"q\"", "{j", "#", "Ä", "ä", "l\nm", "1", "?", "名",
            "=a", "'=a", "'a");
    private static final List<String> TEXTS = List.of(
            "",
            " ",
            "\"",
            ",",
            ";",
            "\t",
            "\n",
            "\r",
            "\r\n",
            "\0",
            "\uFEFF",
            "a",
            "Zoë",
            "😀",
            "NULL",
            "n/a",
            "true",
            "1",
            "007",
            "-",
            "'",
            "=",
            "'@",
            "1.5",
            "12.000",
            "1,5",
            "e9",
            "Infinity",
            "NaN",
            "\\",
            "\\x",
            "\\x00",
            "\\text:",
            "\\blob:",
            "\\real:",
            "\\integer:",
            "2027-03-01",
            "{}",
            "99999999999999999999");
    private static final List<Object> NUMBERS = List.of(
            0L,
            1L,
            45352L,
            Long.MIN_VALUE,
            Long.MAX_VALUE,
            (1L << 53) + 1,
            0.0,
            -0.0,
            1.0,
            1.125,
            0.1 + 0.2,
            Double.valueOf("1e23"),
            2e-3,
            0x1p62,
            0x1p63,
            -0x1p63,
            Double.MIN_VALUE,
            Double.MAX_VALUE,
            Double.POSITIVE_INFINITY,
            Double.NEGATIVE_INFINITY);
    private static final int TABLES = 12;
    private static final int ROWS = 60;

    static IntStream seeds() {
        return Seeds.few("roundtrip", 0).mapToInt(Math::toIntExact);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void givesTheSameTable(int seed, @TempDir Path directory) throws IOException {
        Random random = new Random(seed);
        String schema = IntStream.range(0, TABLES)
                .mapToObj(table -> declare(table, random))
                .collect(Collectors.joining());
        try (TestAgent agent = new TestAgent(directory, schema)) {
            for (int table = 0; table < TABLES; table++) {
                String quoted = SqlNames.quote(name(table));
                for (int row = 0; table > 0 && row < ROWS; row++) {
                    @Nullable Object[] values = new Object[width(table)];
                    for (int i = 0; i < values.length; i++) {
                        values[i] = i >= keys(table) && (row == 0 || random.nextInt(8) == 0)
                                ? null
                                : row == 0 ? "" : value(random);
                        if (i < keys(table) && values[i] instanceof Double real && real == Math.rint(real)) {
                            values[i] = real.longValue(); // nodes refuse a whole REAL as a key
                        }
                    }
                    // As a copy, since earlier releases have stored numbers that a decimal column now refuses.
                    agent.node.write(
                            SkipTriggers.STATEMENT,
                            Statement.of(
                                    "INSERT OR IGNORE INTO " + quoted + " VALUES (?" + ", ?".repeat(values.length - 1)
                                            + ")",
                                    values));
                }
                String all = "SELECT * FROM " + quoted;
                List<Object> before = agent.values(all);
                for (String format : List.of("csv", "json")) {
                    Path file = Files.writeString(
                            directory.resolve("rows." + format),
                            agent.run("export", name(table), "--" + format).out());
                    agent.write("DELETE FROM " + quoted);
                    Result result = agent.run("import", name(table), file.toString());
                    assertThat(result.status()).as(result.err()).isZero();
                    assertArrayEquals(before.toArray(), agent.values(all).toArray(), format + " of table " + table);
                }
            }
        }
    }

    private static String name(int table) {
        return "t \"" + table;
    }

    private static int keys(int table) {
        return 1 + table % 2;
    }

    private static int width(int table) {
        return keys(table) + (table % 5 == 2 ? 0 : TYPES.size());
    }

    private static String declare(int table, Random random) {
        List<String> names = new ArrayList<>(NAMES.stream().map(SqlNames::quote).toList());
        Collections.shuffle(names, random);
        List<String> columns = new ArrayList<>();
        for (int i = 0; i < width(table); i++) {
            columns.add(names.get(i) + " "
                    + TYPES.get(i < keys(table) ? random.nextInt(TYPES.indexOf("ANY")) : i - keys(table)));
        }
        if (random.nextBoolean()) {
            columns.add(
                    random.nextInt(columns.size() + 1),
                    "g AS (typeof(" + names.get(0) + "))" + (random.nextBoolean() ? " STORED" : ""));
        }
        return "CREATE TABLE " + SqlNames.quote(name(table)) + " (" + String.join(", ", columns) + ", PRIMARY KEY ("
                + String.join(", ", names.subList(0, keys(table))) + ")) WITHOUT ROWID;\n";
    }

    private static Object value(Random random) {
        return switch (random.nextInt(7)) {
            case 0 -> NUMBERS.get(random.nextInt(NUMBERS.size()));
            case 1 -> random.nextLong() >> random.nextInt(64);
            case 2 ->
                Math.scalb(
                        random.nextDouble() - 0.5,
                        random.nextBoolean() ? random.nextInt(70) : random.nextInt(-1070, 1020));
            case 3 ->
                Arrays.copyOf(ByteBuffer.allocate(4).putInt(random.nextInt()).array(), random.nextInt(4));
            default ->
                random.ints(random.nextInt(1, 4), 0, TEXTS.size())
                        .mapToObj(TEXTS::get)
                        .collect(Collectors.joining());
        };
    }
}
