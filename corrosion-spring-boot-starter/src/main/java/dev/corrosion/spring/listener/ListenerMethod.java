package dev.corrosion.spring.listener;

import dev.corrosion.Row;
import dev.corrosion.spring.Change;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.scope.ScopedObject;
import org.springframework.aop.support.AopUtils;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.util.ReflectionUtils;
import reactor.core.publisher.Mono;

/**
 * Method of a bean that handles changes of a query.
 *
 * @param name display name
 * @param takesChanges whether the method receives single changes instead of the complete result
 * @param parameters number of parameters: one for the rows, and a {@link DeliveryContext}; none for a scheduled method
 * @param rowType type to which rows are mapped
 * @param around what surrounds each call
 */
record ListenerMethod(
        String name,
        Object bean,
        Method method,
        boolean takesChanges,
        int parameters,
        Class<?> rowType,
        UnaryOperator<Mono<Void>> around) {

    /**
     * Creates a listener method.
     *
     * @throws InvalidListenerException if the parameters of the method are not supported
     */
    static ListenerMethod of(Object bean, Class<?> targetType, Method declared) {
        String name = name(targetType, declared);
        boolean isScheduled = AnnotatedElementUtils.hasAnnotation(declared, OncePerCluster.class);
        int parameters = isScheduled ? 0 : RowParameter.count(declared);
        String library = KotlinFunctions.missingLibrary(declared, KotlinFunctions.parameters(declared) > parameters);
        if (library != null) {
            throw new InvalidListenerException(
                    name, "to call this Kotlin function, add the dependency " + library, null);
        }
        if (isScheduled && (!KotlinFunctions.isCallableWith(declared, 0) || !isScheduled(declared))) {
            throw new InvalidListenerException(
                    name,
                    "@OncePerCluster needs a @Scheduled method without parameters, or the method run of an ApplicationRunner or CommandLineRunner",
                    null);
        }
        RowParameter parameter =
                isScheduled ? new RowParameter(true, Row.class) : RowParameter.of(declared, targetType);
        if (parameter == null) {
            throw new InvalidListenerException(
                    name,
                    "it must have exactly one parameter of type Change<T> (each change) or List<T> (complete result)",
                    null);
        }
        try {
            Method invocable = bean instanceof ScopedObject && Modifier.isPrivate(declared.getModifiers())
                    ? declared
                    : AopUtils.selectInvocableMethod(declared, bean.getClass());
            ReflectionUtils.makeAccessible(invocable);
            return new ListenerMethod(
                    name, bean, invocable, parameter.isChange(), parameters, parameter.rowType(), call -> call);
        } catch (IllegalStateException e) { // the message explains how to correct the proxy
            throw new InvalidListenerException(name, String.valueOf(e.getMessage()), e);
        }
    }

    private static boolean isScheduled(Method method) {
        return !AnnotatedElementUtils.findMergedRepeatableAnnotations(method, Scheduled.class)
                .isEmpty();
    }

    /** Returns whether it is a method with {@link OncePerCluster}, which takes no rows. */
    boolean isScheduled() {
        return parameters == 0;
    }

    boolean takesContext() {
        return parameters > 1;
    }

    static String name(Class<?> type, Method method) {
        return Arrays.stream(method.getParameterTypes())
                .map(Class::getSimpleName)
                .collect(Collectors.joining(", ", type.getName() + "." + method.getName() + "(", ")"));
    }

    /** Invokes the method and waits for the end of its work, also if that goes on after it has returned. Signals its failure. */
    Mono<Void> call(Object... arguments) {
        return Mono.defer(() -> around.apply(invoke(arguments)));
    }

    ListenerMethod within(UnaryOperator<Mono<Void>> around) {
        return new ListenerMethod(name, bean, method, takesChanges, parameters, rowType, around);
    }

    private Mono<Void> invoke(Object[] arguments) {
        return Mono.defer(() -> {
                    try {
                        return ListenerCall.begin(bean, method, arguments);
                    } catch (Throwable e) {
                        return Mono.error(e);
                    }
                })
                // Operators of Reactor throw a LinkageError or StackOverflowError instead of signalling it, so the call
                // would never end.
                .onErrorMap(Error.class, error -> new IllegalStateException(name + " failed: " + error, error));
    }

    @Override
    public String toString() {
        return name;
    }

    /** Parameter of a listener method. */
    record RowParameter(boolean isChange, Class<?> rowType) {

        /** Returns the number of arguments that a listener gets. */
        static int count(Method method) {
            return method.getParameterCount() > 1 && method.getParameterTypes()[1] == DeliveryContext.class ? 2 : 1;
        }

        /** Returns the parameter, or null if the method does not have the signature of a listener. */
        static @Nullable RowParameter of(Method method, Class<?> targetType) {
            if (!KotlinFunctions.isCallableWith(method, count(method))) {
                return null;
            }
            ResolvableType type = ResolvableType.forMethodParameter(method, 0, targetType);
            Class<?> raw = type.toClass();
            if (raw != Change.class && raw != List.class) {
                return null;
            }
            return new RowParameter(raw == Change.class, type.getGeneric(0).resolve(Row.class));
        }
    }
}
