package dev.corrosion.tls;

import org.jspecify.annotations.Nullable;

/** Signals invalid input of the user. The message contains the remedy. */
final class UsageException extends RuntimeException {

    UsageException(String message) {
        super(message);
    }

    UsageException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
