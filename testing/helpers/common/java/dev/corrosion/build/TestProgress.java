package dev.corrosion.build;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/** Says now and then how far a test JVM is. A line for each class would bury the totals and the failures. */
final class TestProgress implements TestExecutionListener {

    private static final Duration INTERVAL = Duration.ofSeconds(20);

    /** Surefire sends {@code System.err} to a file, but prints what the process itself writes. */
    private final PrintStream console =
            new PrintStream(new FileOutputStream(FileDescriptor.err), true, StandardCharsets.UTF_8);

    private long printedAt = System.nanoTime();
    private int started;

    @Override
    public synchronized void executionStarted(TestIdentifier test) {
        if (test.isTest() && test.getSource().orElse(null) instanceof MethodSource method) {
            started++;
            if (System.nanoTime() - printedAt >= INTERVAL.toNanos()) {
                printedAt = System.nanoTime();
                console.println("[INFO] " + Path.of("").toAbsolutePath().getFileName() + ": test " + started
                        + " of this JVM, in " + method.getJavaClass().getSimpleName());
            }
        }
    }
}
