package dev.corrosion.feature;

/** Payloads of any bytes, for tests of transports. */
public final class Payloads {

    private Payloads() {}

    /** Returns a message that every version understands. */
    public static Payload raw(byte[] message) {
        return new Payload() {
            @Override
            public byte[] complete() {
                return message;
            }

            @Override
            public byte[] encodedFor(Software peer) {
                return message;
            }
        };
    }
}
