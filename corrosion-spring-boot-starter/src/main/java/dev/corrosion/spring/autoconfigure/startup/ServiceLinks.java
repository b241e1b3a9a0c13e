package dev.corrosion.spring.autoconfigure.startup;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Pattern;
import org.apache.commons.logging.Log;
import org.springframework.boot.EnvironmentPostProcessor;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.logging.DeferredLogFactory;
import org.springframework.core.Ordered;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/**
 * Prevents environment variables of Kubernetes services from setting properties of Corrosion. For a service named
 * {@code corrosion-http}, each container has a variable {@code CORROSION_HTTP_PORT=tcp://10.0.0.1:8788}, which Spring
 * Boot would bind to {@code corrosion.http.port}. Placeholders such as {@code ${CORROSION_HTTP_PORT}} are still
 * resolved.
 */
final class ServiceLinks implements EnvironmentPostProcessor, Ordered {

    private static final String SOURCE = "Kubernetes service variables that begin with CORROSION";

    private static final Pattern NAME = Pattern.compile("CORROSION_(\\w+_)?PORT");
    private static final Pattern ADDRESS = Pattern.compile("(tcp|udp|sctp)://.*");

    private final Log log;

    ServiceLinks(DeferredLogFactory logs) {
        this.log = logs.getLog(ServiceLinks.class);
    }

    /** Runs before any other post-processor reads properties. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public void postProcessEnvironment(ConfigurableEnvironment environment, SpringApplication application) {
        MutablePropertySources sources = environment.getPropertySources();
        Map<String, Object> links = new LinkedHashMap<>();
        for (PropertySource<?> source : sources) {
            if (source instanceof SystemEnvironmentPropertySource variables) {
                Map<String, Object> others = new LinkedHashMap<>(variables.getSource());
                if (others.entrySet().removeIf(ServiceLinks::isLink)) {
                    variables.getSource().entrySet().stream()
                            .filter(ServiceLinks::isLink)
                            .forEach(link -> links.putIfAbsent(link.getKey(), link.getValue()));
                    sources.replace(source.getName(), new SystemEnvironmentPropertySource(source.getName(), others));
                }
            }
        }
        if (!links.isEmpty()) {
            log.debug("Ignoring environment variables of Kubernetes services as properties: " + links.keySet());
            sources.addLast(new MapPropertySource(SOURCE, links));
        }
    }

    private static boolean isLink(Map.Entry<String, Object> variable) {
        return NAME.matcher(variable.getKey()).matches()
                && ADDRESS.matcher(String.valueOf(variable.getValue())).matches();
    }
}
