package dev.corrosion.store.sqlite;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.build.TestJvm;
import dev.corrosion.internal.OpeningException;
import dev.corrosion.node.NodeProvider;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NativeLibraryFailureTest {

    /** A missing directory stands for one with noexec, which only root can mount. */
    @Test
    void eachAttemptIsExplainedWithoutAStackTrace(@TempDir Path directory) throws IOException {
        Path log = directory.resolve("log");

        TestJvm.run(
                log,
                "-Dorg.sqlite.tmpdir=" + directory.resolve("missing"),
                "-Djava.library.path=" + directory,
                NativeLibraryFailureTest.class.getName(),
                Files.writeString(directory.resolve("node.db"), "not empty").toString());

        assertThat(Files.readAllLines(log))
                .noneMatch(line -> line.contains("UnsatisfiedLinkError"))
                .filteredOn(line -> line.startsWith("NATIVE_LIBRARY SQLite cannot be loaded"))
                .hasSize(3)
                .allMatch(line -> line.contains("-Dorg.sqlite.tmpdir="));
    }

    public static void main(String[] args) {
        CorrosionOptions options =
                CorrosionOptions.builder().database(Path.of(args[0])).port(0).build();
        List<Runnable> attempts = List.of(
                () -> ConnectionFactory.openReader(options.database(), 0),
                () -> new NodeProvider().plan(options),
                () -> Corrosion.open(options).close());
        for (Runnable attempt : attempts) {
            try {
                attempt.run();
            } catch (OpeningException e) {
                System.out.println(e.reason() + " " + e.getMessage());
            }
        }
    }
}
