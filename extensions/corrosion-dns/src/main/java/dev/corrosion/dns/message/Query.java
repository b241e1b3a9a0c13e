package dev.corrosion.dns.message;

import java.util.List;

/**
 * A query, as far as it matters for the answer.
 *
 * @param id chosen by the client
 * @param flags second word of the header
 * @param problem {@link ResponseCode#NO_ERROR}, or why the query cannot be answered
 * @param question the question as it was received, or an empty array if it is malformed
 * @param labels the name in the question, in lower case, without the root
 * @param type the type in the question
 * @param dnsClass the class in the question
 * @param edns the client's EDNS options, or {@link Edns#NONE}
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record Query(
        int id, int flags, int problem, byte[] question, List<String> labels, int type, int dnsClass, Edns edns) {

    /** Length of the header of every message. */
    public static final int HEADER_BYTES = 12;

    static final int RESPONSE = 0x8000;
    static final int OPCODE = 0x7800;
    static final int AUTHORITATIVE = 0x0400;
    static final int TRUNCATED = 0x0200;
    static final int RECURSION_DESIRED = 0x0100;
    static final int RECURSION_AVAILABLE = 0x0080;
    static final int CHECKING_DISABLED = 0x0010;

    /**
     * What the client says in an OPT record.
     *
     * @param present whether there is one; only then may the response have one
     * @param payloadBytes size of the UDP packets that the client can receive
     * @param secure the flag DO, which the response repeats
     */
    public record Edns(boolean present, int payloadBytes, boolean secure) {

        /** Size of UDP packets that every client can receive. */
        public static final int MIN_PAYLOAD_BYTES = 512;

        static final Edns NONE = new Edns(false, MIN_PAYLOAD_BYTES, false);
    }
}
