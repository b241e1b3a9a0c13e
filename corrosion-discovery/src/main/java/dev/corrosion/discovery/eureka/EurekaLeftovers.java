package dev.corrosion.discovery.eureka;

import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.core.env.Environment;

/** Names the properties of Eureka's client that nothing reads any more. Their values may contain passwords. */
public final class EurekaLeftovers {

    private static final Logger log = LoggerFactory.getLogger(EurekaLeftovers.class);

    private static final Map<String, String> REPLACEMENTS = Map.ofEntries(
            Map.entry("eureka.client.service-url", "corrosion.cluster.bootstrap"),
            Map.entry("eureka.client.enabled", "corrosion.discovery.enabled"),
            Map.entry("eureka.client.register-with-eureka", "corrosion.discovery.register"),
            Map.entry("eureka.client.should-unregister-on-shutdown", "corrosion.discovery.deregister"),
            Map.entry("eureka.client.healthcheck.enabled", "corrosion.discovery.health.enabled"),
            Map.entry("eureka.instance.appname", "corrosion.discovery.service-name"),
            Map.entry("eureka.instance.instance-id", "corrosion.discovery.instance-id"),
            Map.entry("eureka.instance.hostname", "corrosion.discovery.hostname"),
            Map.entry("eureka.instance.ip-address", "corrosion.discovery.ip-address"),
            Map.entry("eureka.instance.prefer-ip-address", "corrosion.discovery.prefer-ip-address"),
            Map.entry("eureka.instance.non-secure-port", "corrosion.discovery.port"),
            Map.entry("eureka.instance.secure-port", "corrosion.discovery.port"),
            Map.entry("eureka.instance.secure-port-enabled", "corrosion.discovery.scheme"),
            Map.entry("eureka.instance.initial-status", "corrosion.discovery.initial-status"),
            Map.entry("eureka.instance.metadata-map", "corrosion.discovery.metadata"));

    private EurekaLeftovers() {}

    public static void report(Environment environment) {
        Set<String> found = new TreeSet<>();
        for (ConfigurationPropertySource source : ConfigurationPropertySources.get(environment)) {
            if (source instanceof IterableConfigurationPropertySource names) {
                names.stream()
                        .filter(name -> isIn("eureka.client", name) || isIn("eureka.instance", name))
                        .forEach(name -> found.add(describe(name)));
            }
        }
        if (!found.isEmpty()) {
            log.warn(
                    "These properties have no effect without Eureka's client; replace or remove them: {}",
                    String.join(", ", found));
        }
    }

    private static String describe(ConfigurationPropertyName name) {
        return REPLACEMENTS.entrySet().stream()
                .filter(known -> isIn(known.getKey(), name))
                .map(known -> known.getKey() + " (use " + known.getValue() + ")")
                .findFirst()
                .orElseGet(name::toString);
    }

    private static boolean isIn(String prefix, ConfigurationPropertyName name) {
        ConfigurationPropertyName parent = ConfigurationPropertyName.of(prefix);
        return parent.equals(name) || parent.isAncestorOf(name);
    }
}
