package dev.corrosion.http;

/**
 * Signals that a stream was interrupted: the node is shutting down, the client was too slow, or the query can no longer be
 * followed. Servers have to abort the response, since clients resume only after a failure and not after a regular end.
 */
public final class UnfinishedStreamException extends RuntimeException {

    public UnfinishedStreamException() {
        super("stream interrupted", null, false, false);
    }
}
