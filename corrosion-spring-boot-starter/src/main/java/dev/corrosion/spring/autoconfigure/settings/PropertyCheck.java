package dev.corrosion.spring.autoconfigure.settings;

import dev.corrosion.DurationRange;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.util.unit.DataSize;

/**
 * Checks the values of properties below a prefix. Throws an exception that names the property and the rule, for which
 * Spring Boot reports the origin of the value.
 */
public final class PropertyCheck {

    private final String prefix;

    public PropertyCheck(String prefix) {
        this.prefix = prefix;
    }

    public PropertyCheck within(DurationRange range, String name, Duration value) {
        return refuse(range.typed().problem(value), name, value);
    }

    public PropertyCheck zeroOrWithin(DurationRange range, String name, Duration value) {
        return refuse(range.typed().problemUnlessZero(value), name, value);
    }

    private PropertyCheck refuse(Optional<String> problem, String name, Object value) {
        return require(problem.isEmpty(), name, value, problem.orElse(""));
    }

    public PropertyCheck atMost(String name, Duration value, String limitName, Duration limit) {
        return require(
                value.compareTo(limit) <= 0,
                name,
                value,
                "must not be longer than " + prefix + limitName + " (" + limit + ")");
    }

    public PropertyCheck atLeast(String name, long value, long least) {
        return require(value >= least, name, value, "must be at least " + least);
    }

    public PropertyCheck atMost(String name, long value, long most) {
        return require(value <= most, name, value, "must be at most " + most);
    }

    public PropertyCheck atLeast(String name, DataSize value, DataSize least) {
        return require(
                value.compareTo(least) >= 0,
                name,
                value,
                "must be at least " + least + "; a number without a unit is in bytes, so add one, as in 8MB or 64KB");
    }

    public PropertyCheck atMostBytes(String name, String value, int most) {
        return require(
                value.getBytes(StandardCharsets.UTF_8).length <= most,
                name,
                value,
                "must be at most " + most + " bytes long in UTF-8");
    }

    public PropertyCheck require(boolean right, String name, Object value, String rule) {
        if (!right) {
            throw new InvalidConfigurationPropertyValueException(prefix + name, value, "It " + rule + ".");
        }
        return this;
    }
}
