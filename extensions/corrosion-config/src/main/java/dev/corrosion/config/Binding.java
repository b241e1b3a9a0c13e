package dev.corrosion.config;

import java.lang.reflect.Field;
import java.util.HashMap;
import java.util.Map;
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
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * One run of Spring Boot's binder over a bean, as the outermost of its handlers. The binder computes all values as at a start, from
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

    final Set<ConfigurationPropertyName> changed = new TreeSet<>();

    /** The properties that no longer have a value. A check finds them for the run that applies the change. */
    final Map<BoundProperty, ConfigurationPropertyName> deleted = new HashMap<>();

    /** The properties that may differ from what a start would give. */
    final Set<ConfigurationPropertyName> inexact = new TreeSet<>();

    BindHandler next = DEFAULT;
    boolean canValidate = true;

    private final Mode mode;
    private final Map<String, BoundProperty> root;
    private final Predicate<ConfigurationPropertyName> hasChangedKey;
    private final Map<Integer, Step> steps = new HashMap<>();
    private Runnable afterSetter = () -> {};

    Binding(Mode mode, Map<String, BoundProperty> root, Predicate<ConfigurationPropertyName> hasChangedKey) {
        this.mode = mode;
        this.root = root;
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
        Bindable<T> advised = next.onStart(name, given, context);
        if (advised != null && advised.getValue() != given.getValue()) {
            steps.values().forEach(outer -> outer.isAdvised = true);
        }
        return advised;
    }

    @Override
    public @Nullable Object onSuccess(
            ConfigurationPropertyName name, Bindable<?> target, BindContext context, Object result) {
        Step step = step(context);
        Object value = next.onSuccess(name, target, context, result);
        steps.values().forEach(outer -> outer.isAdvised |= value != result);
        return value == null ? null : step.accept(value);
    }

    @Override
    public @Nullable Object onFailure(
            ConfigurationPropertyName name, Bindable<?> target, BindContext context, Exception error) throws Exception {
        Step step = step(context);
        if (error instanceof ConverterNotFoundException && step.hasBoundChild && mode != Mode.START) {
            onFinish(name, target, context, null); // the binder ignores this error if it has called a setter
            return null;
        }
        Object value = next.onFailure(name, target, context, error);
        if (step.hasBoundChild) {
            inexact.add(name); // ignoreInvalidFields hides that a setter has failed
        }
        return value == null ? step.unbound() : step.accept(value);
    }

    @Override
    public void onFinish(
            ConfigurationPropertyName name, Bindable<?> target, BindContext context, @Nullable Object result)
            throws Exception {
        Step step = Objects.requireNonNull(steps.get(context.getDepth()));
        if (step.value == null && step.hasBoundChild && mode != Mode.START) {
            // The binder takes a nested object for unbound if none of its setters was called.
            Object nested = onSuccess(name, target, context, Objects.requireNonNull(step.nested()));
            if (nested != null) {
                Objects.requireNonNull(step.property()).callSetter(nested);
            }
        } else if (step.value == null) {
            step.unbound();
        }
        next.onFinish(
                name, canValidate ? target : target.withSuppliedValue(null), context, canValidate ? step.value : null);
        if (step.parent == null) {
            step(context);
        }
    }

    /** A name that the binder visits. It visits many that have no value, so no getter is called before it is needed. */
    private final class Step {

        final @Nullable Step parent;
        final ConfigurationPropertyName name;
        final Bindable<?> target;
        final String key;

        @Nullable Object value;

        boolean hasBoundChild;

        /** Whether another handler has contributed, as Spring Cloud's does with the defaults for all clients. */
        boolean isAdvised;

        private @Nullable BoundProperty property;
        private @Nullable Object nested;

        Step(@Nullable Step parent, ConfigurationPropertyName name, Bindable<?> target) {
            this.parent = parent;
            this.name = name;
            this.target = target;
            key = name.getLastElement(ConfigurationPropertyName.Form.UNIFORM);
            BoundProperty known = siblings().get(key);
            property = known != null && known.isSet() ? known : null;
        }

        private Map<String, BoundProperty> siblings() {
            return parent == null ? root : parent.property == null ? Map.of() : parent.property.children;
        }

        /** Returns null within a value that the binder creates, such as an element of a list. */
        @Nullable BoundProperty property() {
            Object owner = parent == null ? new Object() : parent.nested();
            if (owner != null && property == null) {
                property = new BoundProperty(key, target, owner, siblings().values());
                if (mode != Mode.CHECK) {
                    siblings().put(key, property);
                }
            }
            return owner == null ? null : property;
        }

        /** Returns the existing object whose setters the binder calls, if there is one. */
        @Nullable Object nested() {
            Class<?> type = target.getType().toClass();
            BoundProperty own = nested != null || Containers.isAggregate(type) ? null : property();
            if (own == null) {
                return nested;
            }
            Object found = parent == null || own.isNested ? BoundProperty.read(target.getValue()) : own.initial;
            if (found == null
                    || (parent != null
                            && (!type.isInstance(found)
                                    || BeanUtils.isSimpleValueType(type)
                                    || hasBindConstructor(found)))) {
                return null;
            }
            nested = mode == Mode.CHECK ? Fields.copy(found) : found;
            canValidate &= mode != Mode.CHECK || nested != found;
            if (mode == Mode.APPLY) {
                own.children.values().removeIf(child -> child.owner.getClass() != found.getClass());
                for (BoundProperty child : own.children.values()) {
                    child.isStale = child.owner != found; // a getter or setter may make copies
                    child.owner = found;
                }
                own.children.values().forEach(this::undoIfDeleted);
            }
            return nested;
        }

        private boolean hasBindConstructor(Object found) {
            Bindable<?> existing = Bindable.of(target.getType()).withExistingValue(found);
            return BindConstructorProvider.DEFAULT.getBindConstructor(existing, false) != null;
        }

        /** Returns what the getter would return at a start. */
        @Nullable Object existing() {
            BoundProperty own = property();
            if (nested() != null) {
                return nested;
            }
            return own == null || mode == Mode.START
                    ? Objects.requireNonNull(target.getValue()).get()
                    : Containers.copy(own.initial, target.getType().toClass());
        }

        /** Returns the value for the setter. */
        @Nullable Object accept(Object bound) {
            value = bound;
            BoundProperty own = property();
            if (own == null) {
                return bound;
            } else if (parent != null) {
                parent.hasBoundChild = true;
            }
            boolean isChanged = own.value == null
                    || ((hasBoundChild && own.isNested)
                            ? changed.stream().anyMatch(name::isAncestorOf)
                            : hasChangedKey.test(name) || isAdvised || own.isAdvised);
            if (isChanged) {
                changed.add(name);
            }
            if (own.setter == null
                    && BeanUtils.isSimpleValueType(bound.getClass())
                    && (isChanged || mode != Mode.CHECK)) {
                return bound; // the binder fails unless the getter has this value
            } else if (mode == Mode.CHECK) {
                return isChanged ? preview(own, bound) : null;
            } else if (!isChanged && !own.isStale && mode != Mode.START) {
                return null;
            }
            // An unchanged value is reused, since it may be random.
            Object argument = mode == Mode.START
                    ? bound
                    : own.fill(isChanged || hasBoundChild || own.value == null ? bound : own.value);
            own.isNested = hasBoundChild;
            own.isAdvised = isAdvised;
            afterSetter = own.watch(argument, () -> inexact.add(name));
            return argument;
        }

        @Nullable Object unbound() {
            if (property != null && property.isSet() && mode == Mode.CHECK) {
                changed.add(name);
                deleted.put(property, name);
                canValidate &= !property.isNested;
                preview(property, property.defaultValue());
            } else if (property != null) {
                undoIfDeleted(property);
            }
            return null;
        }

        private void undoIfDeleted(BoundProperty candidate) {
            ConfigurationPropertyName its = deleted.remove(candidate);
            if (its != null && changed.add(its) && !candidate.undo()) {
                inexact.add(its);
            }
        }

        /** Writes to the copy. If the field cannot stand for the setter, only the run that applies the change validates. */
        private @Nullable Object preview(BoundProperty own, @Nullable Object shown) {
            Field field = own.field;
            Object copy = parent == null ? null : parent.nested();
            if (copy != null
                    && canValidate
                    && own.isPlain
                    && field != null
                    && !Fields.isStatic(field)
                    && ClassUtils.isAssignableValue(field.getType(), shown)) {
                ReflectionUtils.setField(field, copy, shown);
            } else if (parent != null) {
                canValidate = false;
            }
            return null;
        }
    }
}
