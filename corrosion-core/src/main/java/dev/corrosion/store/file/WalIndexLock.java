package dev.corrosion.store.file;

import dev.corrosion.internal.NodeLog;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Keeps SQLite's lock on the index of the WAL (the {@code -shm} file), which marks it as in use. A program that finds
 * it unlocked truncates the file, and processes that have it mapped crash. The lock is a single byte, so it cannot be
 * renewed without a moment in which it is unlocked; therefore the operating system is asked first whether it was
 * dropped. Linux only, since other systems do not report locks. Not thread-safe.
 */
final class WalIndexLock implements AutoCloseable {

    private static final Path DESCRIPTORS = Path.of("/proc/self/fd");

    /** Lists the locks of each descriptor. {@code /proc/locks} grows with the host, and reading it stops all locking. */
    private static final Path DESCRIPTIONS = Path.of("/proc/self/fdinfo");

    /** Offset of the byte that SQLite locks. */
    private static final long BYTE = 128;

    /** End of the line of the lock, which Linux merges with the locks of readers on the bytes before. */
    private static final String HELD = " " + BYTE + "\n";

    private static final NodeLog log = new NodeLog(WalIndexLock.class);

    private final FileChannel channel;
    private final List<Path> descriptions;
    private final boolean known;
    private @Nullable FileLock lock;

    /**
     * Opens the index.
     *
     * @param index file that SQLite has open in this process
     */
    WalIndexLock(Path index) throws IOException {
        this.channel = FileChannel.open(index, StandardOpenOption.READ);
        this.descriptions = descriptionsOf(index.toRealPath());
        this.known = isHeld();
    }

    /** Finds SQLite's descriptor and that of the channel. Linux lists a lock under the descriptor that has taken it. */
    private static List<Path> descriptionsOf(Path index) {
        List<Path> found = new ArrayList<>();
        String[] numbers = DESCRIPTORS.toFile().list();
        for (String number : numbers == null ? new String[0] : numbers) {
            try {
                Path description = DESCRIPTIONS.resolve(number);
                if (Files.readSymbolicLink(DESCRIPTORS.resolve(number)).equals(index)
                        && Files.isReadable(description)) {
                    found.add(description);
                }
            } catch (IOException closed) {
                // the descriptors of SQLite and of the channel stay open
            }
        }
        return found;
    }

    private boolean isHeld() throws IOException {
        for (Path description : descriptions) {
            try {
                String text = new String(Files.readAllBytes(description), StandardCharsets.US_ASCII);
                int locks = text.indexOf("lock:");
                if (locks >= 0 && text.indexOf(HELD, locks) >= 0) {
                    return true;
                }
            } catch (NoSuchFileException closed) {
                // a closed descriptor has no locks
            }
        }
        return false;
    }

    /** Locks the byte again if the lock was dropped. */
    void renew() throws IOException {
        if (!known || isHeld()) {
            return;
        }
        FileLock dropped = lock;
        if (dropped != null) {
            lock = null;
            dropped.release();
        }
        lock = channel.tryLock(BYTE, 1, true);
        log.debug("Renewed the lock on the WAL index, which this process had dropped: {}", lock);
    }

    /** Drops all locks of this process on the index: call it after SQLite has closed the file. */
    @Override
    public void close() throws IOException {
        channel.close();
    }
}
