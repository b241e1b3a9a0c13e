package dev.corrosion.config;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanUtils;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Name;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** What Spring Boot's binder has done to an object by setting one property, so that it can be undone. */
@SuppressWarnings("ReferenceEquality")
final class BoundProperty {

    final @Nullable Method setter;

    /** What the getter returned before the property was set. */
    final @Nullable Object initial;

    @Nullable Object value;

    /** Whether the setter must run again, because another one has interfered. */
    boolean isStale;

    /** Whether another handler has ever contributed to the value, which may then change without its key. */
    boolean isAdvised;

    private final @Nullable Supplier<?> getter;
    private final Collection<BoundProperty> ofBean;
    private final Object owner;
    private @Nullable Field field;

    /** The fields that the setter has written, with the values that they had before any setter ran. */
    private final Map<Field, @Nullable Object> defaults = new HashMap<>();

    /** Whether the setter has only stored its argument in {@link #field}. */
    private boolean isPlain = true;

    /** Whether the setter has added to a list or map other than its own, which cannot be undone. */
    private boolean fillsContainers;

    /** Whether the setter has changed an object that its owner refers to. */
    private boolean delegates;

    // What the last call has replaced, for a rollback.
    private @Nullable Object formerValue;
    private Map<Field, @Nullable Object> formerFields = new HashMap<>();

    /** @param key the name below that of the owner */
    BoundProperty(String key, Bindable<?> target, Object owner, Collection<BoundProperty> ofBean) {
        this.owner = owner;
        this.ofBean = ofBean;
        Class<?> type = target.getType().toClass();
        field = Fields.of(owner).values().keySet().stream()
                .filter(f -> matches(key, nameOf(f)))
                .findFirst()
                .orElse(null);
        setter = Stream.of(ReflectionUtils.getAllDeclaredMethods(owner.getClass()))
                .filter(m -> m.getParameterCount() == 1 && m.getParameterTypes()[0].isAssignableFrom(type))
                .filter(m -> (m.getModifiers() & (Modifier.PRIVATE | Modifier.PROTECTED | Modifier.STATIC)) == 0)
                .filter(m -> matches("set" + (field == null ? key : field.getName()), m.getName()))
                .findFirst()
                .orElse(null);
        getter = target.getValue();
        Object present = !BeanUtils.isSimpleValueType(type) ? read() : hasFieldForArgument() ? stored() : peek();
        initial = Containers.copy(present, type);
        if (field == null && present != null && Containers.copy(present, present.getClass()) != present) {
            // The binder fills the getter's container in place, whatever the name of its field is.
            Fields.of(owner).values().forEach((f, held) -> field = held == present ? f : field);
        }
        Object stored = stored();
        if (field != null && (Containers.isContainer(stored) || !Modifier.isFinal(field.getModifiers()))) {
            remember(field, stored == null ? null : Containers.copy(stored, stored.getClass()));
        }
    }

    private static String nameOf(Field field) {
        Name name = field.getAnnotation(Name.class);
        return name == null ? field.getName() : name.value();
    }

    private static boolean matches(String name, String other) {
        return name.replaceAll("[-_.]", "").equalsIgnoreCase(other.replaceAll("[-_.]", ""));
    }

    private @Nullable Object read() {
        try {
            return getter == null ? null : getter.get();
        } catch (RuntimeException e) {
            return null; // some getters fail as long as they have no value
        }
    }

    /** Calls the getter where a start does not, so one that caches its result must leave no trace. */
    private @Nullable Object peek() {
        Fields before = Fields.of(owner);
        before.values().values().removeIf(Objects::nonNull);
        Object result = read();
        before.restore();
        return result;
    }

    private @Nullable Object stored() {
        return field == null ? null : ReflectionUtils.getField(field, owner);
    }

    private boolean hasFieldForArgument() {
        return field != null && setter != null && field.getType() == setter.getParameterTypes()[0];
    }

    private void remember(Field written, @Nullable Object former) {
        for (BoundProperty other : ofBean) {
            if (other.owner == owner && other.defaults.containsKey(written)) {
                former = other == this
                        ? defaults.get(written)
                        : Containers.copy(other.defaults.get(written), written.getType());
            }
        }
        defaults.put(written, former);
    }

    /** Returns whether other code has exchanged the nested object, so that a start would bind the new one. */
    boolean isReplaced() {
        return isPlain && value != stored() && (isStale || setter == null);
    }

