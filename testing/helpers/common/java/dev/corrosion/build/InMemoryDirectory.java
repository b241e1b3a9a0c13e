package dev.corrosion.build;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDirFactory;

/**
 * Creates temporary directories in memory if the system has room there, so that tests do not wait for flushes. It is the
 * default by {@code junit-platform.properties}; tests of real file systems ask for {@link TempDirFactory.Standard}.
 */
public final class InMemoryDirectory implements TempDirFactory {

    private static final Path SHARED_MEMORY = Path.of("/dev/shm");

    /** Some tests write hundreds of megabytes, and a container has 64 MB by default. */
    private static final long ROOM = 2L << 30;

    @Override
    public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext test) throws IOException {
        boolean usable = SHARED_MEMORY.isAbsolute()
                && Files.isWritable(SHARED_MEMORY)
                && SHARED_MEMORY.toFile().getUsableSpace() >= ROOM;
        return usable ? Files.createTempDirectory(SHARED_MEMORY, "corrosion") : Files.createTempDirectory("corrosion");
    }
}
