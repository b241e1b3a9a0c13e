package dev.corrosion.console.autoconfigure;

import dev.corrosion.CorrosionException;

/** Thrown if the console is enabled but cannot be served. */
final class ConsoleUnavailableException extends CorrosionException {

    ConsoleUnavailableException(String message) {
        super(message);
    }
}
