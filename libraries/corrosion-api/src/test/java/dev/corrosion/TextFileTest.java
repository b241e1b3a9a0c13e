package dev.corrosion;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TextFileTest {

    private static final String TEXT = "-- Z\u00fcrich \u5317\u4eac \ud83d\ude00\nCREATE TABLE t (id);\n";

    private static String read(String text, String charset) {
        return TextFile.read(text.getBytes(Charset.forName(charset)), "a.sql");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void detectsEncodingByByteOrderMark(String charset) {
        assertThat(read("\uFEFF" + TEXT, charset)).isEqualTo(TEXT);
    }

    @ParameterizedTest
    @ValueSource(strings = {"\n", "\r\n", "\r"})
    void acceptsAllLineEndings(String lineEnd) {
        assertThat(read(TEXT.replace("\n", lineEnd), "UTF-8")).isEqualTo(TEXT);
        assertThat(new CorrosionOptions.SchemaSource("bean", TEXT.replace("\n", lineEnd)).sql())
                .isEqualTo(TEXT);
    }

    @Test
    void rejectsOtherEncodingsWithTheNameOfTheFile() {
        assertThatThrownBy(() -> read("CREATE TABLE t (\r\n  city TEXT DEFAULT 'Z\u00fcrich'\r\n);", "windows-1252"))
                .isInstanceOf(CorrosionException.class)
                .hasMessage("a.sql is not UTF-8: save it as UTF-8");
        assertThatThrownBy(() -> read("x\ny\n", "UTF-16LE")).hasMessageContaining("UTF-16", "save it as UTF-8");
        assertThatThrownBy(() -> TextFile.read(new byte[] {(byte) 0xFF, (byte) 0xFE, 'a'}, "cut.sql"))
                .hasMessageContaining("cut.sql is not");
        assertThatThrownBy(() -> TextFile.read(new byte[] {'a', (byte) 0xC3}, "cut.sql"))
                .hasMessageContaining("cut.sql is not UTF-8");
        assertThat(TextFile.read(new byte[0], "empty.sql")).isEmpty();
        assertThat(TextFile.read("caf\u00e9".getBytes(StandardCharsets.UTF_8), "a"))
                .isEqualTo("caf\u00e9");
    }

    @Test
    void stripsInvisibleWhitespace() {
        assertThat(TextFile.strip("\uFEFF\u00A0 a b\u200B\r\n")).isEqualTo("a b");
    }
}
