package dev.corrosion.discovery;

import static org.awaitility.Awaitility.await;

import dev.corrosion.build.Tier;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Comparator;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.DynamicContainer;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.function.Executable;
import org.reactivestreams.Publisher;
import org.reactivestreams.tck.PublisherVerification;
import org.reactivestreams.tck.TestEnvironment;
import org.testng.SkipException;
import reactor.core.publisher.Flux;

/** The TCK of Reactive Streams for one kind of stream. JUnit runs its methods, which are written for TestNG. */
final class StreamVerification extends PublisherVerification<Object> {

    private static final long PATIENCE_MILLIS = 120_000;

    /** Time for which a test watches for signals that must not come. */
    private static final long QUIET_MILLIS = Tier.choose(5L, 100L);

    private static final Pattern TESTS = Pattern.compile(Tier.choose("required_.*", "(required|stochastic)_.*"));

    private final Flux<?> stream;
    private final long elements;
    private final @Nullable Flux<?> failing;

    /**
     * @param elements number that each subscriber gets at least
     * @param failing null if this kind of stream cannot be made to fail
     */
    private StreamVerification(Flux<?> stream, long elements, @Nullable Flux<?> failing) {
        super(new TestEnvironment(PATIENCE_MILLIS, QUIET_MILLIS, QUIET_MILLIS), QUIET_MILLIS);
        this.stream = stream;
        this.elements = elements;
        this.failing = failing;
    }

    static DynamicContainer tck(String name, Flux<?> stream, long elements, @Nullable Flux<?> failing) {
        return DynamicContainer.dynamicContainer(
                name,
                Arrays.stream(PublisherVerification.class.getMethods())
                        .filter(method -> TESTS.matcher(method.getName()).matches())
                        .sorted(Comparator.comparing(Method::getName))
                        .map(method -> DynamicTest.dynamicTest(method.getName(), () -> {
                            Executable test = () -> new StreamVerification(stream, elements, failing).run(name, method);
                            if (method.getName().contains("spec313")) { // gives the garbage collector a fixed time
                                await().untilAsserted(test::execute);
                            } else {
                                test.execute();
                            }
                        })));
    }

    private void run(String name, Method test) throws Throwable {
        try {
            test.invoke(this);
        } catch (InvocationTargetException e) {
            Throwable cause = e.getTargetException();
            Assumptions.assumeFalse(cause instanceof SkipException, cause.getMessage());
            throw new AssertionError(name + ": " + test.getName() + ": " + cause, cause);
        }
    }

    /** Unlike {@code take}, this passes the demand on as it is. */
    @Override
    public Publisher<Object> createPublisher(long count) {
        return count == 0
                ? stream.cast(Object.class).take(0)
                : Flux.defer(() -> {
                    AtomicLong seen = new AtomicLong();
                    return stream.cast(Object.class).takeUntil(element -> seen.incrementAndGet() == count);
                });
    }

    @Override
    public @Nullable Publisher<Object> createFailedPublisher() {
        return failing == null ? null : failing.cast(Object.class);
    }

    @Override
    public long maxElementsFromPublisher() {
        return elements;
    }
}
