package dev.corrosion.spring.listener;

import dev.corrosion.spring.internal.SpringBean;
import java.lang.reflect.Array;
import java.util.Set;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.core.ReactiveAdapter;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;
import org.springframework.scheduling.support.ScheduledMethodRunnable;
import reactor.core.publisher.Mono;

/** Drops the calls that a scheduler makes itself. Lets all others pass, also those of other scheduled methods. */
final class ScheduledCallInterceptor implements MethodInterceptor {

    /** Classes of Spring that call scheduled methods; the second one calls those that return a publisher. */
    private static final Set<String> SCHEDULERS = Set.of(
            ScheduledMethodRunnable.class.getName(),
            "org.springframework.scheduling.annotation.ScheduledAnnotationReactiveSupport");

    @Override
    public @Nullable Object invoke(MethodInvocation invocation) throws Throwable {
        if (!isCalledByScheduler()) {
            return invocation.proceed();
        }
        Class<?> result = invocation.getMethod().getReturnType();
        ReactiveAdapter adapter = ListenerResults.adapter(result);
        if (adapter != null) {
            return adapter.fromPublisher(Mono.empty());
        }
        return result.isPrimitive() && result != void.class ? Array.get(Array.newInstance(result, 1), 0) : null;
    }

    /** Has Spring call a method of each kind, and warns if such a call passes. */
    static void check() {
        Probe probe = new Probe();
        ProxyFactory proxies = new ProxyFactory(probe);
        proxies.addAdvice(new ScheduledCallInterceptor());
        ScheduledAnnotationBeanPostProcessor spring = new ScheduledAnnotationBeanPostProcessor();
        spring.postProcessAfterInitialization(proxies.getProxy(Probe.class.getClassLoader()), "probe");
        spring.getScheduledTasks().forEach(task -> task.getTask().getRunnable().run());
        if (probe.called) {
            SpringBean.warn(
                    "@OncePerCluster, whose methods now run on each instance",
                    "it calls scheduled methods in another way");
        }
    }

    static class Probe {
        private boolean called;

        @Scheduled(fixedRate = 1)
        public void plain() {
            called = true;
        }

        @Scheduled(fixedRate = 1)
        public Mono<Void> reactive() {
            called = true;
            return Mono.empty();
        }
    }

    /** Looks at the caller of the proxy. */
    private static boolean isCalledByScheduler() {
        return StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE)
                .walk(frames -> frames.map(StackWalker.StackFrame::getDeclaringClass)
                        .dropWhile(type -> !Advised.class.isAssignableFrom(type))
                        .filter(type -> !Advised.class.isAssignableFrom(type)
                                && !type.getName().startsWith("org.springframework.aop."))
                        .limit(1)
                        .anyMatch(type -> SCHEDULERS.contains(type.getName())));
    }
}
