package dev.corrosion.store.sqlite;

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
public final class NativeStack {

    interface Call<T extends @Nullable Object> {
        T run() throws SQLException;
    }

    /** What any native call finds: with less, the JVM throws a {@link StackOverflowError} before the call. */
    private static final int GUARANTEED = 64 << 10;

    /** Most that is looked for on a thread of unknown size, whose stack takes that much memory afterwards. */
    private static final int MAX_PROBED = 384 << 10;

    /** Allows for later calls of a thread being deeper than the one that has probed. */
    private static final int PROBE_MARGIN = 32 << 10;

    /** Least size of a frame of {@link #descend}. */
    private static final int FRAME_BYTES = 16 * Long.BYTES;

    /** What a large thread has room for. That includes all that SQLite needs after it has compiled a statement. */
    static final int LARGE = 4 << 20;

    /** Most that a statement gets. */
    static final int MAX = 64 << 20;

    /** Allows for platforms with larger frames. Only the used part of a stack takes memory. */
    private static final int RESERVE = 4;

    private static final Executor LARGE_HELPERS = helpers(LARGE);
    private static final Executor LARGEST_HELPERS = helpers(MAX);

    /** The most that a thread was found to have, and the least that it lacks. An array keeps no class of a WAR alive. */
    private static final ThreadLocal<int[]> PROBED = ThreadLocal.withInitial(NativeStack::unprobed);

    /** Virtual threads are many and short-lived, and all run on carriers of one size. */
    private static final int[] PROBED_CARRIERS = unprobed();

    private NativeStack() {}

    /** Has at most one thread for each connection. They end soon, which frees their stacks. */
    private static Executor helpers(int room) {
        ThreadFactory threads = task -> Threads.daemon(new LargeThread("corrosion-deep-sql", task, room));
        return new ThreadPoolExecutor(0, Integer.MAX_VALUE, 1, TimeUnit.SECONDS, new SynchronousQueue<>(), threads);
    }

    private static int[] unprobed() {
        return new int[] {GUARANTEED, MAX_PROBED + 1};
    }

    private static final class LargeThread extends Thread {

        LargeThread(String name, Runnable task, long room) {
            super(null, task, name, RESERVE * room, /* inheritThreadLocals= */ false);
        }
    }

    /** Returns a daemon thread, not started, that runs nearly all statements itself. */
    public static Thread largeThread(String name, Runnable task) {
        return Threads.daemon(new LargeThread(name, task, LARGE));
    }

    static boolean isLarge() {
        return Thread.currentThread() instanceof LargeThread;
    }

    /** Returns whether the current thread has room for a call that needs this much. */
    static boolean has(long bytes) {
        if (bytes <= GUARANTEED || (bytes <= LARGE && isLarge())) {
            return true;
        }
        boolean virtual = Thread.currentThread().getClass().getName().equals("java.lang.VirtualThread");
        int[] probed = virtual ? PROBED_CARRIERS : PROBED.get();
        if (bytes > probed[0] && bytes < probed[1]) {
            try {
                descend((bytes - GUARANTEED + PROBE_MARGIN) / FRAME_BYTES, new long[16]);
                probed[0] = (int) bytes;
            } catch (StackOverflowError e) {
                probed[1] = (int) bytes;
            }
        }
        return bytes <= probed[0];
    }

    /** Java does not tell the size of a stack. Any compiler must keep these values in the frame, since the call may change the array. */
    private static long descend(long frames, long[] v) {
        long a = v[0], b = v[1], c = v[2], d = v[3], e = v[4], f = v[5], g = v[6], h = v[7];
        long i = v[8], j = v[9], k = v[10], l = v[11], m = v[12], n = v[13], o = v[14], p = v[15];
        v[(int) (frames & 15)] = frames;
        long x = frames == 0 ? 0 : descend(frames - 1, v);
        x = (((((((x * a) ^ b) * c) ^ d) * e) ^ f) * g) ^ h;
        return (((((((x * i) ^ j) * k) ^ l) * m) ^ n) * o) ^ p;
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
