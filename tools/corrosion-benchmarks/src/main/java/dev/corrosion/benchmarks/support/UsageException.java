package dev.corrosion.benchmarks.support;

import org.jspecify.annotations.Nullable;

/** Thrown for invalid command line arguments. */
public final class UsageException extends RuntimeException {

    public UsageException(String message) {
        this(message, null);
    }

    public UsageException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
