package dev.corrosion.benchmarks.subscription;

import com.sun.management.ThreadMXBean;
import dev.corrosion.internal.Pool;
import java.lang.management.ManagementFactory;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/**
 * Measures the CPU time of the threads of this process by group. Excludes internal threads of the JVM, such as those for compilation
 * and garbage collection. Not thread-safe.
 */
final class SubscriptionThreads {

    /** Group of threads. */
    enum Group {
        /** The calling thread. */
        CALLER,
        WRITER,
        /** The threads of all pools. In this benchmark, they maintain the results and call the subscribers. */
        SUBSCRIPTIONS,
        OTHERS;

        String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    /** Groups by thread ID. */
    private final Map<Long, Group> groups = new HashMap<>();

    /** Returns the CPU time in nanoseconds by group, without threads that have ended. */
    Map<Group, Long> cpu() {
        long[] ids = THREADS.getAllThreadIds();
        long[] times = THREADS.getThreadCpuTime(ids);
        Map<Group, Long> sums = new EnumMap<>(Group.class);
        for (int i = 0; i < ids.length; i++) {
            if (times[i] > 0) {
                sums.merge(groups.computeIfAbsent(ids[i], SubscriptionThreads::group), times[i], Long::sum);
            }
        }
        return sums;
    }

    private static Group group(long id) {
        if (id == Thread.currentThread().getId()) {
            return Group.CALLER;
        }
        var thread = THREADS.getThreadInfo(id);
        String name = thread == null ? "" : thread.getThreadName();
        if (name.equals("corrosion-writer")) {
            return Group.WRITER;
        }
        return name.equals(Pool.IDLE) || name.startsWith("corrosion-subscri") ? Group.SUBSCRIPTIONS : Group.OTHERS;
    }
}
