package dev.corrosion.http.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class SessionHandlerTests {
    private static long heapFor(String json) {
        return SessionHandler.heapFor(Unpooled.copiedBuffer(json, StandardCharsets.UTF_8));
    }

    @Test
    void countsTheObjectsOfShortValues() {
        assertThat(heapFor("[\"\\\\\"" + ",\"a\"".repeat(1000) + "]")).isGreaterThan(64_000);
    }

    @Test
    void takesNoTextForValues() {
        assertThat(heapFor("[\"\\\",,,\"]")).isEqualTo(heapFor("[\"abcde\"]"));
    }
}
