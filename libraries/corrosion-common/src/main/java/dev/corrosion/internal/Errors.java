package dev.corrosion.internal;

import dev.corrosion.CorrosionException;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets Corrosion's threads outlive an {@link Error}, and records that memory has run out on one of them. That can end any task
 * between two steps, and futures, Netty and Reactor hide most such failures. So the record is one for the process, like the heap.
 *
 * <p>A handler must call this class before it allocates anything, which includes the first use of a lambda or a string literal.
 */
public final class Errors {

    private static final Logger log = LoggerFactory.getLogger(Errors.class);

    private static final long PAUSE_NANOS = 200_000_000;
    private static final int MAX_PAUSES = 50;
    private static final int MAX_CAUSES = 20;

    /** The heap has room if this many pieces fit. One large array would need contiguous space. */
    private static final int PIECES = 16;

    private static final int PIECE_BYTES = 64 << 10;

    private static final List<String> HANDLERS = List.of(
            "reactor.core.Exceptions",
            "java.lang.StackTraceElement$HashedModules",
            "ch.qos.logback.classic.spi.ThrowableProxy");

    private static final AtomicLong shortages = new AtomicLong();
    private static volatile @Nullable Throwable lostClass;

    @SuppressWarnings("unused") // keeps the compiler from leaving the allocation out
    private static volatile byte @Nullable [][] probe;

    private Errors() {}

    /** Prepares the classes that handle failures. Their first use would otherwise be on a full heap, where they are lost. */
    static void prepare() {
        note(new Error());
        LockSupport.parkNanos(0);
        for (String name : HANDLERS) {
            try {
                Class.forName(name);
            } catch (ClassNotFoundException | LinkageError e) {
                log.trace("This application does not have {}", name);
            }
        }
    }

    /** Records a failure if it is a lack of memory, or a consequence of one. Does not allocate, block or throw. */
    @SuppressWarnings("StaticAssignmentOfThrowable") // it is shown, not thrown
    public static void note(@Nullable Throwable failure) {
        Throwable cause = failure;
        for (int i = 0; cause != null && i < MAX_CAUSES; i++, cause = cause.getCause()) {
            if (cause instanceof OutOfMemoryError) {
                shortages.incrementAndGet();
            } else if (cause instanceof NoClassDefFoundError && shortages.get() > 0 && lostClass == null) {
                lostClass = cause;
            }
        }
    }

    /** Returns a number that grows whenever memory runs out. */
    public static long shortages() {
        return shortages.get();
    }

    /** Returns the failure to use a class after a lack of memory, which has ended its initializer. Only another JVM can use that class. */
    public static @Nullable Throwable lostClass() {
        return lostClass;
    }

    /** Returns whether a failure or one of its causes matches. */
    public static boolean hasCause(Throwable failure, Predicate<Throwable> test) {
        Throwable cause = failure;
        for (int i = 0; cause != null && i < MAX_CAUSES; i++, cause = cause.getCause()) {
            if (test.test(cause)) {
                return true;
            }
        }
        return false;
    }

    /** Records and logs what a task has thrown, after {@link #awaitRoom}. Never throws. */
    public static void survive(Throwable failure) {
        survive(failure, null);
    }

    /** Like {@link #survive(Throwable)}, and tells a listener of the failure. */
    public static void survive(Throwable failure, @Nullable Consumer<Throwable> listener) {
        awaitRoom(failure);
        try {
            try {
                log.error(
                        LogContext.prefixed("A task of {} has failed"),
                        Thread.currentThread().getName(),
                        failure);
            } finally {
                if (listener != null) {
                    listener.accept(failure);
                }
            }
        } catch (Throwable e) {
            note(e);
        }
    }

    /**
     * Records a failure. If memory has run out, waits until the heap has room, for about 10 s at most: a class that a handler is
     * the first to use would otherwise be lost. Not for threads of the application, which may hold what fills the heap.
     */
    public static void awaitRoom(Throwable failure) {
        note(failure);
        pauseWhileFull(failure);
    }

    /** Returns the exception for an error in code of the application, which counts as a lack of memory only if the heap stays full. */
    public static CorrosionException ofApplication(Error error) {
        pauseWhileFull(error);
        return new CorrosionException("the call ended with " + error, error);
    }

    private static void pauseWhileFull(Throwable failure) {
        for (int i = 0; failure instanceof OutOfMemoryError && i < MAX_PAUSES && !hasRoom(); i++) {
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    /** Runs a step that must not be lost, again and again while memory runs out. Not for threads of the application. */
    public static <T> void insist(Consumer<T> step, T subject) {
        while (true) {
            try {
                step.accept(subject);
                return;
            } catch (OutOfMemoryError e) {
                note(e);
                LockSupport.parkNanos(PAUSE_NANOS);
            }
        }
    }

    private static synchronized boolean hasRoom() {
        try {
            probe = new byte[PIECES][PIECE_BYTES];
            probe = null;
            return true;
        } catch (OutOfMemoryError e) {
            shortages.incrementAndGet();
            return false;
        }
    }
}
