package dev.corrosion;

/** Receives every duration that a node measures, for example for meters. */
@FunctionalInterface
@Internal
public interface CorrosionObserver {

    /**
     * Called with a measured duration, on the thread that did the work, often the writer thread. Must not block and
     * should take less than a microsecond. Exceptions are logged and otherwise ignored.
     *
     * @param nanos not negative
     */
    void took(Timing what, long nanos);

    /** Called when a counter of a table first counts, since that table may be newer than the observer. Must not block. */
    default void counted(NodeMetric counter) {}
}
