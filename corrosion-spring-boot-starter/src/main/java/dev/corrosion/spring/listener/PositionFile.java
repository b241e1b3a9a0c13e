package dev.corrosion.spring.listener;

import dev.corrosion.SubscriptionOptions.Position;
import dev.corrosion.internal.FileMode;
import dev.corrosion.internal.Quietly;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Position of a named listener in the changes of its query, in a file beside the database of this node. Stays open between
 * two changes, since opening it takes several times as long as writing. Not thread-safe.
 */
final class PositionFile {

    private static final Logger log = LoggerFactory.getLogger(PositionFile.class);
    private static final int BYTES = 3 * Long.BYTES;

    private final Path file;

    /** Unlike a channel, it is not closed when its thread is interrupted, as at the end of the application. */
    private @Nullable RandomAccessFile open;

    PositionFile(Path database, String listener) {
        this.file = database.resolveSibling(database.getFileName() + "-listener-" + listener);
    }

    /** Returns the stored position, or null if there is none. */
    @Nullable Position read() {
        try {
            byte[] content = Files.exists(file) ? Files.readAllBytes(file) : new byte[0];
            if (content.length != BYTES) {
                if (content.length > 0) {
                    log.warn("Ignoring {}, which is no position of a listener: the listener begins anew", file);
                }
                return null;
            }
            ByteBuffer buffer = ByteBuffer.wrap(content);
            return new Position(new UUID(buffer.getLong(), buffer.getLong()), buffer.getLong());
        } catch (IOException e) {
            throw new UncheckedIOException("Failed to read the position of a listener from " + file, e);
        }
    }

    /**
     * Stores a position in one write, so that a crash of the process leaves the old or the new one.
     *
     * @throws IOException if the disk is full, for example; a later call tries again
     */
    void write(Position position) throws IOException {
        byte[] content = ByteBuffer.allocate(BYTES)
                .putLong(position.subscription().getMostSignificantBits())
                .putLong(position.subscription().getLeastSignificantBits())
                .putLong(position.changeId())
                .array();
        RandomAccessFile target = open;
        if (target == null) {
            FileMode.createPrivate(file);
            target = new RandomAccessFile(file.toFile(), "rw");
            open = target;
            if (target.length() > BYTES) {
                target.setLength(BYTES);
            }
        }
        target.seek(0);
        target.write(content);
    }

    void close() {
        Quietly.close(open);
        open = null;
    }
}
