package dev.corrosion.internal.access;

import java.util.Set;
import java.util.stream.Collectors;

/** Operations that a client may be permitted. */
public enum Scope {
    READ,
    WRITE,
    /** Reading, and {@linkplain ApplicationWrites writing as an application}. */
    APPLICATION;

    /** Converts between these scopes and those of the public API, which have the same names. */
    public static <T extends Enum<T>> Set<T> convert(Set<? extends Enum<?>> scopes, Class<T> type) {
        return scopes.stream().map(scope -> Enum.valueOf(type, scope.name())).collect(Collectors.toUnmodifiableSet());
    }
}
