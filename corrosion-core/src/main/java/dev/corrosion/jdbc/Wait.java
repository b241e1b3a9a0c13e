package dev.corrosion.jdbc;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Limits of a wait for the writer.
 *
 * @param cancelled completes when the caller stops waiting
 */
record Wait(Duration timeout, CompletableFuture<?> cancelled) {

    static Wait upTo(Duration timeout) {
        return new Wait(timeout, new CompletableFuture<>());
    }
}
