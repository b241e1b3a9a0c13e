package dev.corrosion.protocol;

import dev.corrosion.feature.Software;
import dev.corrosion.fuzz.Budget;
import dev.corrosion.protocol.message.Message;
import java.util.Arrays;

/** Decodes arbitrary bytes as a message. */
public final class WireFuzz {

    /** Maximum length of the exception message, since it is logged. */
    private static final int MAX_EXPLANATION = 1000;

    private WireFuzz() {}

    /** Called by Jazzer, which requires this name. */
    public static void fuzzerTestOneInput(byte[] input) {
        Budget.check(input.length, () -> decode(input));
    }

    private static void decode(byte[] input) {
        Message message;
        try {
            message = Wire.decode(input);
        } catch (ProtocolException e) {
            String explanation = String.valueOf(e.getMessage());
            if (explanation.isBlank() || explanation.length() > MAX_EXPLANATION) {
                throw new AssertionError("missing or too long explanation: " + explanation, e);
            }
            return;
        }
        byte[] once = Wire.encode(message, Software.current());
        Message again = Wire.decode(once);
        if (!again.equals(message) || again.hashCode() != message.hashCode()) {
            throw new AssertionError("message changes when encoded and decoded: " + message + " becomes " + again);
        }
        if (!Arrays.equals(once, Wire.encode(again, Software.current()))) {
            throw new AssertionError("encoding is not deterministic: " + message);
        }
    }
}
