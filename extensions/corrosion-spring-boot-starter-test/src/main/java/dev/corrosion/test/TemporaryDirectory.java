package dev.corrosion.test;

import dev.corrosion.CorrosionException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;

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
        try (Stream<Path> files = Files.walk(path)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        } catch (IOException | UncheckedIOException e) {
            throw new CorrosionException("Failed to delete the temporary directory " + path + ": " + e, e);
        }
    }
}
