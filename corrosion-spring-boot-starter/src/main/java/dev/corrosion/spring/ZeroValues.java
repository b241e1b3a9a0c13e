package dev.corrosion.spring;

import dev.corrosion.sql.ValueClass;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;

/** Values for the fields that cannot be null, in a deleted row of which only the key is known. */
final class ZeroValues {

    private static final Map<Class<?>, Object> BY_TYPE = Stream.<Object>of(
                    false, '\0', (byte) 0, (short) 0, 0, 0L, 0f, 0d, "", BigInteger.ZERO, BigDecimal.ZERO)
            .collect(Collectors.toUnmodifiableMap(Object::getClass, zero -> zero));

    private ZeroValues() {}

    /** Returns null if the type has no such value. */
    static @Nullable Object of(ResolvableType type) {
        ValueClass wrapper = ValueClass.of(type.toClass());
        if (wrapper == null) {
            return BY_TYPE.get(ClassUtils.resolvePrimitiveIfNecessary(type.toClass()));
        }
        Class<?> counterpart = wrapper.counterpart();
        Object content = counterpart == null ? of(KotlinShapes.content(type).type()) : BY_TYPE.get(counterpart);
        return content == null ? null : wrapper.wrap(content);
    }
}
