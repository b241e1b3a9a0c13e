package dev.corrosion.internal;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class TextsTest {

    @Test
    void shortensBetweenCodePoints() {
        assertThat(Texts.shortened("a😀", 2)).isEqualTo("a😀");
        assertThat(Texts.shortened("a😀b", 2)).isEqualTo("a😀...");
    }

    @Test
    void replacesLineBreaks() {
        assertThat(Texts.oneLine("a\r\nb")).isEqualTo("a  b");
        assertThat(Texts.printable("a\nb" + Character.toString(0x2028))).isEqualTo("a?b?");
    }
}
