package dev.corrosion.postgres.server;

import dev.corrosion.postgres.protocol.Message;
import dev.corrosion.postgres.type.PgException;

/** Format of each value, text or binary: none for all as text, one for all, or one for each. */
@SuppressWarnings("ArrayRecordComponent") // never compared
record Formats(int... codes) {

    static final Formats TEXT = new Formats();

    /** Reads the number of codes and the codes. */
    static Formats read(Message message) {
        int[] codes = new int[message.readShort()];
        for (int i = 0; i < codes.length; i++) {
            codes[i] = message.readShort();
            if (codes[i] > 1) {
                throw new PgException("22023", "the format must be 0 (text) or 1 (binary), not " + codes[i]);
            }
        }
        return codes.length == 0 ? TEXT : new Formats(codes);
    }

    /** @throws PgException if there are codes for another number of values */
    void requireFits(int values, String what) {
        if (codes.length > 1 && codes.length != values) {
            throw new PgException(
                    "08P01", "Bind has " + codes.length + ' ' + what + " formats but " + values + " values");
        }
    }

    boolean isBinary(int index) {
        return codes.length > 0 && codes[codes.length == 1 ? 0 : index] == 1;
    }
}
