package dev.corrosion.build;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The command line of a JVM that a test starts. */
public final class TestJvm {

    /** Options for a quick start. The parent pom gives the reasons at {@code test.jvm.args}. */
    private static final List<String> OPTIONS = List.of(
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            "-XX:MetaspaceSize=256m",
            "-XX:+UnlockDiagnosticVMOptions",
            "-XX:-BytecodeVerificationRemote");

    private TestJvm() {}

    /** Returns a command to which the caller may add. The JVM has the class path of the test, unless it gets {@code -jar} or {@code -cp}. */
    public static List<String> command(String... arguments) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(OPTIONS);
        command.add("-D" + TestDefaults.DIRECT_LOG + "=true");
        command.add("-D" + TestDefaults.NO_PORT_CHECKS + "=true");
        if (System.getProperty("os.name").equals("Linux")) {
            command.addAll(List.of("-XX:+UseTransparentHugePages", "-Xlog:pagesize=off"));
        }
        if (!List.of(arguments).contains("-cp")) { // two would exceed the 32 767 characters that Windows allows
            command.addAll(List.of("-cp", System.getProperty("java.class.path")));
        }
        command.addAll(List.of(arguments));
        return command;
    }

    /** Runs a JVM to its end, and fails with its log unless it exits with status 0. */
    public static void run(Path log, String... arguments) throws IOException {
        Process process = new ProcessBuilder(command(arguments))
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        if (process.onExit().join().exitValue() != 0) {
            throw new AssertionError(Files.readString(log));
        }
    }
}
