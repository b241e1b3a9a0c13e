package dev.corrosion.discovery.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.corrosion.CorrosionException;
import dev.corrosion.discovery.registration.CorrosionAutoServiceRegistration;
import dev.corrosion.discovery.registration.CorrosionManagementRegistrationCustomizer;
import dev.corrosion.discovery.registration.CorrosionRegistration;
import dev.corrosion.discovery.registration.CorrosionRegistrationCustomizer;
import dev.corrosion.discovery.registration.CorrosionServiceRegistry;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.boot.health.actuate.endpoint.HealthEndpoint;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cloud.client.discovery.health.DiscoveryHealthIndicator;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.cloud.client.serviceregistry.RegistrationLifecycle;
import org.springframework.cloud.client.serviceregistry.RegistrationManagementLifecycle;
import org.springframework.cloud.client.serviceregistry.endpoint.ServiceRegistryEndpoint;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

@Tag("medium")
@NullUnmarked
@ExtendWith(OutputCaptureExtension.class)
class RegistrationAutoConfigurationTests {

    private TestApplications applications;

    @BeforeEach
    void createApplications() throws SQLException {
        applications = new TestApplications();
    }

    @AfterEach
    void close() throws SQLException {
        applications.close();
    }

    @ParameterizedTest
    @CsvSource({"SERVLET, server.servlet.context-path", "REACTIVE, spring.webflux.base-path"})
    void registersManagementServerSeparately(WebApplicationType type, String pathProperty) {
        ConfigurableApplicationContext context = applications.run(
                type,
                Customizers.class,
                // Both Tomcat and Netty are on the classpath, and both define the context of a reactive management
                // server.
                "spring.main.allow-bean-definition-overriding=true",
                "management.server.port=0",
                "management.server.base-path=/manage",
                pathProperty + "=/shop",
                "corrosion.discovery.tags=fast,new",
                "corrosion.discovery.metadata.k=v",
                "corrosion.discovery.namespace=test",
                "corrosion.discovery.zone=a",
                "corrosion.discovery.group=blue",
                "corrosion.discovery.version=1.2",
                "corrosion.discovery.weight=3");
        String port = context.getEnvironment().getProperty("local.server.port");
        String management = context.getEnvironment().getProperty("local.management.port");

        assertThat(port).isNotEqualTo(management);
        assertThat(applications.services("service || ' ' || port || ' ' || tags || ' ' || metadata"))
                .containsExactly(
                        "orders " + port + " [\"fast\",\"new\",\"custom\"] {\"contextPath\":\"/shop\",\"k\":\"v\","
                                + "\"management.context-path\":\"/manage/actuator\",\"management.port\":\"" + management
                                + "\",\"management.scheme\":\"http\"}",
                        "orders-management " + management
                                + " [\"management\",\"extra\"] {\"contextPath\":\"/manage\",\"k\":\"v\","
                                + "\"management-server\":\"true\",\"management.context-path\":\"/manage/actuator\"}");
        assertThat(applications.services(
                        "namespace || ' ' || zone || ' ' || service_group || ' ' || version || ' ' || weight"))
                .containsOnly("test a blue 1.2 3");
        List<String> calls = context.getBean(Callbacks.class).calls;
        assertThat(calls).containsExactly("+orders", "orders+", "+orders-management", "orders-management+");
        assertThat(context.getBean(GenericCallback.class).registered).containsExactly("orders");
        calls.clear();

        context.close();
        assertThat(applications.services("service")).isEmpty();
        assertThat(calls).containsExactly("-orders", "-orders-management", "orders-", "orders-management-");
    }

    /** With an invalid host name, all calls would fail and Spring Cloud Gateway would not start. */
    @Test
    void convertsApplicationNameToValidHost() {
        applications.run(
                WebApplicationType.SERVLET,
                Customizers.class,
                "spring.application.name=Order Service",
                "management.server.port=0");
        assertThat(applications.services("service")).containsExactly("Order-Service", "Order-Service-management");
    }

    @ParameterizedTest
    @CsvSource({"SERVLET, server.port=-1, true", "REACTIVE, corrosion.discovery.port=0, false"})
    void webApplicationWithoutPortIsDown(WebApplicationType type, String port, boolean health, CapturedOutput output) {
        applications.run(type, Customizers.class, port, "corrosion.discovery.health.enabled=" + health);
        assertThat(applications.services("port || ' ' || status")).containsExactly("0 DOWN");
        assertThat(output.getOut()).contains("set corrosion.discovery.port");
    }

