package dev.corrosion.spring.internal;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.BeansException;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;
import reactor.core.publisher.Flux;

/**
 * Warns once if Web MVC sends a live stream on the few threads of Spring Boot's default executor. Its writes block, so as many
 * clients that do not read stop all streams.
 */
public final class WebMvcExecutorCheck {

    private static final Logger log = LoggerFactory.getLogger(WebMvcExecutorCheck.class);

    private static final String EXECUTOR = "applicationTaskExecutor";
    private static final int DEFAULT_THREADS = 8;

    /** Subscribes to the streams that Web MVC sends element by element. */
    private static final String SENDER =
            "org.springframework.web.servlet.mvc.method.annotation.ReactiveTypeHandler$AbstractEmitterSubscriber";

    private final ConfigurableListableBeanFactory beans;
    private final AtomicBoolean done;

    public WebMvcExecutorCheck(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
        this.done = new AtomicBoolean(!beans.containsBeanDefinition("mvcContentNegotiationManager")
                || !beans.containsBeanDefinition(EXECUTOR));
    }

    /** Returns a stream that makes the check if Web MVC sends it. Listeners and other subscribers do not use the executor. */
    public <T> Flux<T> watch(Flux<T> stream) {
        if (done.get()) {
            return stream;
        }
        return Flux.defer(() -> {
            // After a change of thread, as in flatMapMany, only the second request comes from Web MVC itself.
            AtomicInteger looks = new AtomicInteger(2);
            return stream.doOnRequest(count -> {
                if (looks.get() > 0 && looks.getAndDecrement() > 0 && isCalledByWebMvc() && !done.getAndSet(true)) {
                    check();
                }
            });
        });
    }

    private static boolean isCalledByWebMvc() {
        return StackWalker.getInstance()
                .walk(frames -> frames.anyMatch(frame -> frame.getClassName().equals(SENDER)));
    }

    private void check() {
        if (beans.getSingleton(EXECUTOR) instanceof ThreadPoolTaskExecutor pool
                && SpringBean.isDefinedIn("org.springframework.boot.", beans, EXECUTOR)
                && isOfWebMvc(pool)) {
            // A pool grows only when its queue is full.
            int threads = pool.getQueueCapacity() == Integer.MAX_VALUE ? pool.getCorePoolSize() : pool.getMaxPoolSize();
            if (threads <= DEFAULT_THREADS) {
                log.warn(
                        "Web MVC sends live streams on the {} threads of Spring Boot's {}. Each client that stops reading"
                                + " blocks one, and when all are blocked, the streams of all other clients wait. Set"
                                + " spring.task.execution.pool.core-size=200, or on Java 24 or later"
                                + " spring.threads.virtual.enabled=true",
                        threads,
                        EXECUTOR);
            }
        }
    }

    /** A {@code WebMvcConfigurer} may have set another executor, and the adapter has no getter for it. */
    private boolean isOfWebMvc(ThreadPoolTaskExecutor pool) {
        try {
            Object adapter = beans.getBean("requestMappingHandlerAdapter");
            return pool.equals(new DirectFieldAccessor(adapter).getPropertyValue("taskExecutor"));
        } catch (BeansException e) {
            return false; // advice must not fail a stream
        }
    }
}
