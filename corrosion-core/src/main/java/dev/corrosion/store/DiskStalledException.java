package dev.corrosion.store;

import dev.corrosion.CorrosionException;
import java.nio.file.Path;

/** A caller has stopped waiting for a disk that does not answer. Work that has begun goes on when the disk recovers. */
final class DiskStalledException extends CorrosionException {

    private static final long serialVersionUID = 1;

    DiskStalledException(Path file) {
        super(describe(file));
    }

    static String describe(Path file) {
        return "the disk of " + file + " does not answer; check its volume";
    }
}
