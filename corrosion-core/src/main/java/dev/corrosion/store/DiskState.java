package dev.corrosion.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.SQLException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Whether the disk refuses writes. A commit alone does not show that it has room again, since small ones fit into blocks that the
 * WAL already has. Changed on the writer thread, read by any.
 */
final class DiskState {

    /** Space that a disk must have to count as no longer full. */
    private static final int ROOM_BYTES = 256 << 10;

    private final Path probe;
    private volatile @Nullable String error;

    DiskState(Path database) {
        this.probe = database.resolveSibling(database.getFileName() + ".probe");
    }

    /** Returns why a write failed, if the disk was full or read-only and has not recovered. */
    Optional<String> error() {
        return Optional.ofNullable(error);
    }

    /** Records the failure of a write, whatever its cause. */
    void failed(Throwable reason) {
        SQLException refusal = SqlErrors.diskRefusal(reason);
        if (refusal != null) {
            error = SqlErrors.explain(refusal);
        }
    }

    /** Records a commit that has changed rows after an {@link #error}. */
    void written() {
        if (hasRoom()) {
            error = null;
        }
    }

    /** Writes a file, since the reported free space tells neither quotas nor the blocks that are reserved for root. */
    private boolean hasRoom() {
        try (FileChannel file = FileChannel.open(
                probe, StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE)) {
            ByteBuffer zeros = ByteBuffer.allocate(ROOM_BYTES);
            while (zeros.hasRemaining()) {
                file.write(zeros);
            }
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
