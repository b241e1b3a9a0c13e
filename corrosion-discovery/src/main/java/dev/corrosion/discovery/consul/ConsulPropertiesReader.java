package dev.corrosion.discovery.consul;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.commons.logging.Log;
import org.springframework.boot.EnvironmentPostProcessor;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.logging.DeferredLogFactory;
import org.springframework.core.Ordered;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

/**
 * Uses the {@code spring.cloud.consul.discovery.*} properties as defaults for the corresponding {@code
 * corrosion.discovery.*} properties, if {@code corrosion.discovery.consul.properties=true}. So an application can
 * replace its dependency first and migrate its configuration later.
 */
public final class ConsulPropertiesReader implements EnvironmentPostProcessor, Ordered {

    private static final String ENABLED_PROPERTY = "corrosion.discovery.consul.properties";
    private static final String CONSUL_PREFIX = "spring.cloud.consul.discovery.";
    private static final String CORROSION_PREFIX = "corrosion.discovery.";

    /** Single-valued Consul properties and the corresponding ones of Corrosion. */
    private static final Map<String, String> VALUES = Map.ofEntries(
            Map.entry("enabled", "enabled"),
            Map.entry("register", "register"),
            Map.entry("deregister", "deregister"),
            Map.entry("lifecycle.enabled", "lifecycle.enabled"),
            Map.entry("fail-fast", "fail-fast"),
            Map.entry("service-name", "service-name"),
            Map.entry("instance-id", "instance-id"),
            Map.entry("hostname", "hostname"),
            Map.entry("ip-address", "ip-address"),
            Map.entry("prefer-ip-address", "prefer-ip-address"),
            Map.entry("port", "port"),
            Map.entry("scheme", "scheme"),
            Map.entry("instance-zone", "zone"),
            Map.entry("instance-group", "group"),
            Map.entry("management-port", "management.port"),
            Map.entry("management-suffix", "management.suffix"),
            Map.entry("order", "order"),
            Map.entry("health-check-critical-timeout", "reap-after"),
            Map.entry("health-check-interval", "health.interval"),
            Map.entry("health-check-timeout", "health.timeout"),
            Map.entry("heartbeat.actuator-health-group", "health.group"),
            Map.entry("register-health-check", "health.enabled"));

    /** Properties in {@link #VALUES} that Consul parses as Go durations. */
    private static final Set<String> DURATIONS =
            Set.of("health-check-critical-timeout", "health-check-interval", "health-check-timeout");

    private static final Pattern SIMPLE_DURATION = Pattern.compile("\\d+[a-z]*");

    private static final Map<String, String> LISTS =
            Map.of("tags", "tags", "management-tags", "management.tags", "default-query-tag", "default-query-tags");

    private static final Map<String, String> MAPS = Map.of(
            "metadata", "metadata",
            "management-metadata", "management.metadata",
            "server-list-query-tags", "query-tags");

    /**
     * Properties without an equivalent: they configure HTTP health checks or the Consul agent, which do not exist here.
     */
    private static final List<String> WITHOUT_COUNTERPART = List.of(
            "acl-token",
            "consistency-mode",
            "health-check-path",
            "health-check-url",
            "health-check-headers",
            "health-check-tls-skip-verify",
            "prefer-agent-address",
            "enable-tag-override",
            "datacenters",
            "default-zone-metadata-name",
            "include-hostname-in-instance-id");

    private final Log log;

    ConsulPropertiesReader(DeferredLogFactory logs) {
        this.log = logs.getLog(ConsulPropertiesReader.class);
    }

    /** Runs after the application's configuration files and imports have been loaded. */
    @Override
    public int getOrder() {
        return ConfigDataEnvironmentPostProcessor.ORDER + 2;
    }

    @Override
    public void postProcessEnvironment(ConfigurableEnvironment environment, SpringApplication application) {
        if (!environment.getProperty(ENABLED_PROPERTY, Boolean.class, false)) {
            return;
        }
        Binder binder = Binder.get(environment);
        Map<String, Object> properties = new LinkedHashMap<>();
        VALUES.forEach((consulName, name) -> binder.bind(CONSUL_PREFIX + consulName, String.class)
                .ifBound(value -> properties.put(CORROSION_PREFIX + name, value(consulName, value))));
        LISTS.forEach((consulName, name) -> binder.bind(CONSUL_PREFIX + consulName, Bindable.listOf(String.class))
                .ifBound(values -> putList(properties, CORROSION_PREFIX + name, values)));
        MAPS.forEach((consulName, name) -> binder.bind(
                        CONSUL_PREFIX + consulName, Bindable.mapOf(String.class, String.class))
                .ifBound(map ->
                        map.forEach((key, value) -> properties.put(CORROSION_PREFIX + name + "[" + key + "]", value))));
        binder.bind(CONSUL_PREFIX + "query-passing", Boolean.class)
                .ifBound(passing -> properties.put(CORROSION_PREFIX + "include-unhealthy", !passing));
        binder.bind(CONSUL_PREFIX + "heartbeat.use-actuator-health", Boolean.class)
                .ifBound(use -> properties.putIfAbsent(CORROSION_PREFIX + "health.enabled", use));
        WITHOUT_COUNTERPART.stream()
                .filter(name -> binder.bind(CONSUL_PREFIX + name, Bindable.of(Object.class))
                        .isBound())
                .forEach(name ->
                        log.warn("Ignoring " + CONSUL_PREFIX + name + ", which has no equivalent in Corrosion"));
        environment.getPropertySources().addLast(new MapPropertySource(CONSUL_PREFIX + "* for Corrosion", properties));
        log.info("Using " + properties.size() + " " + CONSUL_PREFIX + "* properties as defaults for "
                + properties.keySet());
    }

    /** An element may contain commas. */
    private static void putList(Map<String, Object> properties, String name, List<String> values) {
        if (values.stream().noneMatch(value -> value.contains(","))) {
            properties.put(name, String.join(",", values));
            return;
        }
        for (int i = 0; i < values.size(); i++) {
            properties.put(name + "[" + i + "]", values.get(i));
        }
    }

    /** Converts Go durations such as {@code 1m30s}, which Spring cannot parse. */
    private static String value(String name, String value) {
        if (!DURATIONS.contains(name) || SIMPLE_DURATION.matcher(value).matches()) {
            return value;
        }
        try {
            return GoDuration.parse(name, value).toString();
        } catch (IllegalArgumentException e) {
            return value; // validated when the target property is bound
        }
    }
}
