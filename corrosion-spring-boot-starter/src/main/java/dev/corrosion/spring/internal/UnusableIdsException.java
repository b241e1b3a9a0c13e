package dev.corrosion.spring.internal;

import dev.corrosion.CorrosionException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Refuses the start of an application whose entities have generated ids that cannot work in a cluster. */
public final class UnusableIdsException extends CorrosionException {

    private static final long serialVersionUID = 1;

    private static final Set<Class<?>> NARROW = Set.of(
            byte.class, Byte.class, short.class, Short.class, int.class, Integer.class, float.class, Float.class);

    /**
     * Creates an exception.
     *
     * @param faults for each id, what is wrong and what to write
     */
    public UnusableIdsException(List<String> faults) {
        super("These generated ids cannot work on the database of a Corrosion node:\n- "
                + String.join("\n- ", new TreeSet<>(faults)));
    }

    /** Returns whether a type of numbers cannot hold the keys that a node generates. */
    public static boolean isNarrow(Class<?> type) {
        return NARROW.contains(type);
    }

    /** Returns the fault of an id whose type {@linkplain #isNarrow is narrow}. */
    public static String narrow(String id, Class<?> type) {
        return id + " has the type " + type.getSimpleName()
                + ", which is too small for the keys that a node generates. Declare it as Long.";
    }
}
