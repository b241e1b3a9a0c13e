package dev.corrosion.store.sqlite;

import dev.corrosion.internal.LargeThread;
import dev.corrosion.internal.Threads;
import java.sql.SQLException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Gives a call of SQLite the stack that it needs. SQLite recurses without looking at the stack, and an overflow in native code ends the
 * process. Its limits cannot prevent that: they multiply, and the stack of an application's thread may have any size.
 */
final class NativeStack {

    interface Call<T extends @Nullable Object> {
        T run() throws SQLException;
    }

    /** What any native call finds: with less, the JVM throws a {@link StackOverflowError} before the call. */
    private static final int GUARANTEED = 64 << 10;

    /** Most that is looked for on a thread of unknown size, whose stack takes that much memory afterwards. */
    static final int MAX_PROBED = 384 << 10;

    /** Allows for later calls of a thread being deeper than the one that has probed. */
    private static final int PROBE_MARGIN = 32 << 10;

    /** Least size of a frame of {@link #descend}. */
    private static final int FRAME_BYTES = 32 * Long.BYTES;

    /** Allows for platforms with larger frames. Only the used part of a stack takes memory. */
    private static final int RESERVE = 4;

    /** What a large thread has room for. That includes all that SQLite needs after it has compiled a statement. */
    static final int LARGE = LargeThread.STACK_BYTES / RESERVE;

    /** Most that a statement gets. */
    static final int MAX = 64 << 20;

    private static final Executor LARGE_HELPERS = helpers(LARGE);
    private static final Executor LARGEST_HELPERS = helpers(MAX);

    /** The most that a thread was found to have, and the least that it lacks, and how often it has lacked that. An array keeps no class of a WAR alive. */
    private static final ThreadLocal<int[]> PROBED = ThreadLocal.withInitial(NativeStack::unprobed);

    /** Virtual threads are many and short-lived, and all run on carriers of one size. */
    private static final int[] PROBED_CARRIERS = unprobed();

    private NativeStack() {}

    /** Has at most one thread for each connection. They end soon, which frees their stacks. */
    private static Executor helpers(long room) {
        ThreadFactory threads = task -> Threads.daemon(new LargeThread("corrosion-deep-sql", task, RESERVE * room));
        return new ThreadPoolExecutor(0, Integer.MAX_VALUE, 1, TimeUnit.SECONDS, new SynchronousQueue<>(), threads);
    }

    private static int[] unprobed() {
        return new int[] {GUARANTEED, MAX_PROBED + 1, 0};
    }

    /** Returns whether the current thread has room for a call that needs this much. */
    static boolean has(long bytes) {
        if (bytes <= GUARANTEED || (bytes <= LARGE && Thread.currentThread() instanceof LargeThread)) {
            return true;
        }
        boolean virtual = Thread.currentThread().getClass().getName().equals("java.lang.VirtualThread");
        int[] probed = virtual ? PROBED_CARRIERS : PROBED.get();
        // The frames of the probe shrink to less than half when it is compiled, so a failed one is repeated, ever more
        // rarely.
        if (bytes > probed[0] && bytes <= MAX_PROBED && (bytes < probed[1] || Integer.bitCount(++probed[2]) == 1)) {
            try {
                descend((bytes - GUARANTEED + PROBE_MARGIN) / FRAME_BYTES, new long[32]);
                probed[0] = (int) bytes;
            } catch (StackOverflowError e) {
                probed[1] = Math.min(probed[1], (int) bytes);
            }
        }
        return bytes <= probed[0];
    }

    /** Java does not tell the size of a stack. Any compiler must keep these values in the frame, since the call may change the array. */
    private static long descend(long frames, long[] v) {
        long a0 = v[0], a1 = v[1], a2 = v[2], a3 = v[3], a4 = v[4], a5 = v[5], a6 = v[6], a7 = v[7];
        long b0 = v[8], b1 = v[9], b2 = v[10], b3 = v[11], b4 = v[12], b5 = v[13], b6 = v[14], b7 = v[15];
        long c0 = v[16], c1 = v[17], c2 = v[18], c3 = v[19], c4 = v[20], c5 = v[21], c6 = v[22], c7 = v[23];
        long d0 = v[24], d1 = v[25], d2 = v[26], d3 = v[27], d4 = v[28], d5 = v[29], d6 = v[30], d7 = v[31];
        v[(int) (frames & 31)] = frames;
        long x = frames == 0 ? 0 : descend(frames - 1, v);
        x = (((((((x * a0) ^ a1) * a2) ^ a3) * a4) ^ a5) * a6) ^ a7;
        x = (((((((x * b0) ^ b1) * b2) ^ b3) * b4) ^ b5) * b6) ^ b7;
        x = (((((((x * c0) ^ c1) * c2) ^ c3) * c4) ^ c5) * c6) ^ c7;
        return (((((((x * d0) ^ d1) * d2) ^ d3) * d4) ^ d5) * d6) ^ d7;
    }

    /** Runs a call on the current thread if that has room, and otherwise on a large one. The caller must not hold the driver's lock. */
    static <T extends @Nullable Object> T run(long bytes, Call<T> call) throws SQLException {
        if (has(bytes)) {
            return call.run();
        }
        CompletableFuture<T> result = new CompletableFuture<>();
        Runnable task = () -> {
            try {
                result.complete(call.run());
            } catch (Throwable e) {
                result.completeExceptionally(e);
            }
        };
        (bytes <= LARGE ? LARGE_HELPERS : LARGEST_HELPERS).execute(task);
        // Like the call itself, the wait ends by an interrupt of the connection, and not of the thread.
        if (result.handle((value, failure) -> failure == null ? result : failure)
                        .join()
                instanceof SQLException e) {
            throw e;
        }
        return Threads.join(result);
    }
}
