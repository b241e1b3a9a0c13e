package dev.corrosion.discovery.autoconfigure;

import dev.corrosion.discovery.registration.CorrosionRegistration;
import dev.corrosion.discovery.registration.OtherRegistrationStatus;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.cloud.client.serviceregistry.ServiceRegistry;
import org.springframework.cloud.client.serviceregistry.endpoint.ServiceRegistryEndpoint;

/** Lets {@code /actuator/serviceregistry} reach Corrosion too, if Spring Cloud has given it another registry. */
final class StatusEndpointPostProcessor implements BeanPostProcessor {

    private static final String ENDPOINT =
            "org.springframework.cloud.client.serviceregistry.endpoint.ServiceRegistryEndpoint";

    private final ListableBeanFactory beans;

    StatusEndpointPostProcessor(ListableBeanFactory beans) {
        this.beans = beans;
    }

    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        if (!bean.getClass().getName().equals(ENDPOINT)
                || beans.getBeanNamesForType(ServiceRegistry.class).length < 2) {
            return bean;
        }
        var endpoint = new ServiceRegistryEndpoint(
                beans.getBean(OtherRegistrationStatus.class).forEndpoint());
        endpoint.setRegistration(beans.getBean(CorrosionRegistration.class));
        return endpoint;
    }
}
