package dev.corrosion.http.server;

/**
 * Limits the number of unfinished request bodies of an HTTP/2 connection. Each of them counts as an active request, so without the
 * limit a single connection could block all others. Confined to the event loop of the connection, which all its streams share.
 */
final class Uploads {

    /** Maximum number of unfinished bodies; further requests are rejected with status 503. */
    static final int MAX = 32;

    private int open;

    /** Registers a body. Returns false if the limit is reached. */
    boolean begin() {
        if (open == MAX) {
            return false;
        }
        open++;
        return true;
    }

    void end() {
        open--;
    }
}
