package dev.corrosion.config;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanUtils;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Name;
import org.springframework.util.ReflectionUtils;

/** What Spring Boot's binder has done to an object by setting one property, so that it can be undone. */
@SuppressWarnings("ReferenceEquality")
final class BoundProperty {

    /** The properties of a nested object that Spring Boot has bound in place. */
    final Map<String, BoundProperty> children = new LinkedHashMap<>();

    final @Nullable Field field;
    final @Nullable Method setter;

    /** What the getter returned before the property was set. */
    final @Nullable Object initial;

    Object owner;

    @Nullable Object value;

    /** Whether the setter has only stored its argument in {@link #field}. */
    boolean isPlain = true;

    /** Whether the setter must run again, because another one has interfered. */
    boolean isStale;

    /** Whether the value was bound in place. */
    boolean isNested;

    /** Whether another handler has contributed to the value. */
    boolean isAdvised;

    /** The fields that the setter has written, with the values that they had before any setter ran. */
    private final Map<Field, @Nullable Object> defaults = new HashMap<>();

    private final Collection<BoundProperty> siblings;
    private final @Nullable Supplier<?> getter;
    private final boolean exposesContainer;
    private final List<Field> emptyFields;

    /** Whether the setter has added to a list or map other than its own, which cannot be undone. */
    private boolean fillsContainers;

    /** Whether the setter has changed an object that its owner refers to. */
    private boolean delegates;

    // What the last call has replaced, for a rollback.
    private @Nullable Object formerValue;
    private Map<Field, @Nullable Object> formerFields = new HashMap<>();

    /** @param key the last element of the name, in uniform spelling */
    BoundProperty(String key, Bindable<?> target, Object owner, Collection<BoundProperty> siblings) {
        this.owner = owner;
        this.siblings = siblings;
        Class<?> type = target.getType().toClass();
        Map<Field, @Nullable Object> fields = Fields.read(owner);
        field = fields.keySet().stream()
                .filter(f -> matches(
                        key,
                        f.isAnnotationPresent(Name.class)
                                ? f.getAnnotation(Name.class).value()
                                : f.getName()))
                .findFirst()
                .orElse(null);
        setter = Stream.of(ReflectionUtils.getAllDeclaredMethods(owner.getClass()))
                .filter(m -> m.getParameterCount() == 1 && m.getParameterTypes()[0].isAssignableFrom(type))
                .filter(m -> (m.getModifiers() & (Modifier.PRIVATE | Modifier.PROTECTED | Modifier.STATIC)) == 0)
                .filter(m -> matches("set" + (field == null ? key : field.getName()), m.getName()))
                .findFirst()
                .orElse(null);
        getter = target.getValue();
        Object present = stored();
        if (!BeanUtils.isSimpleValueType(type)) {
            present = read(getter);
        } else if (field == null || field.getType() != type) {
            // Spring Boot calls no getter of a simple value, so one that caches its result must leave no trace.
            Map<Field, @Nullable Object> before = Fields.read(owner);
            present = read(getter);
            Fields.write(owner, before);
        }
        emptyFields =
                fields.keySet().stream().filter(f -> fields.get(f) == null).toList();
        initial = Containers.copy(present, type);
        Object stored = stored();
        Object copy = stored == null ? null : Containers.copy(stored, stored.getClass());
        exposesContainer = copy != stored && stored == present;
        if (field != null && (copy != stored || !Modifier.isFinal(field.getModifiers()))) {
            remember(field, copy);
        }
    }

    private static boolean matches(String name, String other) {
        return name.replaceAll("[-_]", "").equalsIgnoreCase(other.replaceAll("[-_]", ""));
    }

    static @Nullable Object read(@Nullable Supplier<?> getter) {
        try {
            return getter == null ? null : getter.get();
        } catch (RuntimeException e) {
            return null; // some getters fail as long as they have no value
        }
    }

    private @Nullable Object stored() {
        return field == null ? null : ReflectionUtils.getField(field, owner);
    }

    private Optional<BoundProperty> writerOf(Field written) {
        return siblings.stream().filter(p -> p.defaults.containsKey(written)).findFirst();
    }

    private void remember(Field written, @Nullable Object former) {
        Optional<BoundProperty> first = writerOf(written);
        defaults.put(
                written,
                first.isPresent() ? Containers.copy(first.get().defaults.get(written), written.getType()) : former);
    }

    boolean isSet() {
        return value != null || children.values().stream().anyMatch(BoundProperty::isSet);
    }

    @Nullable Object defaultValue() {
        return field != null
                        && setter != null
                        && field.getType() == setter.getParameterTypes()[0]
                        && defaults.containsKey(field)
                ? defaults.get(field)
                : initial;
    }

