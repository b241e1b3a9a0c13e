package dev.corrosion.config;

import dev.corrosion.spring.internal.SpringBean;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.ObjectFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.Scope;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.cloud.context.scope.GenericScope;
import org.springframework.cloud.context.scope.refresh.RefreshScope;
import org.springframework.util.ReflectionUtils;

/**
 * Stands before Spring Cloud's refresh scope, which creates a destroyed bean on the thread that next calls it. After a bad change, each
 * such call would fail until the rollback. So calls wait here during a change, and the thread of the change creates the beans.
 */
final class ScopedBeans implements Scope {

    /** Ends the wait of calls, since a bean's constructor or a listener may itself wait for the calling thread. */
    private static final Duration MAX_PAUSE = Duration.ofSeconds(2);

    private static final @Nullable Method LOCK_OF_BEAN =
            ReflectionUtils.findMethod(GenericScope.class, "getLock", String.class);

    /** Calls hold the read lock while they get their bean, and a change holds the write lock. */
    private final ReadWriteLock change = new ReentrantReadWriteLock();

    /** For each bean that was asked for, whether its last creation succeeded. */
    private final Map<String, Boolean> created = new ConcurrentHashMap<>();

    private final ConfigurableListableBeanFactory beans;
    private final GenericScope scope;
    private volatile long endOfPause;

    /** Takes the place of the scope, which must happen before the first scoped bean is created. */
    ScopedBeans(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
        this.scope = BeanFactoryUtils.beanOfTypeIncludingAncestors(beans, RefreshScope.class, false, false);
        if (LOCK_OF_BEAN == null) {
            SpringBean.warn(
                    "nested calls of @RefreshScope beans without a pause at a change", "GenericScope has no getLock");
        } else {
            ReflectionUtils.makeAccessible(LOCK_OF_BEAN);
        }
        beans.registerScope(RefreshAutoConfiguration.REFRESH_SCOPE_NAME, this);
    }

    /** Runs a change while calls wait. The change gets the names of the beans that work before it. */
    void pauseCalls(Consumer<Set<String>> action) {
        endOfPause = System.nanoTime() + MAX_PAUSE.toNanos();
        boolean locked = acquire(change.writeLock());
        try {
            action.accept(Stream.of(beans.getBeanDefinitionNames())
                    .filter(name -> created.getOrDefault(name, false))
                    .collect(Collectors.toCollection(LinkedHashSet::new)));
        } finally {
            if (locked) {
                change.writeLock().unlock();
            }
        }
    }

    /**
     * Destroys all beans, and creates the named ones again.
     *
     * @throws Rejection for the first that fails
     */
    void recreate(Set<String> names, Set<ConfigurationPropertyName> changed) {
        try {
            scope.destroy();
            names.forEach(beans::getBean);
        } catch (BeanCreationException e) {
            throw Rejection.of(e, changed, Rejection.inBean(String.valueOf(e.getBeanName())));
        }
    }

    @Override
    public Object get(String name, ObjectFactory<?> factory) {
        Lock lock = change.readLock();
        boolean locked = lock.tryLock() || (!isWithinCall() && acquire(lock));
        try {
            return scope.get(name, () -> {
                created.put(name, false);
                Object bean = factory.getObject();
                created.put(name, true);
                return bean;
            });
        } finally {
            if (locked) {
                lock.unlock();
            }
        }
    }

    /** The scope destroys a bean only after the calls within it have ended, so these must not wait for the change. */
    private boolean isWithinCall() {
        Method lockOfBean = LOCK_OF_BEAN;
        return lockOfBean != null
                && created.keySet().stream()
                        .anyMatch(name -> ReflectionUtils.invokeMethod(lockOfBean, scope, name)
                                        instanceof ReentrantReadWriteLock lock
                                && lock.getReadHoldCount() > 0);
    }

    private boolean acquire(Lock lock) {
        try {
            return lock.tryLock(endOfPause - System.nanoTime(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    @Override
    public @Nullable Object remove(String name) {
        return scope.remove(name);
    }

    @Override
    public void registerDestructionCallback(String name, Runnable callback) {
        scope.registerDestructionCallback(name, callback);
    }

    @Override
    public @Nullable Object resolveContextualObject(String key) {
        return scope.resolveContextualObject(key);
    }

    @Override
    public @Nullable String getConversationId() {
        return scope.getConversationId();
    }
}
