package dev.corrosion.discovery.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.corrosion.discovery.registration.CorrosionAutoServiceRegistration;
import dev.corrosion.discovery.registration.CorrosionServiceRegistry;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.cloud.client.serviceregistry.AbstractAutoServiceRegistration;
import org.springframework.cloud.client.serviceregistry.AutoServiceRegistration;
import org.springframework.cloud.client.serviceregistry.AutoServiceRegistrationProperties;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.cloud.client.serviceregistry.ServiceRegistry;
import org.springframework.cloud.client.serviceregistry.endpoint.ServiceRegistryEndpoint;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

/** Applications that also have another registry, defined like those of Spring Cloud. */
@NullUnmarked
class OtherRegistryTests {

    private TestApplications applications;

    @BeforeEach
    void createApplications() throws SQLException {
        applications = new TestApplications();
    }

    @AfterEach
    void close() throws SQLException {
        applications.close();
    }

    @Test
    void registersWithBothAndSpringCloudUsesOtherRegistry() {
        ConfigurableApplicationContext context =
                applications.run(WebApplicationType.SERVLET, OtherRegistryConfiguration.class);
        OtherRegistry other = context.getBean(OtherRegistry.class);

        assertThat(applications.services("service")).containsExactly("orders");
        assertThat(other.registered).containsExactly("orders");
        assertThat(context.getBean(AutoServiceRegistration.class)).isInstanceOf(OtherAutoRegistration.class);
        assertThat(context.getBean(CorrosionAutoServiceRegistration.class).isRunning())
                .isTrue();
        context.getBean(ServiceRegistryEndpoint.class).setStatus("OUT_OF_SERVICE");
        assertThat(other.statuses).containsExactly("OUT_OF_SERVICE");
        assertThat(context.getBean(InjectedRegistries.class).corrosionRegistry())
                .isInstanceOf(CorrosionServiceRegistry.class);

        context.close();
        assertThat(applications.services("service")).isEmpty();
        assertThat(other.registered).isEmpty();
    }

    @Test
    @Tag("medium")
    void bothRegistrationsNameTheSameProcess() {
        var context = applications.run(WebApplicationType.NONE, OtherRegistryConfiguration.class);

        assertThat(applications.services("metadata ->> 'corrosion-other-host'")).containsExactly("localhost");
        assertThat(applications.services("metadata ->> 'corrosion-process'"))
                .containsExactly(
                        context.getBean(OtherRegistration.class).getMetadata().get("corrosion-process"));
    }

    @Test
    void statusOfTheEndpointReachesBothRegistries() {
        var context = applications.run(WebApplicationType.NONE, OtherRegistryConfiguration.class);
        ServiceRegistryEndpoint endpoint = context.getBean(ServiceRegistryEndpoint.class);

        for (String status : List.of("OUT_OF_SERVICE", "UP", "DOWN", "UP")) {
            endpoint.setStatus(status);
            assertThat(applications.services("status")).containsExactly(status);
            assertThat(endpoint.getStatus().getBody()).isEqualTo(status);
        }

        context.getBean(OtherRegistry.class).fails = true;
        assertThatThrownBy(() -> endpoint.setStatus("misspelled")).hasMessage("refused");
        assertThat(applications.services("status")).containsExactly("UP");
        assertThatThrownBy(() -> endpoint.setStatus("OUT_OF_SERVICE")).hasMessage("refused");
        assertThat(applications.services("status")).containsExactly("OUT_OF_SERVICE");
    }

    @Test
    @Tag("medium")
    void statusWaitsForTheRegistration() {
        var context = applications.run(
                WebApplicationType.NONE,
                OtherRegistryConfiguration.class,
                "corrosion.discovery.lifecycle.enabled=false");

        context.getBean(ServiceRegistryEndpoint.class).setStatus("OUT_OF_SERVICE");
        context.getBean(CorrosionAutoServiceRegistration.class).start();

        assertThat(applications.services("status")).containsExactly("OUT_OF_SERVICE");
    }

    @Test
    @Tag("medium")
    void endpointWorksIfTheApplicationDoesNotRegisterWithTheOtherRegistry() {
        var context = applications.run(WebApplicationType.NONE, OtherRegistry.class);

        context.getBean(ServiceRegistryEndpoint.class).setStatus("OUT_OF_SERVICE");

        assertThat(applications.services("status")).containsExactly("OUT_OF_SERVICE");
    }