    /** Spring Boot fills the list or map of the getter. This replaces it if possible, or readers would see it half filled. */
    Object fill(Object content) {
        if (exposesContainer && field != null && field.getType().isInstance(content)) {
            ReflectionUtils.setField(field, owner, content);
        } else if (setter == null && Containers.isContainer(initial)) {
            Object present = Objects.requireNonNull(read(getter));
            return present.equals(content) ? present : Containers.replaceContent(present, content);
        }
        return content;
    }

    /** Precedes the setter. The result must run after it, and reports if something of the former value may have remained. */
    Runnable watch(Object next, Runnable ifInexact) {
        Map<Field, @Nullable Object> before = Fields.read(owner);
        List<@Nullable Object> others = new ArrayList<>(before.values());
        others.removeIf(other -> other == stored());
        int entries = Containers.entries(others);
        BooleanSupplier haveOthersChanged = Fields.watch(others);
        return () -> {
            Map<Field, @Nullable Object> written = Fields.differing(owner, before);
            written.forEach(this::remember);
            boolean hasGrown = Containers.entries(others) > entries;
            boolean isStored = next.equals(stored());
            fillsContainers |= hasGrown;
            delegates |= haveOthersChanged.getAsBoolean();
            isPlain &= isStored && written.keySet().stream().allMatch(f -> f.equals(field));
            // The setter has either assigned the same values again, or skipped these fields.
            Set<Field> kept = Fields.differing(owner, defaults).keySet();
            kept.removeIf(f -> written.containsKey(f) || (isStored && f.equals(field)));
            boolean isRollback = next.equals(formerValue) && !next.equals(value);
            if (isRollback) {
                formerFields.keySet().retainAll(kept);
                Fields.write(owner, formerFields);
            }
            if (isRollback || next.equals(value)) {
                kept.removeIf(f -> !f.equals(field) || !Containers.isContainer(stored()));
            }
            if (value != null && (!kept.isEmpty() || hasGrown || (fillsContainers && Containers.isContainer(next)))) {
                ifInexact.run();
            }
            formerValue = value;
            formerFields = written;
            value = next;
            disturbSiblings();
        };
    }

    /**
     * Another setter must run again if it may share a field with this one, or computes a field, perhaps from this property. Sharing
     * does not show if both write the same value, such as a flag "customized".
     */
    private void disturbSiblings() {
        boolean writesOtherFields = defaults.keySet().stream().anyMatch(f -> !f.equals(field));
        for (BoundProperty other : siblings) {
            boolean computes = !other.isPlain && !other.defaults.isEmpty() && !Containers.isContainer(other.value);
            other.isStale |=
                    !other.fillsContainers && (writesOtherFields || computes || other.defaults.containsKey(field));
        }
    }

    void callSetter(@Nullable Object argument) {
        if (setter != null) {
            ReflectionUtils.makeAccessible(setter);
            ReflectionUtils.invokeMethod(setter, owner, argument);
        }
    }

    /** Puts the saved fields back. Returns false if the value may still be in force. */
    boolean undo() {
        boolean isExact = true;
        for (BoundProperty child : children.values()) {
            isExact &= child.undo();
        }
        if (value == null) {
            return isExact;
        }
        Map<Field, @Nullable Object> before = Fields.read(owner);
        isExact &= passDefault() || !delegates;
        Fields.differing(owner, before).forEach((written, former) -> {
            remember(written, former);
            if (defaults.get(written) instanceof AutoCloseable || defaults.get(written) instanceof Executor) {
                defaults.remove(written); // the setter may have closed that resource, and has just made a new one
            }
        });
        Fields.write(owner, defaults);
        disturbSiblings();
        Object now = read(getter);
        // The getter may return what it has cached, or a container that the setter has changed in place.
        before.keySet()
                .removeIf(f -> !Containers.isContainer(now)
                        && (!emptyFields.contains(f) || writerOf(f).isPresent()));
        boolean isOld = now != null && before.values().stream().anyMatch(old -> old == now);
        boolean isRestored = (!defaults.isEmpty() && !isOld) || (getter != null && Objects.deepEquals(now, initial));
        value = null;
        defaults.clear();
        return isExact && isRestored && !fillsContainers;
    }

    /** Lets the setter pass the default on, for example to an executor. It gets null only if no saved field can do instead. */
    private boolean passDefault() {
        Object argument = Containers.copy(defaultValue(), Object.class);
        try {
            if (setter == null && argument != null) {
                fill(argument);
            } else if (argument != null || (getter != null && !fillsContainers && (delegates || defaults.isEmpty()))) {
                callSetter(argument);
            } else {
                return false;
            }
            return true;
        } catch (RuntimeException e) {
            return false; // a start would not have made this call, so it is no reason to reject the change
        }
    }
}
