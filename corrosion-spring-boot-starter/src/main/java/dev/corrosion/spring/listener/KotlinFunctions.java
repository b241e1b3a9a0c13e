package dev.corrosion.spring.listener;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import kotlin.reflect.KFunction;
import kotlin.reflect.KParameter;
import kotlin.reflect.jvm.KCallablesJvm;
import kotlin.reflect.jvm.ReflectJvmMapping;
import org.jspecify.annotations.Nullable;
import org.springframework.core.CoroutinesUtils;
import org.springframework.core.KotlinDetector;
import org.springframework.util.ClassUtils;
import reactor.core.publisher.Flux;

/** Suspending functions and default parameters. Can be asked about any method, also without Kotlin on the class path. */
final class KotlinFunctions {

    private KotlinFunctions() {}

    /** Returns the number of parameters as the source has them. */
    static int parameters(Method method) {
        return method.getParameterCount() - (KotlinDetector.isSuspendingFunction(method) ? 1 : 0);
    }

    /** Returns whether the method can be called with only its first parameters. */
    static boolean isCallableWith(Method method, int count) {
        return count == parameters(method)
                || (count < parameters(method)
                        && KotlinDetector.isKotlinReflectPresent()
                        && isKotlin(method)
                        && Reflection.hasDefaultsFrom(method, count));
    }

    /** Returns the library that the method needs and the application lacks, if any. */
    static @Nullable String missingLibrary(Method method, boolean needsDefaults) {
        boolean suspends = KotlinDetector.isSuspendingFunction(method);
        if (suspends
                && !ClassUtils.isPresent("kotlinx.coroutines.reactor.MonoKt", KotlinDetector.class.getClassLoader())) {
            return "org.jetbrains.kotlinx:kotlinx-coroutines-reactor";
        }
        return (suspends || needsDefaults) && isKotlin(method) && !KotlinDetector.isKotlinReflectPresent()
                ? "org.jetbrains.kotlin:kotlin-reflect"
                : null;
    }

    /** Returns whether {@code @JvmOverloads} has made the method from another one, with copies of the annotations. */
    static boolean isOverloadOf(Method method, Method full) {
        int count = parameters(method);
        return count < parameters(full)
                && method.getName().equals(full.getName())
                && Arrays.equals(method.getParameterTypes(), 0, count, full.getParameterTypes(), 0, count)
                && Arrays.equals(method.getAnnotations(), full.getAnnotations())
                && isCallableWith(full, count);
    }

    private static boolean isKotlin(Method method) {
        return KotlinDetector.isKotlinType(method.getDeclaringClass());
    }

    /** Invokes a method, with defaults for further parameters. The result of a suspending function is a publisher. */
    static @Nullable Object invoke(Method method, Object bean, @Nullable Object[] arguments) throws Throwable {
        try {
            if (KotlinDetector.isSuspendingFunction(method)) {
                return Flux.from(CoroutinesUtils.invokeSuspendingFunction(
                                method, bean, Arrays.copyOf(arguments, method.getParameterCount())))
                        .concatMap(ListenerResults::await)
                        .then();
            }
            return arguments.length == method.getParameterCount()
                    ? method.invoke(bean, arguments)
                    : Reflection.invoke(method, bean, arguments);
        } catch (InvocationTargetException e) {
            throw e.getTargetException();
        }
    }

    /** Loaded only if the application has Kotlin's reflection. */
    private static final class Reflection {

        static boolean hasDefaultsFrom(Method method, int index) {
            KFunction<?> function = ReflectJvmMapping.getKotlinFunction(method);
            return function != null
                    && function.getParameters().stream()
                            .filter(parameter -> parameter.getKind() != KParameter.Kind.INSTANCE)
                            .skip(index)
                            .allMatch(KParameter::isOptional);
        }

        static @Nullable Object invoke(Method method, Object bean, @Nullable Object[] arguments) {
            KFunction<?> function = Objects.requireNonNull(ReflectJvmMapping.getKotlinFunction(method));
            KCallablesJvm.setAccessible(function, true);
            Map<KParameter, @Nullable Object> values = new HashMap<>();
            int next = 0;
            for (KParameter parameter : function.getParameters()) {
                if (parameter.getKind() == KParameter.Kind.INSTANCE) {
                    values.put(parameter, bean);
                } else if (next < arguments.length) {
                    values.put(parameter, arguments[next++]);
                }
            }
            return function.callBy(values);
        }
    }
}
