package dev.corrosion.crdt.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ActorFileTest {

    /** Like Windows, a ZIP file system has no file keys. */
    @Test
    void tellsACopyFromItsOriginalWithoutInodes(@TempDir Path directory) throws IOException {
        try (FileSystem files = FileSystems.newFileSystem(directory.resolve("disk.zip"), Map.of("create", "true"))) {
            Path original = created(files.getPath("original.db"), 1_000_000);
            Path copy = created(files.getPath("copy.db"), 2_000_000);
            String before = ActorFile.inode(original);
            Files.setLastModifiedTime(original, FileTime.fromMillis(3_000_000));

            assertThat(ActorFile.inode(original)).isEqualTo(before).isNotEqualTo(ActorFile.inode(copy));
        }
    }

    private static Path created(Path file, long millis) throws IOException {
        return Files.setAttribute(Files.createFile(file), "creationTime", FileTime.fromMillis(millis));
    }
}
