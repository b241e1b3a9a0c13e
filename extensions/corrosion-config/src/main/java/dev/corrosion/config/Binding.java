package dev.corrosion.config;

import dev.corrosion.spring.internal.PropertySnapshot;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanUtils;
import org.springframework.boot.context.properties.bind.BindConstructorProvider;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.convert.ConverterNotFoundException;

/**
 * The outermost handler of Spring Boot's binder, for a start or a change of a bean. The binder computes all values as at a start, from
 * the defaults. This handler decides which of them reach their setters: the binder skips a setter if the handler returns null.
 */
@SuppressWarnings("ReferenceEquality")
final class Binding implements BindHandler {

    enum Mode {
        /** Only records what the setters do. */
        START,
        /** Calls no setter. Validators get a copy whose fields have the new values. */
        CHECK,
        APPLY
    }

    final Set<ConfigurationPropertyName> changed = new HashSet<>();

    /** The properties that may differ from what a start would give. */
    final Set<ConfigurationPropertyName> inexact = new TreeSet<>();

    BindHandler next = DEFAULT;
    boolean canValidate = true;

    /** The properties that the bean has got. Those of them that the check has not bound are deleted. */
    private final NavigableMap<ConfigurationPropertyName, BoundProperty> properties;

    /** The names to which another handler has contributed, as Spring Cloud's does with the defaults for all clients. */
    private final Set<ConfigurationPropertyName> advised = new HashSet<>();

    private final Set<ConfigurationPropertyName> bound = new HashSet<>();
    private final Predicate<ConfigurationPropertyName> hasChangedKey;
    private final Map<Integer, Step> steps = new HashMap<>();
    private Mode mode;
    private Runnable afterSetter = () -> {};

    Binding(
            Mode mode,
            NavigableMap<ConfigurationPropertyName, BoundProperty> properties,
            Predicate<ConfigurationPropertyName> hasChangedKey) {
        this.mode = mode;
        this.properties = properties;
        this.hasChangedKey = hasChangedKey;
    }

    /** The binder calls a setter between two calls of its handler, so each call first completes the record of that setter. */
    private Step step(BindContext context) {
        afterSetter.run();
        afterSetter = () -> {};
        return Objects.requireNonNull(steps.get(context.getDepth()));
    }

    @Override
    @SuppressWarnings({"unchecked", "NullAway"}) // the binder takes null from a getter
    public <T> @Nullable Bindable<T> onStart(ConfigurationPropertyName name, Bindable<T> target, BindContext context) {
        steps.put(context.getDepth(), new Step(steps.get(context.getDepth() - 1), name, target));
        Step step = step(context);
        Bindable<T> given = target.getValue() == null ? target : target.withSuppliedValue(() -> (T) step.existing());
        Bindable<T> taken = next.onStart(name, given, context);
        if (taken != null && taken.getValue() != given.getValue()) {
            advised.add(name);
        }
        return taken;
    }

    @Override
    public @Nullable Object onSuccess(
            ConfigurationPropertyName name, Bindable<?> target, BindContext context, Object result) {
        Step step = step(context);
        Object value = next.onSuccess(name, target, context, result);
        if (value != result) {
            advised.add(name);
        }
        return step.accept(value);
    }

    @Override
    public @Nullable Object onFailure(
            ConfigurationPropertyName name, Bindable<?> target, BindContext context, Exception error) throws Exception {
        Step step = step(context);
        if (error instanceof ConverterNotFoundException && step.hasBoundChild() && mode != Mode.START) {
            onFinish(name, target, context, null); // the binder ignores this error if it has called a setter
            return null;
        } else if (step.hasBoundChild()) {
            inexact.add(name); // ignoreInvalidFields may hide that a setter has failed
        }
        return step.accept(next.onFailure(name, target, context, error));
    }

    @Override
    public void onFinish(
            ConfigurationPropertyName name, Bindable<?> target, BindContext context, @Nullable Object result)
            throws Exception {
        Step step = Objects.requireNonNull(steps.get(context.getDepth()));
        if (step.value == null && step.hasBoundChild() && mode != Mode.START) {
            // The binder takes a nested object for unbound if none of its setters was called.
            Object nested = onSuccess(name, target, context, Objects.requireNonNull(step.nested));
            if (nested != null) {
                Objects.requireNonNull(step.property).callSetter(nested);
            }
        } else if (step.value == null) {
            step.accept(null);
        }
        if (step.parent == null) {
            step(context);
        }
        next.onFinish(
                name, canValidate ? target : target.withSuppliedValue(null), context, canValidate ? step.value : null);
    }

