package dev.corrosion;

import org.jspecify.annotations.Nullable;

/** An operation of Corrosion has failed. The message says why and, where possible, what to do. */
public class CorrosionException extends RuntimeException {

    public CorrosionException(String message) {
        super(message);
    }

    public CorrosionException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
