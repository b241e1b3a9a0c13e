package dev.corrosion;

import org.jspecify.annotations.Nullable;

/** A schema cannot be applied. The database is unchanged. */
public class SchemaException extends CorrosionException {

    public SchemaException(String message) {
        super(message);
    }

    public SchemaException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
