package dev.corrosion.internal;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/** Creates threads, and waits for them. Only the {@link #lasting} ones keep an application from ending. */
public final class Threads {

    static {
        Errors.prepare();
    }

    private Threads() {}

    /** Reactor reports failed tasks here, too. */
    private static void uncaught(Thread thread, Throwable failure) {
        Errors.survive(failure);
    }

    /** Returns a thread that has not been started. */
    public static Thread daemon(String name, Runnable task) {
        return daemon(new Thread(LogContext.inherited(task), name));
    }

    /** Gives a thread that has not been started the settings of the others. */
    public static Thread daemon(Thread thread) {
        thread.setDaemon(true);
        thread.setUncaughtExceptionHandler(Threads::uncaught);
        return thread;
    }

    public static ThreadFactory named(String name) {
        return task -> daemon(name, task);
    }

    /** Returns a factory of threads that keep the JVM alive. */
    public static ThreadFactory lasting(String name) {
        AtomicInteger count = new AtomicInteger();
        return task -> {
            Thread thread = new Thread(task, name + "-" + count.incrementAndGet());
            thread.setDaemon(false);
            thread.setUncaughtExceptionHandler(Threads::uncaught);
            return thread;
        };
    }

    /** Returns a factory of threads that serve the whole process, and so inherit nothing from the one that starts them. */
    static ThreadFactory shared(String name) {
        return task -> {
            Thread thread = daemon(new LargeThread(name, task));
            thread.setContextClassLoader(null);
            return thread;
        };
    }

    /**
     * Runs a task on a thread that ends with it, and returns its result or throws its exception. Netty leaves a thread local on each
     * thread that creates a channel. On a thread of a servlet container, that would keep the classes of a WAR after its end.
     */
    public static <T> T onOwnThread(String name, Supplier<T> task) {
        return join(CompletableFuture.supplyAsync(task, run -> daemon(name, run).start()));
    }

    /** Returns the result of a task of another thread, or throws its exception. */
    public static <T> T join(CompletableFuture<T> result) {
        try {
            return result.join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    /** Returns whether the result has come in time. Keeps an interrupt for the caller, since an application may stop because of one. */
    public static boolean await(Future<?> result, long millis) {
        boolean interrupted = Thread.interrupted();
        try {
            result.get(millis, TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException | InterruptedException e) {
            interrupted |= e instanceof InterruptedException;
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
        return result.isDone();
    }

    /** Waits until the thread has ended. If the caller is interrupted, its interrupt flag is set on return. */
    public static void awaitEnd(Thread thread) {
        boolean interrupted = false;
        while (thread.isAlive()) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Waits for an executor that has been shut down. Interrupts its tasks if they take longer, or if the caller is interrupted. */
    public static void awaitOrInterrupt(ExecutorService executor, long seconds) {
        try {
            if (!executor.awaitTermination(seconds, TimeUnit.SECONDS)) {
                executor.shutdownNow();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            executor.shutdownNow();
        }
    }

    /**
     * Interrupts the tasks of an executor and waits for their end.
     *
     * @param late runs if they do not end in time
     */
    public static void stop(ExecutorService executor, long seconds, Runnable late) {
        executor.shutdownNow();
        try {
            if (!executor.awaitTermination(seconds, TimeUnit.SECONDS)) {
                late.run();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
