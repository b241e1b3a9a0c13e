package dev.corrosion.http;

/** Thrown if the body of a request cannot be read. */
public final class RequestBodyException extends RuntimeException {

    private static final int TOO_SLOW = 408;
    private static final int TOO_LARGE = 413;

    private final int status;

    private RequestBodyException(int status, String message) {
        super(message, null, false, false);
        this.status = status;
    }

    /**
     * Returns an exception for a body that is too large, with status 413.
     *
     * @param maxBytes the limit
     */
    public static RequestBodyException tooLarge(long maxBytes) {
        return new RequestBodyException(
                TOO_LARGE, "the body exceeds the limit of " + maxBytes + " bytes: split the request");
    }

    /** Returns an exception for a body that was not received in time or whose connection was closed, with status 408. */
    public static RequestBodyException incomplete() {
        return new RequestBodyException(TOO_SLOW, "timeout while reading the body");
    }

    /** Returns an exception for a connection with too many unfinished bodies, with status 503. */
    public static RequestBodyException tooMany() {
        return new RequestBodyException(
                ApiException.UNAVAILABLE,
                "too many unfinished request bodies on this connection: complete some of them first");
    }

    /** Returns the HTTP status code. */
    public int status() {
        return status;
    }
}