    @Test
    void namesPropertiesOfEurekaWithoutTheirValues(CapturedOutput output) {
        applications.run(
                WebApplicationType.NONE,
                Customizers.class,
                "eureka.client.serviceUrl.defaultZone=http://user:hidden@127.0.0.1/eureka",
                "eureka.client.registerWithEureka=false",
                "eureka.instance.metadata-map.team=${undefined}",
                "eureka.instance.lease-renewal-interval-in-seconds=5");
        assertThat(output.getOut())
                .contains(
                        "eureka.client.service-url (use corrosion.cluster.bootstrap)",
                        "eureka.client.register-with-eureka (use corrosion.discovery.register)",
                        "eureka.instance.metadata-map (use corrosion.discovery.metadata)",
                        "eureka.instance.lease-renewal-interval-in-seconds")
                .doesNotContain("hidden");
    }

    @Test
    void failsWithInstructionsWithoutApplicationName(CapturedOutput output) {
        assertThatThrownBy(
                () -> applications.run(WebApplicationType.NONE, Customizers.class, "spring.application.name="));
        assertThat(output.getOut()).contains("because it has no name").contains("Set spring.application.name");
    }

    @Test
    void registrationOfManagementServerCanBeDisabled() {
        applications.run(
                WebApplicationType.SERVLET,
                Customizers.class,
                "management.server.port=0",
                "spring.cloud.service-registry.auto-registration.register-management=false");
        assertThat(applications.services("service")).containsExactly("orders");
    }

    @Test
    void statusFollowsHealthUnlessOverridden() {
        ConfigurableApplicationContext context = applications.run(
                WebApplicationType.SERVLET, UnstableHealth.class, "corrosion.discovery.health.interval=50ms");
        UnstableHealthIndicator indicator = context.getBean(UnstableHealthIndicator.class);
        ServiceRegistryEndpoint endpoint = context.getBean(ServiceRegistryEndpoint.class);
        assertThat(applications.services("status")).containsExactly("UP");

        indicator.health = Health.down().withDetail("password", "123").build();
        await().untilAsserted(() -> assertThat(applications.services("status || ' ' || status_detail"))
                .containsExactly("DOWN unhealthy: unstable DOWN"));
        indicator.health = Health.unknown().build();
        await().untilAsserted(() -> assertThat(applications.services("status")).containsExactly("UP"));

        endpoint.setStatus("OUT_OF_SERVICE");
        AvailabilityChangeEvent.publish(context, ReadinessState.REFUSING_TRAFFIC);
        assertThat(applications.services("status_detail")).containsExactly("the application refuses traffic");
        AvailabilityChangeEvent.publish(context, ReadinessState.ACCEPTING_TRAFFIC);
        assertThat(applications.services("status")).containsExactly("OUT_OF_SERVICE");
        assertThat(endpoint.getStatus().getBody())
                .asInstanceOf(InstanceOfAssertFactories.MAP)
                .containsEntry("overriddenStatus", "OUT_OF_SERVICE");
        endpoint.setStatus("CANCEL_OVERRIDE");
        assertThat(applications.services("status")).containsExactly("UP");
    }

    @Test
    void registersUnhealthyApplicationAsDown() {
        applications.run(WebApplicationType.NONE, AlwaysDown.class);
        assertThat(applications.services("status || ' ' || status_detail"))
                .containsExactly("DOWN unhealthy: broken DOWN");
    }

    @Test
    void ignoresHealthOfOtherRegistries() {
        ConfigurableApplicationContext context = applications.run(
                WebApplicationType.NONE,
                FailingOtherRegistries.class,
                "management.health.config.enabled=false", // the Config client's own indicator has the same name as one
                // defined below
                "management.endpoint.health.group.all.include=*",
                "corrosion.discovery.health.group=all");
        assertThat(context.getBean(HealthEndpoint.class).health().getStatus()).isEqualTo(Status.DOWN);
        assertThat(applications.services("status || ' ' || status_detail")).containsExactly("UP ");
    }

    @Test
    void usesConfiguredHealthGroup() {
        applications.run(
                WebApplicationType.NONE,
                AlwaysDown.class,
                "management.endpoint.health.group.serving.include=ping",
                "corrosion.discovery.health.group=serving");
        assertThat(applications.services("status")).containsExactly("UP");
    }

