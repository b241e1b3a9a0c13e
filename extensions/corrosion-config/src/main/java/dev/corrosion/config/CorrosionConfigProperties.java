package dev.corrosion.config;

import dev.corrosion.Internal;
import java.time.Duration;
import java.util.List;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;

/**
 * Configuration properties of the import from the replicated table {@code config}. They are needed to read that table, so
 * they cannot be set in it.
 *
 * @param enabled Whether to declare the table config and to resolve imports from it.
 * @param name Application names whose rows are read in addition to the rows for all applications. Rows of later names
 *     override those of earlier ones. Default: the value of spring.application.name.
 * @param refresh Whether to apply changes of the configuration while the application runs.
 * @param firstSyncTimeout Maximum time for a node without a local copy of the database to wait for a peer at startup, and
 *     for a node with one to catch up. 0 does not wait.
 */
@ConfigurationProperties("corrosion.config")
@Internal
public record CorrosionConfigProperties(
        @DefaultValue("true") boolean enabled,
        @DefaultValue List<String> name,
        @DefaultValue("true") boolean refresh,
        @DefaultValue("30s") Duration firstSyncTimeout) {

    /** @throws InvalidConfigurationPropertyValueException if the timeout is negative */
    public CorrosionConfigProperties {
        if (firstSyncTimeout.isNegative()) {
            throw new InvalidConfigurationPropertyValueException(
                    "corrosion.config.first-sync-timeout",
                    firstSyncTimeout,
                    "It must not be negative. Set it to 0 to start without waiting.");
        }
    }
}
