package dev.corrosion.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.build.Capability;
import dev.corrosion.build.Needs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileSizeTest {

    /** The status of a node has the size of its WAL, also while that file is being removed. */
    @Test
    @Needs(Capability.INODES)
    void fileMayDisappearAtAnyMoment(@TempDir Path directory) throws Exception {
        Path file = Files.write(directory.resolve("wal"), new byte[7]);
        FutureTask<Path> moves = new FutureTask<>(() -> {
            for (int i = 0; i < 5000; i++) {
                Files.move(Files.move(file, directory.resolve("moved")), file);
            }
            return file;
        });
        new Thread(moves).start();

        while (!moves.isDone()) {
            assertThat(SqliteDatabase.size(file)).isIn(0L, 7L);
        }

        assertThat(SqliteDatabase.size(moves.get())).isEqualTo(7);
    }
}
