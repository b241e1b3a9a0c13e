package dev.corrosion.memory;

import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The heap of this process. Code whose memory grows with a request asks here, or through a {@link HeapMeter}. Nothing is
 * refused unless {@link #guard} was called: the heap and the collector of an application are its own business.
 */
public final class Heap {

    public static final long MAX = Runtime.getRuntime().maxMemory();

    private static volatile @Nullable HeapGuard guard;

    private Heap() {}

    /**
     * Refuses requests from now on when the heap is nearly full. For a process that only runs a node.
     *
     * @param clock monotonic nanoseconds
     */
    public static void guard(LongSupplier clock) {
        Runtime runtime = Runtime.getRuntime();
        guard = new HeapGuard(MAX, () -> runtime.totalMemory() - runtime.freeMemory(), runtime::gc, clock);
    }

    static @Nullable HeapGuard current() {
        return guard;
    }

    /** Returns the maximum size of a value that a query computes. Reading it takes several times as much. */
    public static int maxValueBytes() {
        return (int) Math.min(Integer.MAX_VALUE, guard == null ? MAX / 2 : MAX / 16);
    }

    /** Returns the number of refusals so far. */
    public static long refusals() {
        HeapGuard known = guard;
        return known == null ? 0 : known.refusals();
    }

    /**
     * Requires room for more bytes, without reserving it.
     *
     * @throws HeapFullException if there is none
     */
    public static void require(long bytes) {
        try (HeapMeter meter = new HeapMeter()) {
            meter.reserve(bytes);
        }
    }
}