    @Test
    void checksHealthImmediatelyAfterAvailabilityChange() {
        ConfigurableApplicationContext context = applications.run(
                WebApplicationType.NONE,
                Customizers.class,
                "management.health.livenessstate.enabled=true",
                "corrosion.discovery.health.interval=1h");
        assertThat(applications.services("status")).containsExactly("UP");
        AvailabilityChangeEvent.publish(context, LivenessState.BROKEN);
        await().untilAsserted(() -> assertThat(applications.services("status || ' ' || status_detail"))
                .containsExactly("DOWN livenessState DOWN"));
    }

    @Test
    void healthChecksCanBeDisabled() {
        applications.run(WebApplicationType.NONE, AlwaysDown.class, "corrosion.discovery.health.enabled=false");
        assertThat(applications.services("status")).containsExactly("UP");
    }

    @Test
    void keepsRowAsDownIfDeregistrationIsDisabled() {
        applications
                .run(WebApplicationType.NONE, Customizers.class, "corrosion.discovery.deregister=false")
                .close();
        assertThat(applications.services("status")).containsExactly("DOWN");
    }

    @Test
    void canBeStartedManuallyIfLifecycleIsDisabled() {
        ConfigurableApplicationContext context = applications.run(
                WebApplicationType.NONE, Customizers.class, "corrosion.discovery.lifecycle.enabled=false");
        assertThat(applications.services("status")).isEmpty();
        CorrosionAutoServiceRegistration registration = context.getBean(CorrosionAutoServiceRegistration.class);
        registration.start();
        assertThat(applications.services("status")).containsExactly("UP");
        registration.stop();
        assertThat(applications.services("status")).isEmpty();
    }

    @Test
    void failedRegistrationFailsStartOrIsRetried() {
        assertThatThrownBy(() -> applications.run(WebApplicationType.NONE, FailingOnce.class))
                .hasMessageContaining("expected failure");
        assertThat(applications.services("status")).isEmpty();

        applications.run(WebApplicationType.NONE, FailingOnce.class, "corrosion.discovery.fail-fast=false");
        await().untilAsserted(() -> assertThat(applications.services("status")).containsExactly("UP"));
    }

    @ParameterizedTest
    @CsvSource({
        "port, 70000, 65535",
        "service-name, !!!, order-service",
        "hostname, my_host, not valid in a URI",
        "ip-address, 10.0.0.1:80, without scheme and port",
        "scheme, ht tp, http or https",
        "weight, 0, 1 to",
        "preferred-networks, eth0, 10.0.0.0/8",
        "preferred-networks, 203.0.113.0/24, No address of this machine",
        "deregister-delay, -1s, minutes",
        "reap-after, 5, 5s is seconds",
        "health.interval, 1ms, 50 ms",
        "health.group, nowhere, management.endpoint.health.group",
        "management.suffix, , suffix",
    })
    void rejectsInvalidValuesWithPropertyName(String property, String value, String text) {
        assertThatThrownBy(() -> applications.run(
                        WebApplicationType.NONE,
                        Customizers.class,
                        "corrosion.discovery." + property + "=" + (value == null ? "" : value)))
                .rootCause()
                .satisfies(cause -> assertThat(description(cause))
                        .contains("corrosion.discovery." + property)
                        .contains(text));
    }

    private static String description(Throwable cause) {
        return cause instanceof InvalidConfigurationPropertyValueException invalid
                ? invalid.getName() + " " + invalid.getReason()
                : String.valueOf(cause);
    }

    @Test
    void registryCanBeUsedWithoutAutoRegistration() {
        ConfigurableApplicationContext context = applications.run(
                WebApplicationType.NONE,
                Customizers.class,
                "spring.cloud.service-registry.auto-registration.enabled=false");
        assertThat(context.getBeanNamesForType(CorrosionAutoServiceRegistration.class))
                .isEmpty();
        CorrosionServiceRegistry registry = context.getBean(CorrosionServiceRegistry.class);
        registry.register(registry.registration("reports").port(7).build());
        assertThat(applications.services("service")).containsExactly("reports");
        context.close();
        assertThat(applications.services("service")).isEmpty();
    }

