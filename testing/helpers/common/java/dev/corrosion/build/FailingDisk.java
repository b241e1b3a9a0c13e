package dev.corrosion.build;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;

/**
 * Makes SQLite refuse all writes of a running node, which the node treats like a full disk. Unlike a small file system, this needs
 * no privileges. It uses reflection, since every module compiles it.
 */
public final class FailingDisk {

    private FailingDisk() {}

    /** Fails the writes of a node or of an application's bean, until {@link #repair} or its restart. */
    public static void fail(Object node) {
        execute(node, "PRAGMA query_only = ON");
    }

    /** Lets the writes succeed again. */
    public static void repair(Object node) {
        execute(node, "PRAGMA query_only = OFF");
    }

    /** Runs a task while commits and probes of the disk block, as on a frozen file system. */
    public static void whileStalled(Object node, Runnable task) {
        Lock commits = (Lock) field(field(database(node), "readers"), "commits");
        commits.lock();
        try {
            whileProbesBlock(node, task);
        } finally {
            commits.unlock();
        }
    }

    /** Runs a task while reads and probes of the disk block. */
    public static void whileReadsBlock(Object node, Runnable task) {
        Semaphore readers = (Semaphore) field(field(database(node), "readers"), "unreserved");
        int all = (int) field(field(database(node), "readers"), "MAX_READERS");
        readers.acquireUninterruptibly(all);
        try {
            whileProbesBlock(node, task);
        } finally {
            readers.release(all);
        }
    }

    /** Runs a task while probes of the disk block, as behind slow flushes. It gets another thread, since the locks are reentrant. */
    public static void whileProbesBlock(Object node, Runnable task) {
        synchronized (field(field(database(node), "writer"), "disk")) {
            CompletableFuture.runAsync(task, run -> new Thread(run).start())
                    .orTimeout(150, TimeUnit.SECONDS)
                    .join();
        }
    }

    /** Runs a task while commits go on, and their flush does not come. */
    public static void whileFlushesBlock(Object node, Runnable task) {
        CompletableFuture<Boolean> blocked = new CompletableFuture<>();
        CompletableFuture<Boolean> released = new CompletableFuture<>();
        Object database = database(node);
        try {
            Method whenDurable = database.getClass().getMethod("whenDurable", Runnable.class);
            whenDurable.setAccessible(true);
            whenDurable.invoke(database, (Runnable) () -> {
                blocked.complete(true);
                released.join();
            });
            blocked.thenRunAsync(task, run -> new Thread(run).start())
                    .orTimeout(150, TimeUnit.SECONDS)
                    .join();
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        } finally {
            released.complete(true);
        }
    }

    /** Fails the next flush, after which the node writes nothing until its restart. */
    public static void failFlushes(Object node) {
        try {
            ((Closeable) field(field(database(node), "flusher"), "wal")).close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Object database(Object node) {
        Object open = node.getClass().getSimpleName().equals("CorrosionNode") ? node : field(node, "node");
        return field(field(open, "context"), "database");
    }

    private static void execute(Object node, String sql) {
        Object writer = field(database(node), "writer");
        try (Statement statement = ((Connection) field(writer, "connection")).createStatement()) {
            statement.execute(sql);
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    private static Object field(Object owner, String name) {
        try {
            Field field = owner.getClass().getDeclaredField(name);
            field.setAccessible(true);
            return Objects.requireNonNull(field.get(owner));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }
}