    @Test
    @Tag("medium")
    void followsAnOperatorWhoUsesTheOtherRegistry() {
        var context = applications.run(
                WebApplicationType.NONE, OtherRegistryConfiguration.class, "corrosion.discovery.health.interval=100ms");
        ListedInstances listed = context.getBean(ListedInstances.class);
        ConditionFactory withHeartbeats =
                await().conditionEvaluationListener(condition -> context.publishEvent(new HeartbeatEvent(listed, 1)));
        // Consul also reports this for the maintenance of another instance with the same ID.
        context.getBean(OtherRegistry.class).statuses.add("OUT_OF_SERVICE");
        listed.instances.add(context.getBean(OtherRegistration.class));
        withHeartbeats.until(() -> listed.lookups.get() > 1);
        assertThat(applications.services("status")).containsExactly("UP");

        ServiceInstance own = listed.instances.remove(0);
        withHeartbeats.until(() -> applications.services("status").contains("OUT_OF_SERVICE"));

        listed.instances.add(own);
        withHeartbeats.until(() -> applications.services("status").contains("UP"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"DOWN", "STARTING", "OUT_OF_SERVICE"})
    @Tag("medium")
    void followsEachOverrideAtEurekaButNotItsHealth(String override) {
        var context = applications.run(
                WebApplicationType.NONE, OtherRegistryConfiguration.class, "corrosion.discovery.health.interval=100ms");
        OtherRegistry eureka = context.getBean(OtherRegistry.class);
        ListedInstances listed = context.getBean(ListedInstances.class);
        ConditionFactory withHeartbeats =
                await().conditionEvaluationListener(condition -> context.publishEvent(new HeartbeatEvent(listed, 1)));
        listed.instances.add(context.getBean(OtherRegistration.class));
        listed.lookups.set(0);
        withHeartbeats.until(() -> listed.lookups.get() > 1);

        eureka.fields = Map.of("status", "DOWN", "overriddenStatus", "UNKNOWN");
        ServiceInstance own = listed.instances.remove(0);
        listed.lookups.set(0);
        withHeartbeats.until(() -> listed.lookups.get() > 1);
        assertThat(applications.services("status")).containsExactly("UP");

        listed.instances.add(own); // the list is older than the status
        eureka.fields = Map.of("status", override, "overriddenStatus", override);
        withHeartbeats.until(() -> applications.services("status").contains(override));
        listed.lookups.set(0);
        withHeartbeats.until(() -> listed.lookups.get() > 1);
        assertThat(applications.services("status")).containsExactly(override);

        eureka.fields = Map.of("status", "UP", "overriddenStatus", "UNKNOWN");
        withHeartbeats.until(() -> applications.services("status").contains("UP"));
    }

    @Test
    @Tag("medium")
    void overrideAtEurekaOutlastsARestart() {
        applications.run(WebApplicationType.NONE, OverriddenAtEureka.class);

        await().until(() -> applications.services("status").contains("OUT_OF_SERVICE"));
    }

    @Import(OtherRegistryConfiguration.class)
    static class OverriddenAtEureka {
        OverriddenAtEureka(OtherRegistry eureka) {
            eureka.fields = Map.of("status", "OUT_OF_SERVICE", "overriddenStatus", "OUT_OF_SERVICE");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"_node_maintenance", "_service_maintenance:orders"})
    @Tag("medium")
    void maintenanceAtConsulOutlastsARestart(String check) {
        var context = applications.run(
                WebApplicationType.NONE, OtherRegistryConfiguration.class, "corrosion.discovery.health.interval=100ms");
        Consul consul =
                new Consul(context.getBean(OtherRegistration.class).getMetadata(), List.of(new Consul.Check(check)));
        context.getBeanFactory().registerSingleton("coreConsulClient", consul);

        await().conditionEvaluationListener(condition -> context.publishEvent(new HeartbeatEvent(consul, 1)))
                .until(() -> applications.services("status").contains("OUT_OF_SERVICE"));
    }

    /** Has the shape of Spring Cloud Consul's client and its answers. */
    public record Consul(Map<String, String> meta, List<Check> checks) {
        public record Check(String checkId) {}

        public record Answer(List<Consul> body) {}

        public Consul service() {
            return this;
        }

        public Answer getHealthServices(String name, boolean passing, String token, List<String> tags, Object options) {
            assertThat(options).isNotNull();
            return new Answer(List.of(this));
        }
    }

    @Test
    @Tag("medium")
    void followsTheMaintenanceOfAConsulNodeButNoFailedCheck() {
        var context = applications.run(
                WebApplicationType.NONE, OtherRegistryConfiguration.class, "corrosion.discovery.health.interval=100ms");
        OtherRegistration own = context.getBean(OtherRegistration.class);
        Consul consul =
                new Consul(own.getMetadata(), new CopyOnWriteArrayList<>(List.of(new Consul.Check("serfHealth"))));
        context.getBeanFactory().registerSingleton("coreConsulClient", consul);
        ListedInstances listed = context.getBean(ListedInstances.class);
        ConditionFactory withHeartbeats =
                await().conditionEvaluationListener(condition -> context.publishEvent(new HeartbeatEvent(listed, 1)));
        listed.instances.add(own);
        withHeartbeats.until(() -> listed.lookups.get() > 1);

        listed.instances.clear();
        listed.lookups.set(0);
        withHeartbeats.until(() -> listed.lookups.get() > 1);
        assertThat(applications.services("status")).containsExactly("UP");

        consul.checks().add(new Consul.Check("_node_maintenance"));
        withHeartbeats.until(() -> applications.services("status").contains("OUT_OF_SERVICE"));
    }

    @Configuration(proxyBeanMethods = false)
    @Import(ListedInstances.Clients.class)
    static class OtherRegistryConfiguration {

        @Bean
        OtherRegistry otherRegistry() {
            return new OtherRegistry();
        }

        @Bean
        OtherRegistration otherRegistration() {
            return new OtherRegistration();
        }

        @Bean
        OtherAutoRegistration otherAutoRegistration(
                ApplicationContext context,
                OtherRegistry registry,
                OtherRegistration registration,
                AutoServiceRegistrationProperties properties) {
            return new OtherAutoRegistration(context, registry, registration, properties);
        }

        @Bean
        InjectedRegistries injectedRegistries(ServiceRegistry<?> any, CorrosionServiceRegistry corrosionRegistry) {
            return new InjectedRegistries(any, corrosionRegistry);
        }
    }

    record InjectedRegistries(ServiceRegistry<?> any, CorrosionServiceRegistry corrosionRegistry) {}

    static class OtherRegistration extends DefaultServiceInstance implements Registration {
        OtherRegistration() {
            super("other", "orders", "localhost", 1, false, new HashMap<>());
        }
    }

    static class OtherRegistry implements ServiceRegistry<OtherRegistration> {
        final List<String> registered = new CopyOnWriteArrayList<>();
        final List<String> statuses = new CopyOnWriteArrayList<>();
        volatile boolean fails;

        /** The status in the form of Eureka, if it is set. */
        volatile Map<String, String> fields;

        @Override
        public void register(OtherRegistration registration) {
            registered.add(registration.getServiceId());
        }

        @Override
        public void deregister(OtherRegistration registration) {
            registered.remove(registration.getServiceId());
        }

        @Override
        public void close() {}

        @Override
        public void setStatus(OtherRegistration registration, String status) {
            if (fails) {
                throw new IllegalStateException("refused");
            }
            statuses.add(status);
        }

        @Override
        @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
        public <T> T getStatus(OtherRegistration registration) {
            return (T) (fields != null ? fields : statuses.isEmpty() ? "UP" : statuses.get(statuses.size() - 1));
        }
    }

    static class OtherAutoRegistration extends AbstractAutoServiceRegistration<OtherRegistration> {

        private final OtherRegistration registration;

        OtherAutoRegistration(
                ApplicationContext context,
                OtherRegistry registry,
                OtherRegistration registration,
                AutoServiceRegistrationProperties properties) {
            super(context, registry, properties);
            this.registration = registration;
        }

        @Override
        @SuppressWarnings("deprecation") // deprecated, but abstract
        protected Object getConfiguration() {
            return registration;
        }

        @Override
        protected boolean isEnabled() {
            return true;
        }

        @Override
        protected OtherRegistration getRegistration() {
            return registration;
        }

        @Override
        protected OtherRegistration getManagementRegistration() {
            return registration;
        }
    }
}
