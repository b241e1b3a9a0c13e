package dev.corrosion.http;

import dev.corrosion.internal.access.RefusedException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Thrown if a request cannot be served; converted to an error response. */
public final class ApiException extends RuntimeException {

    static final int BAD_REQUEST = 400;
    static final int UNAUTHORIZED = 401;
    static final int FORBIDDEN = 403;
    static final int NOT_FOUND = 404;
    static final int METHOD_NOT_ALLOWED = 405;
    static final int TOO_SLOW = 408;
    static final int TOO_LARGE = 413;
    static final int UNSUPPORTED_MEDIA_TYPE = 415;
    static final int MISDIRECTED = 421;
    static final int FAILED = 500;
    static final int UNAVAILABLE = 503;

    /** Seconds after which clients may retry. */
    private static final String RETRY_AFTER = "1";

    private final int status;
    private final Map<String, String> headers;

    private ApiException(int status, Map<String, String> headers, String message, @Nullable Throwable cause) {
        // without a stack trace, which would be costly: clients can cause this exception at any rate
        super(message, cause, false, false);
        this.status = status;
        this.headers = headers;
    }

    ApiException(int status, String message) {
        this(status, Map.of(), message, null);
    }

    ApiException(int status, String message, Throwable cause) {
        this(status, Map.of(), message, cause);
    }

    /** Returns an exception for a malformed or invalid request, with status 400. */
    public static ApiException badRequest(String message) {
        return new ApiException(BAD_REQUEST, message);
    }

    /** Returns an exception for a request without a valid access token, with status 401. */
    public static ApiException unauthorized(String message) {
        return new ApiException(UNAUTHORIZED, Map.of("www-authenticate", "Bearer"), message, null);
    }

    /** Returns an exception for a request that its client may not make, with status 403. */
    public static ApiException forbidden(String message) {
        return new ApiException(FORBIDDEN, message);
    }

    /** Returns an exception for an unknown path or resource, with status 404. */
    public static ApiException notFound(String message) {
        return new ApiException(NOT_FOUND, message);
    }

    /**
     * Returns an exception for a request whose path does not support its method, with status 405.
     *
     * @param allowed the supported method, or several separated by commas
     */
    public static ApiException methodNotAllowed(String allowed) {
        return new ApiException(
                METHOD_NOT_ALLOWED, Map.of("allow", allowed), "method not allowed: use " + allowed, null);
    }

    /** Returns an exception for a body that exceeds a limit, with status 413. */
    public static ApiException bodyTooLarge(long maxBytes) {
        return new ApiException(TOO_LARGE, "the body exceeds the limit of " + maxBytes + " bytes: split the request");
    }

    /** Returns an exception for a body that was not received in time or whose connection was closed, with status 408. */
    public static ApiException bodyIncomplete() {
        return new ApiException(TOO_SLOW, "timeout while reading the body");
    }

    /** Returns an exception for a request that may be repeated later, with status 503. */
    public static ApiException overloaded(String message) {
        return new ApiException(UNAVAILABLE, Map.of("retry-after", RETRY_AFTER), message, null);
    }

    static ApiException of(RefusedException e) {
        String message = String.valueOf(e.getMessage());
        return switch (e.reason()) {
            case FORBIDDEN -> forbidden(message);
            case INVALID -> new ApiException(BAD_REQUEST, Map.of(), message, e.getCause());
            case UNAVAILABLE -> overloaded(message);
            case FAILED -> new ApiException(FAILED, Map.of(), message, e.getCause());
        };
    }

    /** Runs a check of permissions for code that expects this exception. */
    static void check(Runnable check) {
        try {
            check.run();
        } catch (RefusedException e) {
            throw of(e);
        }
    }

    /** Returns the HTTP status code. */
    public int status() {
        return status;
    }

    Map<String, String> headers() {
        return headers;
    }

    String reason() {
        return String.valueOf(getMessage());
    }
}
