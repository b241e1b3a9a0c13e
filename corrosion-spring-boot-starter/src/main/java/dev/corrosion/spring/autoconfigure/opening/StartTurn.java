package dev.corrosion.spring.autoconfigure.opening;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A locked file by which applications that an IDE starts together open their nodes one after the other. Used by the starting thread. */
final class StartTurn {

    private static final Logger log = LoggerFactory.getLogger(StartTurn.class);

    /** A debugger may have suspended the application whose turn it is. */
    private static final Duration PATIENCE = Duration.ofSeconds(15);

    private static final Duration PAUSE = Duration.ofMillis(20);

    private final Path file;
    private @Nullable FileChannel locked;

    StartTurn(Path file) {
        this.file = file;
    }

    /** Goes on without a turn if it gets none: contradicting tables then show in health. */
    void await() {
        long begun = System.nanoTime();
        try {
            while (locked == null && !tryLock() && System.nanoTime() - begun < PATIENCE.toNanos()) {
                LockSupport.parkNanos(PAUSE.toNanos());
            }
        } catch (IOException e) {
            log.debug("Failed to lock {}: {}", file, e.toString());
        }
    }

    private boolean tryLock() throws IOException {
        FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        try {
            locked = channel.tryLock() == null ? null : channel;
        } catch (OverlappingFileLockException ofThisProcess) {
            // another application context has the turn
        } finally {
            if (locked == null) {
                channel.close();
            }
        }
        return locked != null;
    }

    void end() {
        FileChannel channel = locked;
        locked = null;
        if (channel != null) {
            try (channel) {
                Files.deleteIfExists(file);
            } catch (IOException e) {
                log.debug("Failed to delete {}: {}", file, e.toString());
            }
        }
    }
}
