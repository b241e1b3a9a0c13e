package dev.corrosion.internal;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Finds the threads of a {@link Pool} that code of the application blocks. A thread that computes or waits for the processor must not
 * count, since more threads would slow it down. Guarded by the pool.
 */
final class BlockedThreads {

    /** Threads that a pool adds at most, one for each that is blocked. */
    static final int MAX_REPLACED = 250;

    static final long LOOK_MILLIS = 20;

    private static final List<String> IO_PACKAGES = List.of("sun.nio.ch.", "java.net.", "java.io.");

    /** Looks that must find a task sleeping or waiting. */
    private static final int PARKED_LOOKS = 2;

    /** Looks between two examinations of a task that is not parked. Reading its stack stops all threads for a moment. */
    static final int STACK_LOOKS = 25;

    private final Map<Thread, Integer> looks = new HashMap<>();
    private final Set<Thread> blocked = new HashSet<>();

    void lookAt(List<Thread> running) {
        for (Thread thread : running) {
            if (!blocked.contains(thread) && isBlocked(thread, looks.merge(thread, 1, Integer::sum))) {
                blocked.add(thread);
            }
        }
    }

    private static boolean isBlocked(Thread thread, int look) {
        return switch (thread.getState()) {
            case WAITING, TIMED_WAITING -> look >= PARKED_LOOKS;
            case BLOCKED -> look % STACK_LOOKS == 0;
            default -> look % STACK_LOOKS == 0 && waitsForIo(thread);
        };
    }

    /** A thread that waits for a socket or a pipe has the same state as one that computes. */
    private static boolean waitsForIo(Thread thread) {
        StackTraceElement[] stack = thread.getStackTrace();
        return stack.length > 0
                && stack[0].isNativeMethod()
                && IO_PACKAGES.stream().anyMatch(stack[0].getClassName()::startsWith);
    }

    void taskEnded(Thread thread) {
        if (looks.remove(thread) != null) {
            blocked.remove(thread);
        }
    }

    int count() {
        return blocked.size();
    }
}
