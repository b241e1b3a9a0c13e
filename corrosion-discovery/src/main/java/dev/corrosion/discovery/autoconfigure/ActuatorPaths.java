package dev.corrosion.discovery.autoconfigure;

import dev.corrosion.discovery.catalog.ManagementMetadata;
import java.util.HashMap;
import java.util.Map;
import org.springframework.core.env.Environment;
import org.springframework.util.StringUtils;

/**
 * Paths of the actuator's endpoints.
 *
 * @param servlet path of the dispatcher servlet, which counts on the port of the application only
 */
record ActuatorPaths(String servlet, String base, String health, String prometheus) {

    private static final ActuatorPaths USUAL = new ActuatorPaths("", "/actuator", "health", "prometheus");

    static ActuatorPaths of(Environment environment, String servlet) {
        return new ActuatorPaths(
                servlet,
                environment.getProperty("management.endpoints.web.base-path", USUAL.base),
                environment.getProperty("management.endpoints.web.path-mapping.health", USUAL.health),
                environment.getProperty("management.endpoints.web.path-mapping.prometheus", USUAL.prometheus));
    }

    /** Returns the paths that are not the usual ones, for an actuator below {@code prefix}. */
    Map<String, String> metadata(String prefix) {
        Map<String, String> metadata = new HashMap<>();
        String path = join(prefix, base);
        if (!path.equals(USUAL.base)) {
            metadata.put(ManagementMetadata.PATH, path);
        }
        if (!health.equals(USUAL.health)) {
            metadata.put(ManagementMetadata.HEALTH_PATH, health);
        }
        if (!prometheus.equals(USUAL.prometheus)) {
            metadata.put(ManagementMetadata.METRICS_PATH, join(path, prometheus));
        }
        return metadata;
    }

    static String join(String first, String second) {
        return "/" + String.join("/", StringUtils.tokenizeToStringArray(first + "/" + second, "/"));
    }
}
