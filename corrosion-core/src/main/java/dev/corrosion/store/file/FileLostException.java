package dev.corrosion.store.file;

import dev.corrosion.CorrosionException;

/** The file of an open database was deleted, moved, replaced or overwritten, or another node has opened it. */
public final class FileLostException extends CorrosionException {

    FileLostException(String message) {
        super(message);
    }

    FileLostException(String message, Throwable cause) {
        super(message, cause);
    }
}
