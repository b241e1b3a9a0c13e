package dev.corrosion.postgres.copy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.postgres.sql.CopyOptions;
import dev.corrosion.postgres.sql.CopyOptions.Format;
import dev.corrosion.postgres.type.PgBuffer;
import dev.corrosion.postgres.type.PgException;
import dev.corrosion.postgres.type.PgType;
import java.nio.charset.StandardCharsets;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CopyFormatTests {

    private static final CopyOptions TEXT = new CopyOptions(Format.TEXT, false, '\t', "\\N", '"', '"');
    private static final CopyOptions CSV = new CopyOptions(Format.CSV, false, ',', "", '"', '"');
    private static final CopyOptions BINARY = new CopyOptions(Format.BINARY, false, '\t', "", '"', '"');

    private static List<List<@Nullable String>> decode(CopyOptions options, Random random, byte[] data) {
        List<List<@Nullable String>> rows = new ArrayList<>();
        CopyDecoder decoder = CopyDecoder.of(options, 1 << 20, fields -> {
            List<@Nullable String> row = new ArrayList<>();
            fields.forEach(field -> row.add(field == null ? null : new String(field, StandardCharsets.UTF_8)));
            rows.add(row);
        });
        int at = 0;
        while (at < data.length) {
            int end = Math.min(data.length, at + 1 + random.nextInt(20));
            decoder.accept(Arrays.copyOfRange(data, at, end));
            at = end;
        }
        decoder.end();
        return rows;
    }

    private static List<List<@Nullable String>> decode(CopyOptions options, String data) {
        return decode(options, new Random(1), data.getBytes(StandardCharsets.UTF_8));
    }

    private static byte[] encode(CopyOptions options, List<List<@Nullable String>> rows) {
        PgBuffer out = new PgBuffer();
        CopyEncoder encoder = CopyEncoder.of(options, ZoneOffset.UTC);
        encoder.begin(List.of("a", "b"), out);
        for (List<@Nullable String> row : rows) {
            encoder.beginRow(row.size(), out);
            row.forEach(value -> encoder.write(PgType.TEXT, value, out));
            encoder.endRow(out);
        }
        encoder.end(out);
        return out.toByteArray();
    }

    private static @Nullable String randomValue(Random random) {
        String alphabet = "ab\\N.,;\t\n\r\"' \b\f\u000b0x1é€";
        if (random.nextInt(8) == 0) {
            return null;
        }
        StringBuilder text = new StringBuilder();
        for (int i = random.nextInt(8); i > 0; i--) {
            text.append(alphabet.charAt(random.nextInt(alphabet.length())));
        }
        return text.toString();
    }

    @ParameterizedTest
    @CsvSource({"TEXT,1", "TEXT,2", "TEXT,3", "CSV,1", "CSV,2", "CSV,3", "BINARY,1", "BINARY,2"})
    void readsWhatItWrites(Format format, long seed) {
        CopyOptions options = format == Format.TEXT ? TEXT : format == Format.CSV ? CSV : BINARY;
        Random random = new Random(seed);
        List<List<@Nullable String>> rows = new ArrayList<>();
        for (int i = 0; i < 3000; i++) {
            List<@Nullable String> row = new ArrayList<>();
            row.add(randomValue(random));
            row.add(randomValue(random));
            rows.add(row);
        }

        assertThat(decode(options, random, encode(options, rows))).isEqualTo(rows);
    }

    @Test
    void readsEscapesOfText() {
        assertThat(decode(TEXT, "a\\tb\t\\N\n\\x41\\102\\\\\t\\\n\r\n\\.\nrest"))
                .isEqualTo(List.of(Arrays.asList("a\tb", null), List.of("AB\\", "\n")));
    }

    @Test
    void readsCsv() {
        CopyOptions options = new CopyOptions(Format.CSV, true, ';', "NULL", '\'', '\\');

        assertThat(decode(options, "id;title\r\n1;NULL\r\n2;'NULL'\r\n'a\\'b;\nc';\r\n;last"))
                .isEqualTo(List.of(
                        Arrays.asList("1", null), List.of("2", "NULL"), List.of("a'b;\nc", ""), List.of("", "last")));
    }

    @Test
    void writesHeaderAndQuotes() {
        CopyOptions options = new CopyOptions(Format.CSV, true, ',', "", '"', '"');

        assertThat(new String(
                        encode(options, List.of(List.of("x,\"y\"", ""), Arrays.asList("z", null))),
                        StandardCharsets.UTF_8))
                .isEqualTo("a,b\n\"x,\"\"y\"\"\",\"\"\nz,\n");
    }

    @Test
    void refusesDataThatEndsTooEarly() {
        byte[] binary = encode(BINARY, List.of(List.of("a", "b")));

        assertThatThrownBy(() -> decode(CSV, "1,\"a"))
                .isInstanceOf(PgException.class)
                .hasMessage("a quotation mark is not closed");
        assertThatThrownBy(() -> decode(BINARY, new Random(1), Arrays.copyOf(binary, binary.length - 3)))
                .isInstanceOf(PgException.class)
                .hasMessage("the data ends within a row");
        assertThatThrownBy(() -> decode(BINARY, "a text and no signature"))
                .isInstanceOf(PgException.class)
                .hasMessage("the data is not a binary COPY: check the option FORMAT");
    }

    @Test
    void refusesRowBeyondLimit() {
        CopyDecoder decoder = CopyDecoder.of(TEXT, 5000, row -> {});

        assertThatThrownBy(() -> decoder.accept(new byte[5001]))
                .isInstanceOf(PgException.class)
                .hasMessage("a row of the data is larger than 5000 bytes");
    }
}
