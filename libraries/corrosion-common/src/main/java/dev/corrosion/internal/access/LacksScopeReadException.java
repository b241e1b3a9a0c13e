package dev.corrosion.internal.access;

import dev.corrosion.CorrosionException;

/** An agent has refused a client because its token may not read. */
public final class LacksScopeReadException extends CorrosionException {

    public LacksScopeReadException(String message) {
        super(message);
    }
}
