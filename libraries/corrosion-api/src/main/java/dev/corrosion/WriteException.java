package dev.corrosion;

import org.jspecify.annotations.Nullable;

/** A transaction failed and was rolled back. */
public class WriteException extends CorrosionException {

    private final int statementIndex;

    /** @param statementIndex index of the failed statement, starting with 0; -1 if none of them failed */
    public WriteException(String message, int statementIndex, @Nullable Throwable cause) {
        super(message, cause);
        this.statementIndex = statementIndex;
    }

    /** Returns the index of the failed statement, starting with 0; -1 if none of them failed. */
    public int statementIndex() {
        return statementIndex;
    }
}
