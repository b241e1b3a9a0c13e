package dev.corrosion.transport.quic.frame;

/** Limits the memory that incomplete frames of several streams take together. Event loop only. */
public final class ByteBudget {

    private final long bytes;
    private long reserved;

    public ByteBudget(long bytes) {
        this.bytes = bytes;
    }

    /** Returns a budget without a limit. */
    static ByteBudget unlimited() {
        return new ByteBudget(Long.MAX_VALUE);
    }

    /** Reserves bytes. Returns false and reserves nothing if too few are left. */
    boolean reserve(int count) {
        if (count > bytes - reserved) {
            return false;
        }
        reserved += count;
        return true;
    }

    void release(int count) {
        reserved -= count;
    }
}
