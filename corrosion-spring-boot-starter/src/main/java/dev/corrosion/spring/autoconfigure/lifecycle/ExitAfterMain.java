package dev.corrosion.spring.autoconfigure.lifecycle;

import dev.corrosion.Corrosion;
import dev.corrosion.internal.NodeInternals;
import dev.corrosion.internal.Threads;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Fails a job whose {@code main} has returned, if the hand-over fails afterwards. The JVM has then chosen the exit code 0, and only
 * {@link Runtime#halt} can change it. That ends all threads, so this shutdown hook first waits for the others. It leaves the code of
 * {@link System#exit} and of a signal alone.
 */
public final class ExitAfterMain {

    private static final String SHUTDOWN = "java.lang.Shutdown";
    private static final String SERVLET_INITIALIZER =
            "org.springframework.boot.web.servlet.support.SpringBootServletInitializer";
    private static final Set<String> HOOKS_OF_SPRING =
            Set.of("SpringApplicationShutdownHook", "SpringContextShutdownHook");

    /** Longest wait for other hooks. They cannot be told from the threads that they start, which may never end. */
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    /** By database: a later context with the same one hands over what an earlier one has left. */
    private static final Map<Object, Watched> WATCHED = new ConcurrentHashMap<>();

    private static final AtomicBoolean HAS_HOOK = new AtomicBoolean();

    private record Watched(ConfigurableApplicationContext context, NodeInternals node) {

        boolean isSafe() {
            return !context.isActive() && !node.hasHandOverFailed();
        }
    }

    private ExitAfterMain() {}

    /**
     * Call it on the thread that starts the application.
     *
     * @param database null if it is not known
     */
    public static void watch(ConfigurableApplicationContext context, Corrosion global, @Nullable Path database) {
        if (isInServletContainer()) {
            return; // the process is not the application's, and a hook would keep its classes after it is undeployed
        }
        WATCHED.values().removeIf(Watched::isSafe);
        WATCHED.put(
                database == null ? Watched.class : database.toAbsolutePath().normalize(),
                new Watched(context, NodeInternals.of(global)));
        if (HAS_HOOK.compareAndSet(false, true)) {
            try {
                Runtime.getRuntime().addShutdownHook(Threads.daemon("corrosion-exit", ExitAfterMain::atShutdown));
            } catch (IllegalStateException e) {
                WATCHED.clear(); // the JVM is ending already, with a code of its own
            }
        }
    }

    public static boolean isInServletContainer() {
        return StackWalker.getInstance()
                .walk(callers -> callers.anyMatch(frame -> frame.getClassName().equals(SERVLET_INITIALIZER)));
    }

    private static void atShutdown() {
        Thread ending = areAllSafe() ? null : endingAfterMain();
        if (ending == null) {
            return;
        }
        try {
            // It starts all hooks before it waits for the first.
            while (!isIn(ending.getStackTrace(), Thread.class.getName(), "join")) {
                ending.join(1);
            }
            threads()
                    .filter(thread -> HOOKS_OF_SPRING.contains(thread.getName()))
                    .forEach(Threads::awaitEnd);
            if (!areAllSafe()) {
                awaitOtherHooks(ending);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (WATCHED.values().stream().anyMatch(watched -> watched.node().hasHandOverFailed())) {
            halt();
        }
    }

    private static boolean areAllSafe() {
        return WATCHED.values().stream().allMatch(Watched::isSafe);
    }

    /**
     * Returns the thread that runs the shutdown, if that began because no other thread kept the JVM alive. After a signal or an exit,
     * the same thread waits in {@code shutdown}, but another one runs the hooks.
     */
    private static @Nullable Thread endingAfterMain() {
        return Thread.getAllStackTraces().entrySet().stream()
                .filter(thread ->
                        isIn(thread.getValue(), SHUTDOWN, "shutdown") && isIn(thread.getValue(), SHUTDOWN, "runHooks"))
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse(null);
    }

    private static boolean isIn(StackTraceElement[] stack, String type, String method) {
        return Stream.of(stack)
                .anyMatch(frame -> frame.getClassName().equals(type)
                        && frame.getMethodName().equals(method));
    }

    /** Only daemons ran when the shutdown began, so any other thread belongs to a hook. */
    private static void awaitOtherHooks(Thread ending) throws InterruptedException {
        List<Thread> hooks = threads()
                .filter(thread -> !thread.isDaemon() && !thread.equals(ending))
                .toList();
        long begun = System.nanoTime();
        for (Thread hook : hooks) {
            TimeUnit.NANOSECONDS.timedJoin(hook, PATIENCE.toNanos() - (System.nanoTime() - begun));
        }
    }

    private static Stream<Thread> threads() {
        return Thread.getAllStackTraces().keySet().stream();
    }

    @SuppressWarnings("SystemOut") // Spring has stopped the logging
    private static void halt() {
        System.err.println(
                "Corrosion ends the process with the exit code 1, because no other node has confirmed its last"
                        + " transactions. Keep the data directory and start again with it, or repeat the job");
        System.out.flush();
        System.err.flush();
        Runtime.getRuntime().halt(1);
    }
}
