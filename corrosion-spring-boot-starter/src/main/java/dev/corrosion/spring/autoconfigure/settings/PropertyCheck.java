package dev.corrosion.spring.autoconfigure.settings;

import dev.corrosion.OptionCheck;
import dev.corrosion.OptionCheck.InvalidOptionException;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;

/** Reports an invalid option by the exception for which Spring Boot shows where the property is set. */
public final class PropertyCheck {

    private PropertyCheck() {}

    public static OptionCheck below(String prefix) {
        return new OptionCheck(prefix, PropertyCheck::failure);
    }

    public static InvalidConfigurationPropertyValueException failure(InvalidOptionException invalid) {
        return new InvalidConfigurationPropertyValueException(
                invalid.property, invalid.value, "It " + invalid.rule + ".");
    }
}
