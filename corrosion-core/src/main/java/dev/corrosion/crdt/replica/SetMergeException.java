package dev.corrosion.crdt.replica;

import dev.corrosion.CorrosionException;

/** A {@link SetMerge} cannot go on. The transaction must be rolled back, and its changes merged row by row. */
public final class SetMergeException extends CorrosionException {

    public SetMergeException(String reason) {
        super(reason);
    }
}
