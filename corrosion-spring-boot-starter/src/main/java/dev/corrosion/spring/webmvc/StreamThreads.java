package dev.corrosion.spring.webmvc;

import dev.corrosion.internal.Pool;
import dev.corrosion.spring.internal.SpringBean;
import java.util.concurrent.Callable;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.task.ThreadPoolTaskExecutorCustomizer;
import org.springframework.core.Ordered;
import org.springframework.core.env.Environment;
import org.springframework.core.task.AsyncTaskExecutor;
import org.springframework.core.task.TaskDecorator;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;
import org.springframework.web.servlet.config.annotation.AsyncSupportConfigurer;
import org.springframework.web.servlet.config.annotation.WebMvcConfigurer;

/**
 * Lets Web MVC write streams on a pool that replaces blocked threads, in place of the eight threads of Spring Boot's default executor.
 * Its writes block, so eight clients that do not read would stop all streams. An executor that the application has chosen stays.
 */
public final class StreamThreads implements WebMvcConfigurer, Ordered, AutoCloseable {

    private static final String EXECUTOR = "applicationTaskExecutor";
    private static final String DECORATOR = "taskDecorator";
    private static final int DEFAULT_THREADS = 8;

    private final ConfigurableListableBeanFactory beans;
    private final Environment environment;

    /** A stream has one task at a time, so the server's limit of connections bounds the queue. */
    private final Pool pool = Pool.growing("corrosion-streams", failure -> {})
            .reported(
                    "too many clients have stopped reading; lower server.tomcat.connection-timeout, or add instances");

    public StreamThreads(ConfigurableListableBeanFactory beans, Environment environment) {
        this.beans = beans;
        this.environment = environment;
    }

    /** That of Spring Boot's configurer, which is defined earlier. Any configurer that overrides it also overrides this one. */
    @Override
    public int getOrder() {
        return 0;
    }

    @Override
    public void configureAsyncSupport(AsyncSupportConfigurer configurer) {
        ThreadPoolTaskExecutor standard = untouchedDefault();
        if (standard != null) {
            configurer.setTaskExecutor(new Divided(standard, pool, decoratorOf(standard)));
        }
    }

    /** It may come from beans, a builder or a post-processor, and the executor has no getter for it. */
    private static TaskDecorator decoratorOf(ThreadPoolTaskExecutor executor) {
        return new DirectFieldAccessor(executor).getPropertyValue(DECORATOR) instanceof TaskDecorator decorator
                ? decorator
                : task -> task;
    }

    private @Nullable ThreadPoolTaskExecutor untouchedDefault() {
        if (!beans.containsBeanDefinition(EXECUTOR)) {
            return null;
        }
        return beans.getBean(EXECUTOR) instanceof ThreadPoolTaskExecutor executor
                        && SpringBean.isDefinedIn("org.springframework.boot.", beans, EXECUTOR)
                        && new DirectFieldAccessor(executor).isReadableProperty(DECORATOR)
                        && executor.getCorePoolSize() == DEFAULT_THREADS
                        && executor.getQueueCapacity() == Integer.MAX_VALUE // so it never grows, whatever its max-size
                        && !Binder.get(environment)
                                .bind("spring.task.execution.pool.core-size", String.class)
                                .isBound()
                        && beans.getBeanNamesForType(ThreadPoolTaskExecutorCustomizer.class).length == 0
                ? executor
                : null;
    }

    @Override
    public void close() {
        pool.shutdown();
    }

    /** Web MVC calls {@code execute} for the elements of a stream, and {@code submit} for the application's code, as a Callable. */
    private record Divided(AsyncTaskExecutor standard, Executor streams, TaskDecorator decorator)
            implements AsyncTaskExecutor {

        @Override
        public void execute(Runnable write) {
            streams.execute(decorator.decorate(write));
        }

        @Override
        public Future<?> submit(Runnable task) {
            return standard.submit(task);
        }

        @Override
        public <T> Future<T> submit(Callable<T> task) {
            return standard.submit(task);
        }
    }
}
