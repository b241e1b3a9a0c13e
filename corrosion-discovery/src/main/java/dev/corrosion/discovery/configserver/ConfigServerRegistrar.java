package dev.corrosion.discovery.configserver;

import dev.corrosion.spring.autoconfigure.startup.BootVersionCheck;
import org.springframework.boot.bootstrap.BootstrapContextClosedEvent;
import org.springframework.boot.bootstrap.BootstrapRegistry.InstanceSupplier;
import org.springframework.boot.bootstrap.ConfigurableBootstrapContext;
import org.springframework.boot.context.event.ApplicationStartingEvent;
import org.springframework.cloud.config.client.ConfigServerInstanceProvider;
import org.springframework.context.ApplicationListener;
import org.springframework.util.ClassUtils;

/**
 * Registers the lookup of Config Servers with Spring Cloud's Config client, if that is on the classpath. It is used if
 * {@code spring.cloud.config.discovery.enabled=true}.
 *
 * <p>The client supports a single lookup function, and the starters of other registries register theirs only if there
 * is none. This listener runs after all of them, regardless of the order of the classpath, and wraps the function of
 * another registry.
 */
final class ConfigServerRegistrar implements ApplicationListener<ApplicationStartingEvent> {

    private static final String CLIENT = "org.springframework.cloud.config.client.ConfigServerInstanceProvider";

    @Override
    public void onApplicationEvent(ApplicationStartingEvent event) {
        if (BootVersionCheck.isSupported()
                && ClassUtils.isPresent(CLIENT, getClass().getClassLoader())) {
            Client.register(event.getBootstrapContext());
        }
    }

    /** Separate class, so that it is loaded only if the client is on the classpath. */
    private static final class Client {

        private static final Class<ConfigServerInstanceProvider.Function> FUNCTION =
                ConfigServerInstanceProvider.Function.class;

        static void register(ConfigurableBootstrapContext bootstrap) {
            ConfigServerLookup lookup = new ConfigServerLookup(
                    bootstrap,
                    bootstrap.isRegistered(FUNCTION) ? bootstrap.getRegisteredInstanceSupplier(FUNCTION) : null);
            bootstrap.register(FUNCTION, InstanceSupplier.of(lookup));
            bootstrap.addCloseListener(
                    (BootstrapContextClosedEvent closed) -> lookup.follow(closed.getApplicationContext()));
        }
    }
}
