package dev.corrosion.transport.quic.socket;

/** Application error codes (RFC 9000 section 20.2) with which links and streams are closed. */
public enum ErrorCode {
    /** The node stops, or the link is not needed. */
    NORMAL(0),
    /** The peer is not allowed to connect; the reason text has the cause. */
    REFUSED(1),
    /** The peer violated the protocol. */
    PROTOCOL(2),
    /** A newer link to the same peer exists. */
    REPLACED(3),
    /** A limit on links or exchanges is reached. */
    BUSY(4),
    /** Nothing was received for too long. */
    TIMEOUT(5),
    /** The requester does not need the response any longer. */
    CANCELLED(6);

    private final int code;

    ErrorCode(int code) {
        this.code = code;
    }

    /** Returns the code on the wire. */
    public int code() {
        return code;
    }
}
