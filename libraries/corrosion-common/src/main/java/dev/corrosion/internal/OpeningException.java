package dev.corrosion.internal;

import dev.corrosion.CorrosionException;
import org.jspecify.annotations.Nullable;

/** The node cannot be opened, for a reason that has a known remedy. */
public final class OpeningException extends CorrosionException {

    /** What has to be corrected. */
    public enum Reason {
        NO_ADDRESS_IN_NETWORK,
        DATABASE_IN_USE,
        NATIVE_LIBRARY,
        MUSL,
        CERTIFICATES
    }

    private final Reason reason;

    public OpeningException(Reason reason, String message) {
        this(reason, message, null);
    }

    public OpeningException(Reason reason, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.reason = reason;
    }

    public Reason reason() {
        return reason;
    }
}
