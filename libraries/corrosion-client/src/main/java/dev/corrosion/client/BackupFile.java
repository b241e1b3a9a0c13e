package dev.corrosion.client;

import dev.corrosion.Backup;
import dev.corrosion.BackupProgress;
import dev.corrosion.CorrosionException;
import dev.corrosion.client.protocol.Operation.BackupPart;
import dev.corrosion.internal.Directories;
import dev.corrosion.internal.FileMode;
import dev.corrosion.internal.Sha256;
import dev.corrosion.internal.SlicedIo;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.DigestOutputStream;
import java.time.Duration;
import java.util.HexFormat;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Backup that is being received from an agent. It gets its final name when it is complete. One thread at a time. */
final class BackupFile implements AutoCloseable {

    private final Path target;
    private final Path partial;
    private final BackupProgress progress;
    private final FileChannel channel;
    private final DigestOutputStream out;
    private final long begun = System.nanoTime();
    private @Nullable String sha256;

    private BackupFile(Path target, BackupProgress progress) throws IOException {
        this.target = target;
        this.partial = target.resolveSibling(target.getFileName() + ".partial-" + UUID.randomUUID());
        this.progress = progress;
        this.channel = FileMode.openPrivate(partial, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
        this.out = new DigestOutputStream(SlicedIo.output(channel), Sha256.newDigest());
    }

    /** @throws CorrosionException if the file exists or cannot be created */
    static BackupFile create(Path target, BackupProgress progress) {
        Path file = target.toAbsolutePath().normalize();
        if (Files.exists(file)) {
            throw exists(file);
        }
        try {
            return new BackupFile(file, progress);
        } catch (IOException e) {
            throw new CorrosionException(
                    "no backup was written: cannot create a file in " + file.getParent() + ": " + e, e);
        }
    }

    private static CorrosionException exists(Path file) {
        return new CorrosionException("no backup was written: " + file
                + " exists, and a backup never overwrites a file; choose a name that does not exist");
    }

    void add(BackupPart part) {
        try {
            if (part.data() instanceof byte[] bytes) {
                OutputStream hashed = out;
                hashed.write(bytes);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        if (part.sha256() != null) {
            sha256 = part.sha256();
        }
        progress.onProgress(part.written(), part.expected());
    }

    /** @throws CorrosionException if the content is incomplete, or the file exists now */
    Backup complete() {
        try {
            String actual = HexFormat.of().formatHex(out.getMessageDigest().digest());
            if (!actual.equals(sha256)) {
                throw new CorrosionException("no backup was written: it arrived incomplete or damaged; repeat it");
            }
            channel.force(true);
            channel.close();
            Directories.move(partial, target);
            return new Backup(target, Files.size(target), Duration.ofNanos(System.nanoTime() - begun));
        } catch (FileAlreadyExistsException e) {
            throw exists(target);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Deletes what was received, unless it is complete. */
    @Override
    public void close() throws IOException {
        channel.close();
        Files.deleteIfExists(partial);
    }
}
