package dev.corrosion.internal;

import dev.corrosion.CorrosionException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** The node cannot be opened, for a reason that has a known remedy. */
public final class OpeningException extends CorrosionException {

    /** What has to be corrected. */
    public enum Reason {
        INVALID_ADDRESS,
        NO_ADDRESS_IN_NETWORK,
        DATABASE_IN_USE,
        DAMAGED,
        NATIVE_LIBRARY,
        UNSAFE_SQLITE,
        NO_CORE,
        MUSL,
        CERTIFICATES
    }

    private final Reason reason;
    private @Nullable String directory;

    public OpeningException(Reason reason, String message) {
        this(reason, message, null);
    }

    public OpeningException(Reason reason, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.reason = reason;
    }

    /** Returns the exception for a damaged database that cannot heal. */
    public static OpeningException damaged(Path database, String message) {
        OpeningException damaged = new OpeningException(Reason.DAMAGED, message);
        damaged.directory = database.resolveSibling("").toString();
        return damaged;
    }

    /** Returns the directory of the damaged database; null for other reasons. */
    public @Nullable String directory() {
        return directory;
    }

    public Reason reason() {
        return reason;
    }
}
