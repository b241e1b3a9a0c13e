package dev.corrosion.jdbc;

import dev.corrosion.sql.PlainSql;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Common behavior of all proxies of one connection: identity, no access to the wrapped objects, and mutual exclusion of
 * threads.
 */
abstract class ProxyHandler implements InvocationHandler {

    private static final @Nullable Object[] NONE = new Object[0];

    private final ReentrantLock lock;

    /**
     * Creates a handler.
     *
     * @param lock lock of the connection
     */
    ProxyHandler(ReentrantLock lock) {
        this.lock = lock;
    }

    /**
     * Handles a call.
     *
     * @param args empty if the method has none
     */
    abstract @Nullable Object call(Object proxy, Method method, @Nullable Object[] args) throws Throwable;

    /** Returns whether the method may run while another thread is using the connection. */
    boolean isConcurrent(String method) {
        return method.equals("isClosed");
    }

    @Override
    public final @Nullable Object invoke(Object proxy, Method method, @Nullable Object @Nullable [] arguments)
            throws Throwable {
        @Nullable Object[] args = arguments == null ? NONE : arguments;
        return switch (method.getName()) {
            case "equals" -> proxy == args[0];
            case "hashCode" -> System.identityHashCode(proxy);
            case "toString" -> toString();
            case "isWrapperFor" -> isPreparer(args[0]) || isInstance(proxy, args[0]);
            case "unwrap" -> getClass().equals(args[0]) || isPreparer(args[0]) ? this : unwrap(proxy, args[0]);
            default -> isConcurrent(method.getName()) ? call(proxy, method, args) : locked(proxy, method, args);
        };
    }

    private boolean isPreparer(@Nullable Object type) {
        return PlainSql.Preparer.class.equals(type) && this instanceof PlainSql.Preparer;
    }

    private @Nullable Object locked(Object proxy, Method method, @Nullable Object[] args) throws Throwable {
        lock.lock();
        try {
            return call(proxy, method, args);
        } finally {
            lock.unlock();
        }
    }

    private static boolean isInstance(Object proxy, @Nullable Object type) {
        return type instanceof Class<?> known && known.isInstance(proxy);
    }

    private static Object unwrap(Object proxy, @Nullable Object type) throws SQLException {
        if (isInstance(proxy, type)) {
            return proxy;
        }
        throw new SQLException("cannot unwrap to " + type + ": the driver's objects are shared within the node");
    }

    /** Handles other methods: calls the default implementation of the interface if there is one. */
    static @Nullable Object unhandled(Object proxy, Method method, @Nullable Object[] args) throws Throwable {
        if (method.isDefault()) {
            return InvocationHandler.invokeDefault(proxy, method, args);
        }
        throw new SQLFeatureNotSupportedException(
                method.getDeclaringClass().getSimpleName() + "." + method.getName() + " is not supported", "0A000");
    }

    /** Returns an argument that must not be null, such as a primitive. */
    static <T> T argument(@Nullable Object[] args, int index, Class<T> type) throws SQLException {
        Object value = args[index];
        if (value == null) {
            throw new SQLException("argument " + (index + 1) + " is null");
        }
        return type.cast(value);
    }
}
