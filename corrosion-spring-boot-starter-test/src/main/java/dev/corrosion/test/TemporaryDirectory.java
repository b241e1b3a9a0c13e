package dev.corrosion.test;

import dev.corrosion.CorrosionException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.springframework.util.FileSystemUtils;

/** Temporary directory that is deleted after the test. */
record TemporaryDirectory(Path path) {

    static TemporaryDirectory make() {
        try {
            return new TemporaryDirectory(Files.createTempDirectory("corrosion-test-"));
        } catch (IOException e) {
            throw new CorrosionException("Failed to create a temporary directory for the databases of a test: " + e, e);
        }
    }

    /** Deletes the directory with its content. */
    void delete() {
        try {
            FileSystemUtils.deleteRecursively(path);
        } catch (IOException e) {
            throw new CorrosionException("Failed to delete the temporary directory " + path + ": " + e, e);
        }
    }
}
