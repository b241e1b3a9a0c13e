package dev.corrosion.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.Row;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class RowJsonTest {

    @Test
    void keepsEveryValueAndItsType() {
        @Nullable Object[] values = {
            null,
            Long.MIN_VALUE,
            1.0,
            -0.0,
            1e300,
            Double.NEGATIVE_INFINITY,
            "",
            "null",
            "x''",
            "\"\\\n\0,}ä",
            new byte[0],
            new byte[] {-1}
        };
        List<String> columns =
                IntStream.range(0, values.length).mapToObj(i -> "\"c" + i / 2).toList();
        Row row = Row.of(columns, values);
        assertThat(RowJson.decode(RowJson.encode(row), columns)).isEqualTo(row);
    }

    @Test
    void readsNoRowFromOtherTexts() {
        for (String text : List.of("", "{}", "[1]", "{\"b\":1}", "{\"a\":1", "{\"a\":[1]}", "{\"a\":\"\\q\"}")) {
            assertThat(RowJson.decode(text, List.of("a"))).as(text).isNull();
        }
    }
}
