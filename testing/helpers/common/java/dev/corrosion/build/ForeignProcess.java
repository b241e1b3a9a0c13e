package dev.corrosion.build;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Looks at a file from another process. The JVM's own record of its locks does not tell whether the system still has them. */
public final class ForeignProcess {

    private static final int LOCKED = 42;

    private ForeignProcess() {}

    public static boolean findsLocked(Path file) throws IOException {
        Process process = new ProcessBuilder(TestJvm.command(ForeignProcess.class.getName(), file.toString()))
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        return process.onExit().join().exitValue() == LOCKED;
    }

    public static void main(String[] args) throws IOException {
        try (FileChannel channel = FileChannel.open(Path.of(args[0]), StandardOpenOption.WRITE)) {
            System.exit(channel.tryLock() == null ? LOCKED : 0);
        }
    }
}