    @Nullable Object defaultValue() {
        return hasFieldForArgument() && defaults.containsKey(field) ? defaults.get(field) : initial;
    }

    /** Gives a copy of the owner a value without calling the setter. Returns false if the field cannot stand for the setter. */
    boolean preview(Object copy, @Nullable Object shown) {
        if (isPlain
                && field != null
                && !Fields.isStatic(field)
                && ClassUtils.isAssignableValue(field.getType(), shown)) {
            ReflectionUtils.setField(field, copy, shown);
            return true;
        }
        return false;
    }

    /** Spring Boot fills the list or map of the getter. This replaces it if possible, or readers would see it half filled. */
    Object fill(Object content) {
        Object present = Containers.isContainer(initial) ? read() : null;
        Object copy = present == null ? null : Containers.like(present, present.getClass(), content);
        if (copy != present && present == stored() && field != null) {
            ReflectionUtils.setField(field, owner, copy);
        } else if (present != null && setter == null && !present.equals(content)) {
            Containers.replaceContent(present, content);
        }
        return content;
    }

    /** Precedes the setter. The result must run after it, and reports if something of the former value may have remained. */
    Runnable watch(Object next, Runnable ifInexact) {
        Fields before = Fields.of(owner);
        List<@Nullable Object> others = new ArrayList<>(before.values().values());
        others.removeIf(other -> other == stored());
        int entries = Containers.entries(others);
        List<Fields> reachable = others.stream()
                .filter(other -> other != null && other.getClass().getClassLoader() != null)
                .map(Fields::of)
                .toList();
        return () -> {
            Map<Field, @Nullable Object> written = before.overwritten();
            written.forEach(this::remember);
            boolean hasGrown = Containers.entries(others) > entries;
            boolean isStored = next.equals(stored());
            fillsContainers |= hasGrown;
            delegates |=
                    reachable.stream().anyMatch(other -> !other.overwritten().isEmpty());
            isPlain &= isStored && !writesOtherFields();
            // The setter has either assigned the same values again, or skipped these fields.
            Set<Field> kept = new Fields(owner, defaults).overwritten().keySet();
            kept.removeIf(f -> written.containsKey(f) || (isStored && f.equals(field)));
            boolean isRollback = next.equals(formerValue) && !next.equals(value);
            if (isRollback) {
                formerFields.keySet().retainAll(kept);
                new Fields(owner, formerFields).restore();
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
        for (BoundProperty other : ofBean) {
            boolean computes = !other.isPlain && !other.defaults.isEmpty() && !Containers.isContainer(other.value);
            boolean shares = writesOtherFields() || other.defaults.containsKey(field);
            other.isStale |= other.owner == owner && !other.fillsContainers && (shares || computes);
        }
    }

    private boolean writesOtherFields() {
        return defaults.keySet().stream().anyMatch(f -> !f.equals(field));
    }

    void callSetter(@Nullable Object argument) {
        if (setter != null && setter.trySetAccessible()) {
            ReflectionUtils.invokeMethod(setter, owner, argument);
        }
    }

    /** Puts the saved fields back. Returns false if the value may still be in force. */
    boolean undo() {
        Object former = peek();
        boolean isPassed = passDefault();
        disturbSiblings();
        Map<Field, @Nullable Object> lost = new Fields(owner, defaults).overwritten();
        // The setter may have closed a resource and made a new one, or refilled a container of which there is a view.
        lost.values().removeIf(saved -> isPassed && (saved instanceof AutoCloseable || saved instanceof Executor));
        if (Containers.isContainer(stored())) {
            lost.remove(field, stored());
        }
        new Fields(owner, lost).restore();
        Object now = peek();
        boolean isCached = now != null && now == former;
        boolean isRestored = (!defaults.isEmpty() && !isCached) || (getter != null && Objects.deepEquals(now, initial));
        return isRestored && (isPassed || !delegates) && !fillsContainers;
    }

    /** Lets the setter pass the default on, for example to an executor. It gets null only if no saved field can do instead. */
    private boolean passDefault() {
        Object argument = Containers.copy(defaultValue(), Object.class);
        if (argument == null && (getter == null || fillsContainers || (!delegates && !defaults.isEmpty()))) {
            return false;
        }
        try {
            callSetter(argument == null ? null : fill(argument));
            return true;
        } catch (RuntimeException e) {
            return false; // a start would not have made this call, so it is no reason to reject the change
        }
    }
}
