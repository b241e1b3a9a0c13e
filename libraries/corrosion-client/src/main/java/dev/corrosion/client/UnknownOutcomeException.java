package dev.corrosion.client;

import dev.corrosion.CorrosionException;

/** A transaction was sent to an agent, but no answer has arrived, or its flush has not. It may have been committed, or may still be. */
public final class UnknownOutcomeException extends CorrosionException {
    public UnknownOutcomeException(String message, Throwable cause) {
        super(message, cause);
    }
}
