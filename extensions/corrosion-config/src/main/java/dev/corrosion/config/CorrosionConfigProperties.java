package dev.corrosion.config;

import java.time.Duration;
import java.util.List;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;

/**
 * Configuration properties of the import from the replicated table {@code config}. They are needed to read that table, so
 * they cannot be set in it.
 *
 * @param enabled Whether to create the table config, and to let spring.config.import read properties from it.
 * @param name Application names whose properties this application reads from the table config, in addition to the
 *     properties for all applications. If you give several names, later names override earlier names. Default: the
 *     value of spring.application.name.
 * @param refresh Whether to refresh the running application when its properties in the table config change.
 * @param firstSyncTimeout Maximum time that a starting application waits for the cluster before it reads its
 *     configuration. A node without a database waits this long for another node to answer. A node that has a database
 *     waits this long for the changes that it has missed. 0 does not wait.
 * @param allowExpressions Whether values from the table config may contain Spring expressions, such as #{6*7}. If true,
 *     anyone who can write to that table can run code in this application.
 */
@ConfigurationProperties("corrosion.config")
public record CorrosionConfigProperties(
        @DefaultValue("true") boolean enabled,
        @DefaultValue List<String> name,
        @DefaultValue("true") boolean refresh,
        @DefaultValue("30s") Duration firstSyncTimeout,
        @DefaultValue("false") boolean allowExpressions) {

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