    /** Ends the check and undoes the deleted properties, the innermost first. The next run of the binder sets the changed ones. */
    void beginToApply() {
        mode = Mode.APPLY;
        canValidate = true;
        properties.values().forEach(property -> property.isStale = false);
        for (ConfigurationPropertyName name : List.copyOf(properties.descendingKeySet())) {
            if (!bound.contains(name)
                    && !Objects.requireNonNull(properties.remove(name)).undo()) {
                inexact.add(name);
            }
        }
    }

    /** A name that the binder visits. It visits many that have no value, so no getter is called before it is needed. */
    private final class Step {

        final @Nullable Step parent;
        final ConfigurationPropertyName name;
        final Bindable<?> target;

        @Nullable BoundProperty property;

        /** The existing object whose setters the binder calls. */
        @Nullable Object nested;

        @Nullable Object value;

        Step(@Nullable Step parent, ConfigurationPropertyName name, Bindable<?> target) {
            this.parent = parent;
            this.name = name;
            this.target = target;
        }

        /** Returns null within a value that the binder creates, such as an element of a list. */
        @Nullable BoundProperty property() {
            Object owner = parent == null ? new Object() : parent.property() == null ? null : parent.nested;
            if (owner == null || property != null) {
                return property;
            }
            property = properties.get(name);
            if (property == null || (mode == Mode.APPLY && hasSetChild() && property.isReplaced())) {
                properties.keySet().removeIf(key -> property != null && name.isAncestorOf(key));
                // subName() fails for the long names that the binder makes.
                String key = parent == null
                        ? ""
                        : name.toString().substring(parent.name.toString().length());
                property = new BoundProperty(key, target, owner, properties.values());
            }
            // It is always the object that the getter returned first, since a getter or setter may make copies.
            Object found = property.initial;
            if (value == null
                    && found != null
                    && !Containers.isContainer(found)
                    && (parent == null || isJavaBean(found))) {
                nested = mode == Mode.CHECK ? Fields.copy(found) : found;
                canValidate &= mode != Mode.CHECK || nested != found;
            }
            return property;
        }

        private boolean isJavaBean(Object found) {
            Class<?> type = target.getType().toClass();
            return type.isInstance(found)
                    && !type.isArray()
                    && !BeanUtils.isSimpleValueType(type)
                    && BindConstructorProvider.DEFAULT.getBindConstructor(Bindable.ofInstance(found), false) == null;
        }

        /** Returns what the getter would return at a start. */
        @Nullable Object existing() {
            BoundProperty own = property();
            if (own == null || (mode == Mode.START && nested == null)) {
                return Objects.requireNonNull(target.getValue()).get();
            }
            return nested != null
                    ? nested
                    : Containers.copy(own.initial, target.getType().toClass());
        }

        /** Takes the binder's result, which is null for a property without a value. Returns the value for the setter. */
        @Nullable Object accept(@Nullable Object result) {
            value = result;
            BoundProperty own = result != null || properties.containsKey(name) ? property() : null;
            if (own == null) {
                return result;
            } else if (result == null) {
                canValidate &= mode != Mode.CHECK || !hasSetChild();
                return mode == Mode.CHECK ? holdBack(own, own.defaultValue()) : null;
            }
            bound.add(name);
            own.isAdvised |=
                    advised.stream().anyMatch(key -> PropertySnapshot.isWithin(key, name) || key.isAncestorOf(name));
            if (own.setter == null && BeanUtils.isSimpleValueType(result.getClass())) {
                return result; // the binder fails unless the getter has this value
            }
            boolean isChanged = own.value == null
                    || (hasBoundChild()
                            ? changed.stream().anyMatch(name::isAncestorOf)
                            : own.isAdvised || hasChangedKey.test(name));
            if (mode == Mode.CHECK) {
                return isChanged ? holdBack(own, result) : null;
            } else if (!isChanged && !own.isStale) {
                return null;
            }
            // An unchanged value is reused, since it may be random.
            Object argument = isChanged || hasBoundChild() || own.value == null ? result : own.value;
            if (mode == Mode.APPLY) {
                own.fill(argument);
            }
            changed.add(name);
            properties.put(name, own);
            afterSetter = own.watch(argument, () -> inexact.add(name));
            return argument;
        }

        private boolean hasSetChild() {
            return properties.keySet().stream().anyMatch(name::isAncestorOf);
        }

        boolean hasBoundChild() {
            return nested != null && bound.stream().anyMatch(name::isAncestorOf);
        }

        /** If the copy cannot show the value, only the run that applies the change validates. */
        private @Nullable Object holdBack(BoundProperty own, @Nullable Object shown) {
            changed.add(name);
            canValidate = canValidate && (parent == null || own.preview(Objects.requireNonNull(parent.nested), shown));
            return null;
        }
    }
}
