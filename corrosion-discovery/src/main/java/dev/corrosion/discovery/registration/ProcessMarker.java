package dev.corrosion.discovery.registration;

import dev.corrosion.Internal;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.scope.ScopedObject;
import org.springframework.beans.BeanWrapperImpl;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.util.function.SingletonSupplier;

/**
 * Gives the registrations of a process in Corrosion and in another registry the same random metadata, by which callers match them.
 * Addresses do not suffice: one registry may have a host name and the other an IP address, and the next process at an address may
 * be one without Corrosion.
 */
@Internal
public final class ProcessMarker implements BeanPostProcessor, CorrosionRegistrationCustomizer {

    /** Consul allows no dot in a key. */
    private static final String KEY = "corrosion-process";

    private static final String OTHER_HOST = "corrosion-other-host";

    /** Eureka copies the metadata of this bean at its first lookup, which may precede the creation of its registration. */
    private static final String EUREKA_SETTINGS = "org.springframework.cloud.netflix.eureka.EurekaInstanceConfigBean";

    private static final Logger log = LoggerFactory.getLogger(ProcessMarker.class);

    private final Supplier<String> process =
            SingletonSupplier.of(() -> UUID.randomUUID().toString());
    private final ListableBeanFactory beans;

    public ProcessMarker(ListableBeanFactory beans) {
        this.beans = beans;
    }

    /** Returns the marker of an instance, or an empty string. */
    public static String of(ServiceInstance instance) {
        Map<String, String> metadata = instance.getMetadata();
        return metadata == null ? "" : Objects.requireNonNullElse(metadata.get(KEY), "");
    }

    /** Returns the host by which the other registry knows an instance of the catalogue, and also its killed predecessors. */
    public static String otherHost(ServiceInstance row) {
        return Objects.requireNonNull(row.getMetadata()).getOrDefault(OTHER_HOST, row.getHost());
    }

    @Override
    public void customize(RegistrationBuilder registration) {
        for (String name : beans.getBeanNamesForType(Registration.class)) {
            if (!beans.isTypeMatch(name, CorrosionRegistration.class)) {
                registration.metadata(KEY, process.get());
                try {
                    registration.metadata(
                            OTHER_HOST,
                            Objects.requireNonNull(
                                    beans.getBean(name, Registration.class).getHost()));
                } catch (RuntimeException e) {
                    log.debug("The bean {} has no host yet, so callers do not recognize earlier runs by it", name, e);
                }
            }
        }
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        try {
            if (bean.getClass().getName().equals(EUREKA_SETTINGS)) {
                new BeanWrapperImpl(bean).setPropertyValue("metadataMap[" + KEY + "]", process.get());
            } else if (bean instanceof Registration other
                    && !(bean instanceof CorrosionRegistration || bean instanceof ScopedObject)) {
                Objects.requireNonNull(other.getMetadata()).put(KEY, process.get());
            }
        } catch (RuntimeException e) {
            log.debug("The bean {} accepts no metadata, so callers match its registration by the address", name, e);
        }
        return bean;
    }
}
