package dev.corrosion.discovery.autoconfigure;

import dev.corrosion.IpNetwork;
import dev.corrosion.discovery.catalog.CallableHost;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;

/**
 * Validates the registration properties. Exceptions contain the name of the property, so that Spring Boot reports where
 * it was set.
 */
final class RegistrationPropertyValidator {

    private static final String PREFIX = "corrosion.discovery.";

    /** Minimum time between two health checks. */
    private static final Duration MIN_INTERVAL = Duration.ofMillis(50);

    /** Maximum delay; longer than orchestrators wait for a process to exit. */
    private static final Duration MAX_DELAY = Duration.ofMinutes(10);

    private RegistrationPropertyValidator() {}

    static void validate(CorrosionRegistrationProperties properties) {
        Duration delay = properties.deregisterDelay();
        require(
                !delay.isNegative() && delay.compareTo(MAX_DELAY) <= 0,
                "deregister-delay",
                delay,
                "must be 0 to " + MAX_DELAY.toMinutes() + " minutes");
        CorrosionRegistrationProperties.Health health = properties.health();
        String tooShort = "must be at least " + MIN_INTERVAL.toMillis() + " ms";
        require(health.interval().compareTo(MIN_INTERVAL) >= 0, "health.interval", health.interval(), tooShort);
        require(health.timeout().compareTo(MIN_INTERVAL) >= 0, "health.timeout", health.timeout(), tooShort);
        require(
                !properties.management().suffix().isBlank(),
                "management.suffix",
                "",
                "must not be empty, since the management server needs a service name of its own");
        properties
                .preferredNetworks()
                .forEach(text -> convert("preferred-networks", text, () -> IpNetwork.parse(text)));
        validateHost("ip-address", properties.ipAddress());
        if (!properties.preferIpAddress()) {
            validateHost("hostname", properties.hostname());
        }
    }

    private static void validateHost(String name, @Nullable String host) {
        if (host != null && !host.isBlank()) {
            convert(name, host, () -> CallableHost.check(host));
        }
    }

    /**
     * Runs a conversion, and reports an {@link IllegalArgumentException} as an invalid value of a property below {@code
     * corrosion.discovery}.
     */
    static <T> T convert(String name, @Nullable Object value, Supplier<T> conversion) {
        return convertProperty(PREFIX + name, value, conversion);
    }

    /** Like {@link #convert}, but takes the full name of the property. */
    static <T> T convertProperty(String name, @Nullable Object value, Supplier<T> conversion) {
        try {
            return conversion.get();
        } catch (IllegalArgumentException e) {
            throw new InvalidConfigurationPropertyValueException(name, value, e.getMessage() + ".");
        }
    }

    private static void require(boolean valid, String name, Object value, String rule) {
        if (!valid) {
            throw new InvalidConfigurationPropertyValueException(PREFIX + name, value, "It " + rule + ".");
        }
    }
}
