package dev.corrosion.discovery.registration;

import dev.corrosion.discovery.catalog.ManagementMetadata;
import java.util.Map;
import org.springframework.boot.EnvironmentPostProcessor;
import org.springframework.boot.SpringApplication;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.util.ClassUtils;

/**
 * Makes a server of Spring Boot Admin ignore the registrations of management servers. It identifies an instance by the
 * URL of its health, so they would take the place of their applications.
 */
final class AdminServerDefaults implements EnvironmentPostProcessor {

    private static final String SERVER = "de.codecentric.boot.admin.server.cloud.discovery.InstanceDiscoveryListener";
    private static final String IGNORED = "spring.boot.admin.discovery.ignored-instances-metadata.";

    @Override
    public void postProcessEnvironment(ConfigurableEnvironment environment, SpringApplication application) {
        if (ClassUtils.isPresent(SERVER, null)) {
            environment
                    .getPropertySources()
                    .addLast(new MapPropertySource(
                            "corrosionAdminServer", Map.of(IGNORED + ManagementMetadata.SERVER, "true")));
        }
    }
}
