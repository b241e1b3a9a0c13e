package dev.corrosion.spring.listener;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.aopalliance.intercept.MethodInterceptor;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.TargetSource;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AdvisedSupport;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.framework.ReflectiveMethodInvocation;
import org.springframework.aop.interceptor.AsyncExecutionInterceptor;
import org.springframework.aop.scope.ScopedObject;
import org.springframework.core.KotlinDetector;
import reactor.core.publisher.Mono;

/**
 * One call of a listener method, through the proxies of its bean. A proxy tells nobody when a {@code void} method with {@code
 * Async} has ended, so for such methods the call goes through a copy of its chain of advice that notices the end.
 */
final class ListenerCall {

    private final Method method;
    private final int parameters;

    /** End of the work that was given to an executor, if any. */
    private volatile @Nullable CompletableFuture<?> background;

    private ListenerCall(Method method, int parameters) {
        this.method = method;
        this.parameters = parameters;
    }

    /** Calls the method, and returns the end of its work. */
    static Mono<Void> begin(Object bean, Method method, Object[] arguments) throws Throwable {
        ListenerCall call = new ListenerCall(method, arguments.length);
        Object result = call.invoke(bean, arguments);
        return ListenerResults.await(call.background != null ? call.background : result);
    }

    private @Nullable Object invoke(Object bean, @Nullable Object[] arguments) throws Throwable {
        if (!(bean instanceof Advised proxy) || !(isHiddenFromProxies() || mayBeAsync(proxy))) {
            return KotlinFunctions.invoke(method, bean, arguments);
        }
        TargetSource source = proxy.getTargetSource();
        Object target = source.getTarget();
        if (!method.getDeclaringClass().isInstance(target)) { // only the proxy has the method
            return KotlinFunctions.invoke(method, bean, arguments);
        }
        try {
            if (proxy instanceof ScopedObject) {
                // The advice of the refresh scope calls the target itself, under a lock that is kept where possible.
                return isHiddenFromProxies() || (target instanceof Advised inner && mayBeAsync(inner))
                        ? invoke(Objects.requireNonNull(target), arguments)
                        : KotlinFunctions.invoke(method, bean, arguments);
            }
            return throughAdvice(proxy, Objects.requireNonNull(target), arguments);
        } finally {
            source.releaseTarget(Objects.requireNonNull(target));
        }
    }

    /** Such a method would run on the proxy itself, whose fields are empty. */
    private boolean isHiddenFromProxies() {
        return Modifier.isFinal(method.getModifiers()) || Modifier.isPrivate(method.getModifiers());
    }

    private boolean mayBeAsync(Advised proxy) {
        return proxy instanceof ScopedObject
                || advice(proxy).stream().anyMatch(AsyncExecutionInterceptor.class::isInstance)
                || (AopProxyUtils.getSingletonTarget(proxy) instanceof Advised inner && mayBeAsync(inner));
    }

    private List<Object> advice(Advised proxy) {
        AdvisedSupport copy = new AdvisedSupport();
        copy.setPreFiltered(proxy.isPreFiltered());
        copy.addAdvisors(proxy.getAdvisors());
        return copy.getInterceptorsAndDynamicInterceptionAdvice(method, proxy.getTargetClass());
    }

    private @Nullable Object throughAdvice(Advised proxy, Object target, @Nullable Object[] arguments)
            throws Throwable {
        List<Object> chain = new ArrayList<>();
        for (Object advice : advice(proxy)) {
            // With any other result than these two, Spring's advice would refuse each call, so it is left out.
            if (!(advice instanceof AsyncExecutionInterceptor)
                    || Future.class.isAssignableFrom(method.getReturnType())) {
                chain.add(advice);
            } else if (method.getReturnType() == void.class) {
                chain.addAll(watched((MethodInterceptor) advice));
            }
        }
        @Nullable Object[] all = Arrays.copyOf(arguments, method.getParameterCount());
        if (KotlinDetector.isSuspendingFunction(method)) {
            all[all.length - 1] = Coroutines.continuationForAdvice();
        }
        return new ReflectiveMethodInvocation(proxy, target, method, all, target.getClass(), chain) {
            @Override
            protected @Nullable Object invokeJoinpoint() throws Throwable {
                return invoke(Objects.requireNonNull(getThis()), Arrays.copyOf(getArguments(), parameters));
            }
        }.proceed();
    }

    /** Returns advice that gives the rest of the chain to the executor, and sets {@link #background}. */
    private List<MethodInterceptor> watched(MethodInterceptor async) {
        CompletableFuture<Boolean> end = new CompletableFuture<>();
        MethodInterceptor before = invocation -> {
            background = end;
            return async.invoke(invocation);
        };
        MethodInterceptor behind = invocation -> {
            try {
                Object result = invocation.proceed();
                end.complete(true);
                return result;
            } catch (Throwable e) {
                end.completeExceptionally(e);
                throw e;
            }
        };
        return List.of(before, behind);
    }
}
