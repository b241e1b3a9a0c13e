package dev.corrosion.dns.message;

import io.netty.buffer.ByteBuf;

/**
 * Writes a response. Records are given as bytes without their owner, so that they can be prepared: type, class, time to
 * live, length and data. Not thread-safe.
 */
public final class ResponseWriter {

    /** Size that this server can receive by UDP. */
    private static final int RECEIVE_BYTES = 1232;

    private static final int OPT_BYTES = 11;
    private static final int POINTER = 0xC000;
    private static final int POINTER_BYTES = 2;
    private static final int MAX_POINTER = 0x3FFF;
    private static final int CODE_BITS = 4;
    private static final int SECURE = 0x8000;

    private static final int FLAGS = 2;
    private static final int ANSWERS = 6;
    private static final int AUTHORITIES = 8;
    private static final int ADDITIONALS = 10;

    private final ByteBuf out;
    private final Query query;
    private final int start;
    private final int end;
    private int flags;

    /**
     * Begins a response with the question.
     *
     * @param out buffer to which the response is added
     * @param maxBytes maximum size of the response
     */
    public ResponseWriter(ByteBuf out, Query query, int maxBytes) {
        this.out = out;
        this.query = query;
        this.start = out.writerIndex();
        this.end = start + maxBytes - (query.edns().present() ? OPT_BYTES : 0);
        this.flags =
                Query.RESPONSE | (query.flags() & (Query.OPCODE | Query.RECURSION_DESIRED | Query.CHECKING_DISABLED));
        out.writeShort(query.id());
        out.writeShort(0); // see finish()
        out.writeShort(query.question().length == 0 ? 0 : 1);
        out.writeZero(6);
        out.writeBytes(query.question());
    }

    public void authoritative() {
        flags |= Query.AUTHORITATIVE;
    }

    public void recursionAvailable() {
        flags |= Query.RECURSION_AVAILABLE;
    }

    /** Tells the client that the answer is not complete, so that it asks again by TCP. */
    public void truncated() {
        flags |= Query.TRUNCATED;
    }

    /**
     * Adds a record with the name of the question to the answer.
     *
     * @return false if it does not fit; nothing was added then
     */
    public boolean answer(byte[] record) {
        return add(ANSWERS, Query.HEADER_BYTES, record);
    }

    /** Adds a record to the authority section if it fits. Its name is the question's without the first bytes. */
    public void authority(int skippedBytes, byte[] record) {
        add(AUTHORITIES, Query.HEADER_BYTES + skippedBytes, record);
    }

    /**
     * Adds a record to the additional section.
     *
     * @param nameOffset offset in the response at which its name has been written
     * @return false if it does not fit; nothing was added then
     */
    public boolean additional(int nameOffset, byte[] record) {
        return add(ADDITIONALS, nameOffset, record);
    }

    /** Returns the length of the response so far, which is the offset of the next record. */
    public int length() {
        return out.writerIndex() - start;
    }

    private boolean add(int section, int nameOffset, byte[] record) {
        if (nameOffset > MAX_POINTER || out.writerIndex() + POINTER_BYTES + record.length > end) {
            return false;
        }
        out.writeShort(POINTER | nameOffset);
        out.writeBytes(record);
        out.setShort(start + section, out.getUnsignedShort(start + section) + 1);
        return true;
    }

    /** Ends the response. */
    public void finish(int code) {
        if (query.edns().present()) {
            out.writeByte(0);
            out.writeShort(RecordType.OPT);
            out.writeShort(RECEIVE_BYTES);
            out.writeByte(code >> CODE_BITS);
            out.writeByte(0); // version
            out.writeShort(query.edns().secure() ? SECURE : 0);
            out.writeShort(0);
            out.setShort(start + ADDITIONALS, out.getUnsignedShort(start + ADDITIONALS) + 1);
        }
        out.setShort(start + FLAGS, flags | (code & ((1 << CODE_BITS) - 1)));
    }
}
