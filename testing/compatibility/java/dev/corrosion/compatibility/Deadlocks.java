package dev.corrosion.compatibility;

import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import java.io.IOException;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;

/** Gives up the tests that are listed as never ending. They run on a thread of their own, since some ignore interrupts. */
public final class Deadlocks implements InvocationInterceptor {

    private static final String FAILURE = "deadlock";

    /** On a machine that is too slow for it, an outdated entry goes unnoticed, but nothing fails. */
    private static final Duration LIMIT = Duration.ofSeconds(10);

    private final Map<String, String> differences;

    public Deadlocks() throws IOException {
        differences = Differences.read();
    }

    @Override
    public void interceptTestMethod(
            Invocation<Void> test, ReflectiveInvocationContext<Method> method, ExtensionContext context)
            throws Throwable {
        if (FAILURE.equals(differences.get(Differences.nameOf(context.getUniqueId())))) {
            assertTimeoutPreemptively(LIMIT, test::proceed, FAILURE);
        } else {
            test.proceed();
        }
    }

    @Override
    public void interceptTestTemplateMethod(
            Invocation<Void> test, ReflectiveInvocationContext<Method> method, ExtensionContext context)
            throws Throwable {
        interceptTestMethod(test, method, context);
    }
}
