package dev.corrosion.discovery.loadbalancer;

import dev.corrosion.spring.internal.SpringBean;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopConfigException;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.cloud.client.circuitbreaker.CircuitBreaker;
import org.springframework.core.retry.RetryTemplate;

/**
 * Tells whether the application repeats a call by itself. Retry libraries share no context, so this asks the stack on
 * which the application has begun the call. That may be another one than that which sends it or learns of its failure.
 */
final class RetryLoops {

    /** RetryTemplate, {@code @Retryable}, Resilience4j, and the retry filter of Gateway for Web MVC. */
    private static final List<String> LIBRARIES = List.of(
            "org.springframework.retry.", RetryTemplate.class.getPackageName() + ".", "io.github.resilience4j.retry.");

    /** These libraries use Reactor's operators for a {@code Mono}. */
    private static final String OPERATORS = "reactor.core.publisher.FluxRetry";

    /** The answer for the thread that waits for this one. */
    private static final ThreadLocal<@Nullable BooleanSupplier> OF_CALLER = new ThreadLocal<>();

    private RetryLoops() {}

    /** Returns whether the present code runs in a loop of retries. The stack is noted now, and read only on demand. */
    static BooleanSupplier aroundThisCode() {
        Throwable stack = new Throwable();
        BooleanSupplier ofCaller = OF_CALLER.get();
        return () -> Stream.of(stack.getStackTrace()).anyMatch(RetryLoops::repeats)
                || (ofCaller != null && ofCaller.getAsBoolean());
    }

    /** An operator repeats what it subscribes to, but not what it emits to. */
    private static boolean repeats(StackTraceElement frame) {
        return LIBRARIES.stream().anyMatch(frame.getClassName()::startsWith)
                || (frame.getClassName().startsWith(OPERATORS)
                        && frame.getMethodName().endsWith("subscribe"));
    }

    /** Returns a factory of the same class, whose circuit breakers pass the answer to the threads that run their calls. */
    static Object followThrough(Object circuitBreakerFactory) {
        ProxyFactory proxy = new ProxyFactory(circuitBreakerFactory);
        proxy.setProxyTargetClass(true);
        proxy.addAdvice((MethodInterceptor) call -> {
            Object result = call.proceed();
            return call.getMethod().getReturnType() == CircuitBreaker.class && result instanceof CircuitBreaker breaker
                    ? new Following(breaker)
                    : result;
        });
        try {
            return proxy.getProxy(circuitBreakerFactory.getClass().getClassLoader());
        } catch (AopConfigException e) {
            SpringBean.warn("seeing retries around a circuit breaker", "its factory allows no proxy (" + e + ")");
            return circuitBreakerFactory;
        }
    }

    private record Following(CircuitBreaker breaker) implements CircuitBreaker {

        @Override
        public <T> T run(Supplier<T> call, Function<Throwable, T> fallback) {
            BooleanSupplier ofCaller = aroundThisCode();
            Supplier<T> followed = () -> {
                BooleanSupplier before = OF_CALLER.get();
                OF_CALLER.set(ofCaller);
                try {
                    return call.get();
                } finally {
                    OF_CALLER.set(before);
                }
            };
            return breaker.run(followed, fallback);
        }
    }
}
