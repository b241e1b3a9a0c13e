package dev.corrosion.crdt;

import dev.corrosion.CorrosionException;
import org.jspecify.annotations.Nullable;

/**
 * A change that cannot be merged here: it has a malformed key, or is of a version of this actor that it never wrote. A repair or a
 * merge of single changes also fails for an unknown table or column, and for a constraint.
 */
public class MergeException extends CorrosionException {

    public MergeException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
