package dev.corrosion.postgres.server;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** Prepared statement with its parameters, and its result after it was run. Not thread-safe. */
final class Portal {

    private final Prepared prepared;
    private final List<@Nullable Object> parameters;
    private final Formats formats;
    private final int size;
    private @Nullable Result result;

    /**
     * Creates a portal.
     *
     * @param formats formats of the result columns
     * @param size size of the parameters in bytes
     */
    Portal(Prepared prepared, List<@Nullable Object> parameters, Formats formats, int size) {
        this.prepared = prepared;
        this.parameters = parameters;
        this.formats = formats;
        this.size = size;
    }

    Prepared prepared() {
        return prepared;
    }

    List<@Nullable Object> parameters() {
        return parameters;
    }

    Formats formats() {
        return formats;
    }

    int size() {
        return size;
    }

    /** Whether it has a result of which rows are left. */
    boolean isOpen() {
        return result != null && result.isOpen();
    }

    @Nullable Result result() {
        return result;
    }

    void setResult(Result started) {
        result = started;
    }

    void close() {
        if (result != null) {
            result.close();
        }
    }
}
