package dev.corrosion.cli.template;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Runs the command of a template. */
final class ShellCommand {

    private ShellCommand() {}

    /**
     * Returns how the command has failed, if it has. A timeout or an interrupt kills it with its children.
     *
     * @param timeout zero for none
     */
    static Optional<String> run(String command, Duration timeout) throws IOException, InterruptedException {
        boolean windows = System.getProperty("os.name").toLowerCase(Locale.ROOT).contains("windows");
        List<String> shell = windows ? List.of("cmd", "/c", command) : List.of("/bin/sh", "-c", command);
        Process process = new ProcessBuilder(shell).inheritIO().start();
        try {
            if (!timeout.isZero() && !process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
                return Optional.of("was killed after " + timeout.toSeconds() + " s (--command-timeout)");
            }
            int status = process.waitFor();
            return status == 0 ? Optional.empty() : Optional.of("ended with status " + status);
        } finally {
            if (process.isAlive()) {
                List<ProcessHandle> children = process.descendants().toList();
                process.destroyForcibly();
                children.forEach(ProcessHandle::destroyForcibly);
            }
        }
    }
}
