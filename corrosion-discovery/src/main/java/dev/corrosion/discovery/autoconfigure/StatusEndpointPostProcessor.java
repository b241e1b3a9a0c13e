package dev.corrosion.discovery.autoconfigure;

import dev.corrosion.discovery.registration.CorrosionRegistration;
import dev.corrosion.discovery.registration.OtherRegistrationStatus;
import dev.corrosion.spring.internal.SpringBean;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.cloud.client.serviceregistry.ServiceRegistry;
import org.springframework.cloud.client.serviceregistry.endpoint.ServiceRegistryEndpoint;

/** Lets {@code /actuator/serviceregistry} reach Corrosion too, if Spring Cloud has given it another registry. */
final class StatusEndpointPostProcessor implements BeanPostProcessor {

    private static final SpringBean ENDPOINT = new SpringBean(
            "serviceRegistryEndpoint",
            "org.springframework.cloud.client.serviceregistry.endpoint.ServiceRegistryEndpoint",
            "/actuator/serviceregistry with two registries");

    private final ListableBeanFactory beans;

    StatusEndpointPostProcessor(ListableBeanFactory beans) {
        this.beans = beans;
    }

    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        if (!ENDPOINT.matches((ConfigurableListableBeanFactory) beans, bean, name)
                || beans.getBeanNamesForType(ServiceRegistry.class).length < 2) {
            return bean;
        }
        var endpoint = new ServiceRegistryEndpoint(
                beans.getBean(OtherRegistrationStatus.class).forEndpoint());
        endpoint.setRegistration(beans.getBean(CorrosionRegistration.class));
        return endpoint;
    }
}
