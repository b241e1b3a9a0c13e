package dev.corrosion.internal;

import dev.corrosion.CorrosionException;
import org.jspecify.annotations.Nullable;

/** A transaction was committed, but is not known to be on disk. It is no {@link dev.corrosion.WriteException}, which means a rollback. */
public final class UnflushedWriteException extends CorrosionException {

    private static final String BEGINNING = "the outcome of the write is unknown: ";

    public UnflushedWriteException(String reason, @Nullable Throwable cause) {
        super(
                BEGINNING + "it was committed, but " + reason
                        + ". Queries see it, but it is lost unless it reaches the disk. Once the node is healthy, check"
                        + " whether the write is there before you repeat it",
                cause);
    }

    /** Recognizes this failure of an agent by its text, since released clients know no further kind of error. */
    public static boolean isReportedBy(Throwable failure) {
        return String.valueOf(failure.getMessage()).startsWith(BEGINNING);
    }
}
