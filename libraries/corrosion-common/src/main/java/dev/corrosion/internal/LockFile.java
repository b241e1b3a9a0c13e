package dev.corrosion.internal;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/**
 * Lock that excludes other processes, and other holders in this one, whatever their class loader. POSIX drops the lock of a process
 * when that closes any handle of the file. So a second file, the gate, stops an attempt of this process before it opens the first.
 */
public final class LockFile implements Closeable {

    private final FileChannel gate;
    private final FileChannel lock;

    private LockFile(FileChannel gate, FileChannel lock) {
        this.gate = gate;
        this.lock = lock;
    }

    /** Locks {@code name.lock} in the directory; returns null if somebody else has it. The files remain. */
    public static @Nullable LockFile tryTake(Path directory, String name) throws IOException {
        FileChannel gate = tryLock(directory.resolve(name + ".gate"));
        if (gate == null) {
            return null;
        }
        FileChannel lock = null;
        try {
            lock = tryLock(directory.resolve(name + ".lock"));
            return lock == null ? null : new LockFile(gate, lock);
        } finally {
            if (lock == null) {
                gate.close();
            }
        }
    }

    private static @Nullable FileChannel tryLock(Path file) throws IOException {
        FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        boolean locked = false;
        try {
            locked = channel.tryLock() != null;
            return locked ? channel : null;
        } catch (OverlappingFileLockException ofThisProcess) {
            return null;
        } finally {
            if (!locked) {
                channel.close();
            }
        }
    }

    @Override
    public void close() throws IOException {
        try (gate;
                lock) {
            // closes both, the gate last
        }
    }
}
