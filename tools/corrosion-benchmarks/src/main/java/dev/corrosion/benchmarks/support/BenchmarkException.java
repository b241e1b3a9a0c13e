package dev.corrosion.benchmarks.support;

import org.jspecify.annotations.Nullable;

/** Thrown if a benchmark cannot be completed. */
public final class BenchmarkException extends RuntimeException {

    public BenchmarkException(String message) {
        this(message, null);
    }

    public BenchmarkException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
