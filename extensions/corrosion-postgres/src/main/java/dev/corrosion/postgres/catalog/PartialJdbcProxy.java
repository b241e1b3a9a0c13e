package dev.corrosion.postgres.catalog;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.Wrapper;
import org.jspecify.annotations.Nullable;

/** A JDBC interface of which only some methods are needed. */
abstract class PartialJdbcProxy implements InvocationHandler {

    static <T> T proxy(Class<T> type, PartialJdbcProxy calls) {
        return type.cast(Proxy.newProxyInstance(PartialJdbcProxy.class.getClassLoader(), new Class<?>[] {type}, calls));
    }

    @Override
    public final @Nullable Object invoke(Object self, Method method, @Nullable Object @Nullable [] given)
            throws Throwable {
        @Nullable Object[] arguments = given == null ? new Object[0] : given;
        if (method.getDeclaringClass() == Object.class) {
            return switch (method.getName()) {
                case "equals" -> self == arguments[0];
                case "hashCode" -> System.identityHashCode(self);
                default -> getClass().getSimpleName();
            };
        } else if (method.getDeclaringClass() == Wrapper.class) {
            throw new SQLException("cannot unwrap a connection of the catalogue");
        }
        return call(method, arguments);
    }

    /** Handles a method of the interface. */
    abstract @Nullable Object call(Method method, @Nullable Object[] arguments) throws Throwable;

    static @Nullable Object forward(Object target, Method method, @Nullable Object[] arguments) throws Throwable {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause() == null ? e : e.getCause();
        }
    }

    static SQLException unsupported(Method method) {
        return new SQLFeatureNotSupportedException("not supported for the catalogue: " + method.getName(), "0A000");
    }
}
