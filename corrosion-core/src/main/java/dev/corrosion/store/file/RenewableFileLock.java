package dev.corrosion.store.file;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import org.jspecify.annotations.Nullable;

/**
 * Lock on a file that excludes other processes and can be renewed. POSIX drops all locks of a process on a file when
 * the process closes any handle of it, and applications read and copy the files of their databases. Two bytes are
 * therefore unlocked and locked again alternately: one of them is always locked, and the next {@link #renew} restores a
 * dropped lock. Thread-safe.
 */
final class RenewableFileLock implements AutoCloseable {

    private final FileChannel channel;
    private final long first;
    private final boolean shared;
    private final @Nullable FileLock[] locks = new FileLock[2];
    private int next;

    /**
     * Creates the lock without acquiring it.
     *
     * @param channel closed with this lock
     * @param first offset of the first of the two bytes
     * @param shared whether other processes may share the lock
     */
    RenewableFileLock(FileChannel channel, long first, boolean shared) {
        this.channel = channel;
        this.first = first;
        this.shared = shared;
    }

    /** Locks both bytes; returns false if another process has locked one of them. */
    boolean take() throws IOException {
        boolean first = renew();
        return first && renew();
    }

    /**
     * Locks one of the bytes again; returns false if another process has it. The next call then tries the same byte.
     */
    synchronized boolean renew() throws IOException {
        FileLock before = locks[next];
        if (before != null) {
            locks[next] = null;
            before.release();
        }
        FileLock lock = channel.tryLock(first + next, 1, shared);
        if (lock == null) {
            return false;
        }
        locks[next] = lock;
        next = 1 - next;
        return true;
    }

    /** Drops all locks of this process on the file, including those of other code: call it last. */
    @Override
    public synchronized void close() throws IOException {
        channel.close();
    }
}