    @Configuration(proxyBeanMethods = false)
    static class Customizers {

        @Bean
        CorrosionRegistrationCustomizer tag() {
            return registration -> registration.tag("custom");
        }

        @Bean
        CorrosionManagementRegistrationCustomizer managementTag() {
            return registration -> registration.tag("extra");
        }

        @Bean
        Callbacks callbacks() {
            return new Callbacks();
        }

        @Bean
        GenericCallback genericCallback() {
            return new GenericCallback();
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class UnstableHealth {

        @Bean
        UnstableHealthIndicator unstableHealthIndicator() {
            return new UnstableHealthIndicator();
        }
    }

    static class UnstableHealthIndicator implements HealthIndicator {
        volatile Health health = Health.up().build();

        @Override
        public Health health() {
            return health;
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class AlwaysDown {

        @Bean
        HealthIndicator brokenHealthIndicator() {
            return () -> Health.down().build();
        }
    }

    /** Indicators with the names that the clients of these registries use. */
    @Configuration(proxyBeanMethods = false)
    static class FailingOtherRegistries {

        @Bean
        HealthIndicator consulHealthIndicator() {
            return () -> Health.down().build();
        }

        @Bean
        HealthIndicator zookeeperHealthIndicator() {
            return () -> Health.down().build();
        }

        @Bean
        HealthIndicator corrosionDatabasesHealthContributor() {
            return () -> Health.down().build();
        }

        @Bean
        HealthIndicator kubernetesHealthIndicator() {
            return () -> Health.down().build();
        }

        @Bean
        HealthIndicator nacosDiscoveryHealthIndicator() {
            return () -> Health.outOfService().build();
        }

        @Bean
        HealthIndicator clientConfigServerHealthIndicator() {
            return () -> Health.down().build();
        }

        /** Part of {@code discoveryComposite}, like Eureka's. */
        @Bean
        DiscoveryHealthIndicator eurekaHealthIndicator() {
            return new DiscoveryHealthIndicator() {
                @Override
                public String getName() {
                    return "eureka";
                }

                @Override
                public Health health() {
                    return Health.down().build();
                }
            };
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class FailingOnce {

        @Bean
        Callbacks callbacks() {
            return new Callbacks() {
                private boolean failed;

                @Override
                public void postProcessBeforeStartRegister(CorrosionRegistration registration) {
                    if (!failed) {
                        failed = true;
                        throw new CorrosionException("expected failure");
                    }
                }
            };
        }
    }

    /** Callback that works with any registry. */
    static class GenericCallback implements RegistrationLifecycle<Registration> {
        final List<String> registered = new CopyOnWriteArrayList<>();

        @Override
        public void postProcessBeforeStartRegister(Registration registration) {}

        @Override
        public void postProcessAfterStartRegister(Registration registration) {
            registered.add(registration.getServiceId());
        }

        @Override
        public void postProcessBeforeStopRegister(Registration registration) {}

        @Override
        public void postProcessAfterStopRegister(Registration registration) {}
    }

    static class Callbacks implements RegistrationManagementLifecycle<CorrosionRegistration> {
        final List<String> calls = new CopyOnWriteArrayList<>();

        @Override
        public void postProcessBeforeStartRegister(CorrosionRegistration registration) {
            calls.add("+" + registration.getServiceId());
        }

        @Override
        public void postProcessAfterStartRegister(CorrosionRegistration registration) {
            calls.add(registration.getServiceId() + "+");
        }

        @Override
        public void postProcessBeforeStopRegister(CorrosionRegistration registration) {
            calls.add("-" + registration.getServiceId());
        }

        @Override
        public void postProcessAfterStopRegister(CorrosionRegistration registration) {
            calls.add(registration.getServiceId() + "-");
        }

        @Override
        public void postProcessBeforeStartRegisterManagement(CorrosionRegistration registration) {
            postProcessBeforeStartRegister(registration);
        }

        @Override
        public void postProcessAfterStartRegisterManagement(CorrosionRegistration registration) {
            postProcessAfterStartRegister(registration);
        }

        @Override
        public void postProcessBeforeStopRegisterManagement(CorrosionRegistration registration) {
            postProcessBeforeStopRegister(registration);
        }

        @Override
        public void postProcessAfterStopRegisterManagement(CorrosionRegistration registration) {
            postProcessAfterStopRegister(registration);
        }
    }
}
