package dev.corrosion.internal;

import java.util.Objects;
import java.util.function.Supplier;

/**
 * The database for which a thread works. A {@link NodeLog} puts its name before each message, since Spring Boot's pattern shows no
 * MDC and cuts the names of threads. A {@link Pool} and a thread of {@link Threads} keep the context in which they were created.
 */
public record LogContext(String prefix) {

    /** That of the global database, and of code that belongs to no database. */
    static final LogContext NONE = new LogContext("");

    /** Has only strings, which cannot keep the classes of a WAR. */
    private static final ThreadLocal<String> PREFIX = new ThreadLocal<>();

    public static LogContext of(String database) {
        return new LogContext("[database " + database + "] ");
    }

    public static LogContext current() {
        return new LogContext(Objects.requireNonNullElse(PREFIX.get(), ""));
    }

    /** Returns the pattern of a line of this thread. */
    static String prefixed(String format) {
        String prefix = PREFIX.get();
        return prefix == null || prefix.isEmpty() ? format : prefix.concat(format);
    }

    /** Returns the work of a new thread, which has the context of the present one. */
    public static Runnable inherited(Runnable work) {
        LogContext context = current();
        return () -> context.run(work);
    }

    void enter() {
        PREFIX.set(prefix);
    }

    public <T> T call(Supplier<T> work) {
        LogContext former = current();
        enter();
        try {
            return work.get();
        } finally {
            former.enter();
        }
    }

    public void run(Runnable work) {
        call(() -> {
            work.run();
            return true;
        });
    }
}
