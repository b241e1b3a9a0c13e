package dev.corrosion.protocol;

import dev.corrosion.fuzz.Fuzzing;
import org.junit.jupiter.api.Test;

class WireFuzzTest {

    @Test
    void acceptsOrRejectsArbitraryBytesWithinBudget() {
        Fuzzing.run(
                "wire",
                WireTest.messages()
                        .map(message -> Wire.payload(message).complete())
                        .toList(),
                WireFuzz::fuzzerTestOneInput);
    }
}
