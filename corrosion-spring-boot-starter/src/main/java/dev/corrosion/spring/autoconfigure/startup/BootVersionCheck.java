package dev.corrosion.spring.autoconfigure.startup;

import dev.corrosion.spring.autoconfigure.OnLocalNodeCondition;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.autoconfigure.AutoConfigurationImportFilter;
import org.springframework.boot.autoconfigure.AutoConfigurationMetadata;
import org.springframework.context.EnvironmentAware;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.util.ClassUtils;

/**
 * Ends the start where Corrosion cannot work with a Spring Boot before version 4. As a filter of auto-configurations, it
 * runs when all properties are known and before any bean exists. It must use only what Spring Boot 2.7 has, too.
 */
public final class BootVersionCheck implements AutoConfigurationImportFilter, EnvironmentAware {

    static final String ADVICE =
            "Upgrade to Spring Boot 4. Until then, remove the dependencies on Corrosion and use Spring"
                    + " Cloud Consul (spring-cloud-starter-consul-discovery) against a Corrosion agent: set"
                    + " spring.cloud.consul.host to its host and spring.cloud.consul.port=8788. To start without Corrosion, set"
                    + " corrosion.enabled=false.";

    private static final List<String> REGISTRATION_SWITCHES = List.of(
            "corrosion.discovery.enabled",
            "corrosion.discovery.register",
            "spring.cloud.discovery.enabled",
            "spring.cloud.service-registry.enabled",
            "spring.cloud.service-registry.auto-registration.enabled");

    private Environment environment = new StandardEnvironment();
    private boolean warned;

    BootVersionCheck() {}

    /** Returns whether this is Spring Boot 4 or later. If not, code that runs before this check must do nothing. */
    public static boolean isSupported() {
        String version = String.valueOf(SpringBootVersion.getVersion());
        return !version.startsWith("2.") && !version.startsWith("3.");
    }

    static String requirement() {
        return "Corrosion needs Spring Boot 4, but this application has Spring Boot " + SpringBootVersion.getVersion();
    }

    @Override
    public void setEnvironment(Environment environment) {
        this.environment = environment;
    }

    @Override
    public boolean[] match(@Nullable String[] candidates, AutoConfigurationMetadata metadata) {
        boolean[] matches = new boolean[candidates.length];
        Arrays.fill(matches, true);
        if (isSupported()) {
            return matches;
        }
        if (isOn("corrosion.enabled")) {
            check(Arrays.stream(candidates)
                    .filter(Objects::nonNull)
                    .filter(BootVersionCheck::isOwn)
                    .toList());
        } else {
            // Before Spring Boot 3.5, the conditions of these classes are missing and therefore ignored.
            for (int i = 0; i < candidates.length; i++) {
                matches[i] = !isOwn(candidates[i]);
            }
        }
        return matches;
    }

    private void check(List<String> configurations) {
        if (importsConfiguration()) {
            throw new Refusal("spring.config.import=corrosion: does not work");
        }
        if (configurations.isEmpty()) {
            return;
        }
        if (!isPresent("org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty")) {
            throw new Refusal("its auto-configuration does not work");
        }
        if (registersWebServer(configurations)
                && environment.getProperty("corrosion.discovery.port", Integer.class, 0) == 0) {
            throw new Refusal("the port of the web server cannot be found and registered");
        }
        if (configurations.stream().anyMatch(name -> name.endsWith(".CorrosionAutoConfiguration"))
                && !OnLocalNodeCondition.usesAgent(environment)
                && !isPresent("io.netty.channel.IoHandler")) {
            throw new Refusal("a node lacks Netty 4.2");
        }
        if (!warned) {
            warned = true;
            LoggerFactory.getLogger(BootVersionCheck.class)
                    .warn(
                            "{}, which is not supported: health is neither reported nor registered, and other parts may fail. {}",
                            requirement(),
                            ADVICE);
        }
    }

    private boolean importsConfiguration() {
        return isOn("corrosion.config.enabled")
                && environment instanceof ConfigurableEnvironment all
                && all.getPropertySources().stream()
                        .anyMatch(source -> source.getName().startsWith("corrosion:"));
    }

    private boolean registersWebServer(List<String> configurations) {
        return configurations.stream().anyMatch(name -> name.endsWith(".CorrosionRegistrationAutoConfiguration"))
                && REGISTRATION_SWITCHES.stream().allMatch(this::isOn)
                // The types of web environments are optional, and have other packages in Spring Boot 4.
                && ClassUtils.getAllInterfacesAsSet(environment).stream()
                        .anyMatch(type -> type.getName().endsWith("WebEnvironment"));
    }

    private boolean isOn(String property) {
        return environment.getProperty(property, Boolean.class, true);
    }

    private static boolean isOwn(@Nullable String type) {
        return type != null && type.startsWith("dev.corrosion.");
    }

    private static boolean isPresent(String type) {
        return ClassUtils.isPresent(type, BootVersionCheck.class.getClassLoader());
    }

    /** Its message has the advice, since tests and servlet containers may show no analysis. */
    static final class Refusal extends IllegalStateException {

        final String description;

        Refusal(String obstacle) {
            this.description = requirement() + ", with which " + obstacle + ".";
        }

        @Override
        public String getMessage() {
            return description + " " + ADVICE;
        }
    }
}
