package dev.corrosion.benchmarks.support;

import org.jspecify.annotations.Nullable;

/** Thrown if a benchmark cannot be completed. */
public final class BenchmarkException extends RuntimeException {

    private static final long serialVersionUID = 1;

    public BenchmarkException(String message) {
        this(message, null);
    }

    public BenchmarkException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
