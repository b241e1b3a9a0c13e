package dev.corrosion.compatibility;

import static org.junit.platform.engine.discovery.ClassNameFilter.includeClassNamePatterns;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClasspathRoots;

import java.io.IOException;
import java.io.PrintStream;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.launcher.EngineFilter;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/**
 * Runs compiled tests in the folder of their module, and writes a line with the verdict for each. The arguments are the
 * file for these lines, the folder of today's jars, and the module's patterns from {@code tests.txt}.
 */
public final class PreviousRelease implements TestExecutionListener {

    private static final Path TESTS = Path.of("target/test-classes").toAbsolutePath();

    private final Map<String, String> differences;
    private final PrintStream verdicts;
    private final Set<String> classesThatRan = new HashSet<>();

    private PreviousRelease(PrintStream verdicts) throws IOException {
        this.differences = Differences.read();
        this.verdicts = verdicts;
    }

    public static void main(String[] arguments) throws IOException {
        try (PrintStream verdicts = new PrintStream(arguments[0], StandardCharsets.UTF_8)) {
            PreviousRelease release = new PreviousRelease(verdicts);
            release.checkJars(Path.of(arguments[1]));
            release.run(List.of(arguments).subList(2, arguments.length));
            verdicts.println("ended");
        }
        System.exit(0); // threads of tests that were given up still run
    }

    /** Asks the class loader, which also follows the class paths in manifests. */
    private void checkJars(Path today) throws IOException {
        List<String> allowed = List.of(
                "jar:" + today.toRealPath().toUri().toURL(),
                TESTS.toRealPath().toUri().toURL().toString(),
                PreviousRelease.class
                        .getProtectionDomain()
                        .getCodeSource()
                        .getLocation()
                        .toString());
        for (URL code : Collections.list(ClassLoader.getSystemResources("dev/corrosion"))) {
            boolean isAllowed = allowed.stream().anyMatch(code.toString()::startsWith);
            verdicts.println(isAllowed ? "uses " + code : "FAILED " + code + " is not one of today's jars");
        }
    }

    private void run(List<String> patterns) {
        String classes = Differences.PACKAGE + "(" + String.join("|", patterns) + ")";
        LauncherFactory.create()
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(selectClasspathRoots(Set.of(TESTS)))
                                .filters(
                                        includeClassNamePatterns(classes),
                                        EngineFilter.includeEngines("junit-jupiter"),
                                        TagFilter.includeTags("none() | (medium & !long)"))
                                .configurationParameter("junit.jupiter.extensions.autodetection.enabled", "true")
                                .configurationParameter(
                                        "junit.jupiter.extensions.autodetection.include", Deadlocks.class.getName())
                                .configurationParameter("junit.jupiter.execution.timeout.default", "5m")
                                .build(),
                        this);
        for (String pattern : patterns) {
            if (classesThatRan.stream().noneMatch(name -> name.matches(pattern))) {
                verdicts.println("FAILED " + pattern + " of tests.txt has run no test");
            }
        }
        // Only the script knows whether another module has run them.
        differences.keySet().forEach(name -> verdicts.println("listed " + name));
    }

    @Override
    public void executionStarted(TestIdentifier test) {
        verdicts.println("began " + Differences.nameOf(test.getUniqueId()));
    }

    @Override
    public void executionSkipped(TestIdentifier test, String reason) {
        verdicts.println("skipped " + Differences.nameOf(test.getUniqueId()));
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        String name = Differences.nameOf(test.getUniqueId());
        String expected = differences.get(name);
        Throwable failure = result.getThrowable().orElse(null);
        if (result.getStatus() == TestExecutionResult.Status.ABORTED) {
            verdicts.println("skipped " + name);
            return;
        }
        if (test.isTest()) {
            classesThatRan.add(name.replaceAll("[$#\\[].*", ""));
        }
        if (failure != null) {
            String text = failure.toString().replaceAll("\\s+", " ");
            if (expected != null && text.contains(expected)) {
                verdicts.println("differs " + name);
            } else {
                verdicts.println("FAILED " + name + " | " + text);
                System.out.println("FAILED " + name + ": " + test.getDisplayName());
                failure.printStackTrace(System.out);
            }
        } else if (test.isTest()) {
            verdicts.println("passed " + name);
        }
    }
}
