package dev.corrosion.crdt.replica;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Copy of the files of a database at one moment, from which a test restores the state after a crash. */
@SuppressWarnings("ArrayRecordComponent")
record DatabaseFiles(byte[] database, byte[] wal, byte[] actor) {

    private static Path wal(Path file) {
        return file.resolveSibling(file.getFileName() + "-wal");
    }

    private static Path actor(Path file) {
        return file.resolveSibling(file.getFileName() + ".actor");
    }

    static DatabaseFiles read(Path file) {
        try {
            return new DatabaseFiles(bytes(file), bytes(wal(file)), bytes(actor(file)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static byte[] bytes(Path file) throws IOException {
        return Files.exists(file) ? Files.readAllBytes(file) : new byte[0];
    }

    /** Writes the copy into the existing files, which keep their inodes. The database must be closed. */
    void writeBack(Path file, boolean withActor) {
        try {
            Files.write(file, database);
            Files.write(wal(file), wal);
            Files.deleteIfExists(file.resolveSibling(file.getFileName() + "-shm"));
            if (withActor) {
                Files.write(actor(file), actor);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
