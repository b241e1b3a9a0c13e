package dev.corrosion.store.sqlite;

import dev.corrosion.CorrosionException;
import org.jspecify.annotations.Nullable;

/** The database is closed, or its writer thread has failed. Nothing was written, and a retry cannot succeed. */
public class DatabaseClosedException extends CorrosionException {

    public DatabaseClosedException(String message) {
        this(message, null);
    }

    public DatabaseClosedException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
