package dev.corrosion.spring.streams;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.build.TestJvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Runs a class of the tests in a process of its own, for what depends on the options of the JVM. */
public final class OwnJvm {

    private OwnJvm() {}

    /** Requires that the main method returns. It gets the directory as its argument. */
    public static void run(Class<?> main, Path directory, String... options) throws IOException, InterruptedException {
        List<String> command = TestJvm.command(options);
        command.add("-XX:+ExitOnOutOfMemoryError");
        command.addAll(List.of(main.getName(), directory.toString()));
        Path log = directory.resolve("output.txt");
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            int status = process.waitFor();
            assertThat(status).as(Files.readString(log)).isZero();
        } finally {
            process.destroyForcibly();
        }
    }
}
