package dev.corrosion.config;

import dev.corrosion.CorrosionException;
import dev.corrosion.internal.Texts;
import dev.corrosion.spring.internal.PropertySnapshot;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.beans.TypeMismatchException;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.DataObjectPropertyName;
import org.springframework.boot.context.properties.bind.UnboundConfigurationPropertiesException;
import org.springframework.boot.context.properties.bind.validation.BindValidationException;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.convert.ConversionFailedException;
import org.springframework.util.PlaceholderResolutionException;
import org.springframework.validation.FieldError;
import org.springframework.validation.ObjectError;

/**
 * Why a change was not applied. It has neither the message nor the cause of the failure, since these quote values, which may be
 * secrets.
 */
final class Rejection extends CorrosionException {

    private static final int MAX_KEYS = 5;
    private static final int MAX_TEXT = 500;

    /** Classes that say nothing about where a failure belongs. */
    private static final Pattern GENERAL_CODE =
            Pattern.compile("(java|jdk|sun|org\\.springframework\\.(beans|boot|context|core|expression|util))\\..*");

    /** Names of properties or of a document, separated by commas. */
    final String keys;

    final String reason;

    /** Whether the cause may pass without a change of the table, so that the change is tried again. */
    final boolean isTemporary;

    Rejection(Collection<?> keys, String reason) {
        this(list(keys), shorten(reason), false);
    }

    private Rejection(String keys, String reason, boolean isTemporary) {
        super("Rejected the change of " + keys + ": " + reason);
        this.keys = keys;
        this.reason = reason;
        this.isTemporary = isTemporary;
    }

    /** @param circumstance words that continue the reason */
    Rejection temporary(String circumstance) {
        return new Rejection(keys, reason + circumstance + ", which is retried", true);
    }

    /**
     * Explains a failure.
     *
     * @param suspects keys to name if the failure does not tell the key
     * @param where the words that end the reason, such as the name of a bean
     */
    static Rejection of(Throwable failure, Collection<?> suspects, String where) {
        Optional<Rejection> explained = find(failure, Rejection.class);
        if (explained.isPresent()) {
            return explained.get();
        }
        Optional<BindValidationException> invalid = find(failure, BindValidationException.class);
        if (invalid.isPresent()) {
            ObjectError error =
                    invalid.get().getValidationErrors().getAllErrors().get(0);
            return new Rejection(
                    error instanceof FieldError field
                            ? List.of(invalid.get().getValidationErrors().getName() + "."
                                    + DataObjectPropertyName.toDashedForm(field.getField()))
                            : suspects,
                    "the value violates the constraint " + error.getCode() + where);
        }
        return find(failure, UnboundConfigurationPropertiesException.class)
                .map(e -> new Rejection(
                        e.getUnboundProperties().stream()
                                .map(ConfigurationProperty::getName)
                                .toList(),
                        "no such property, or a gap in a list" + where))
                .or(() -> find(failure, InvalidConfigurationPropertyValueException.class)
                        .map(e -> new Rejection(List.of(e.getName()), "the value is not allowed" + where)))
                .or(() -> find(failure, BindException.class)
                        .filter(e -> find(e, ConversionFailedException.class).isPresent())
                        .map(e -> new Rejection(
                                List.of(e.getName()),
                                cannotConvert(e.getTarget().getType()) + where)))
                .orElseGet(() -> new Rejection(guilty(failure, suspects), cause(failure) + where));
    }

    /** Spring Boot blames the object whose setter has failed. It names the property only in a message, and ignores its @Name there. */
    private static Collection<?> guilty(Throwable failure, Collection<?> suspects) {
        return find(failure, BindException.class).stream()
                .flatMap(e -> Stream.of(
                        e.getName() + "." + String.valueOf(e.getCause()).replaceFirst(".* for property:? ", ""),
                        e.getProperty() == null ? e.getName() : e.getProperty().getName()))
                .<Collection<?>>map(property -> suspects.stream()
                        .filter(key -> PropertySnapshot.isWithin(name(key), name(property)))
                        .toList())
                .filter(keys -> !keys.isEmpty())
                .findFirst()
                .orElse(suspects);
    }

    private static ConfigurationPropertyName name(Object key) {
        return ConfigurationPropertyName.adapt(key.toString(), '.');
    }

    /** Of the names that Spring Boot makes of a prefix and a class, the simple name of the class is enough. */
    static String inBean(String name) {
        return " (bean '" + name.replaceFirst("^scopedTarget\\.|.*-.*[.$]", "") + "')";
    }

    private static String cause(Throwable failure) {
        if (find(failure, PlaceholderResolutionException.class).isPresent()) {
            return "a placeholder is undefined or circular";
        }
        Throwable root = NestedExceptionUtils.getMostSpecificCause(failure);
        if (String.valueOf(root.getMessage()).startsWith("No setter found")) {
            return "the property has no setter";
        }
        return find(failure, TypeMismatchException.class)
                .map(TypeMismatchException::getRequiredType)
                .map(type -> cannotConvert(type.getTypeName()))
                .orElseGet(() -> root.getClass().getSimpleName()
                        + Stream.of(root.getStackTrace())
                                .filter(frame -> !GENERAL_CODE
                                        .matcher(frame.getClassName())
                                        .matches())
                                .findFirst()
                                .map(frame -> " at " + frame)
                                .orElse(""));
    }

    private static String cannotConvert(Object type) {
        return "the value cannot be converted to " + type;
    }

    /** Returns the innermost cause of a type. */
    static <T> Optional<T> find(Throwable failure, Class<T> type) {
        List<Throwable> causes = new ArrayList<>();
        for (Throwable cause = failure; cause != null && !causes.contains(cause); cause = cause.getCause()) {
            causes.add(0, cause);
        }
        return causes.stream().filter(type::isInstance).map(type::cast).findFirst();
    }

    private static String list(Collection<?> keys) {
        return shorten(keys.stream().map(Objects::toString).limit(MAX_KEYS).collect(Collectors.joining(", ")))
                + (keys.size() > MAX_KEYS ? " and others" : "");
    }

    private static String shorten(String text) {
        return Texts.oneLine(Texts.shortened(text, MAX_TEXT));
    }
}
