package dev.corrosion.discovery.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.SQLException;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.WebApplicationType;
import org.springframework.cloud.client.serviceregistry.endpoint.ServiceRegistryEndpoint;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;

/** Context hierarchies with the node in a parent context without a web server, and web servers in child contexts. */
@Tag("medium")
@NullUnmarked
class ContextHierarchyTests {

    private TestApplications applications;
    private ConfigurableApplicationContext parent;

    @BeforeEach
    void startParent() throws SQLException {
        applications = new TestApplications();
        parent = applications.runAsGiven(WebApplicationType.NONE, EmptyConfiguration.class);
    }

    @AfterEach
    void close() throws SQLException {
        applications.close();
    }

    private ConfigurableApplicationContext child(String... properties) {
        return applications.child(parent, WebApplicationType.SERVLET, properties);
    }

    private static String port(ConfigurableApplicationContext context) {
        return context.getEnvironment().getProperty("local.server.port");
    }

    @Test
    void childWithWebServerReplacesRegistrationOfParent() {
        parent = applications.run(WebApplicationType.NONE, EmptyConfiguration.class);
        assertThat(applications.services("service || ':' || port")).containsExactly("orders:7");

        child("corrosion.discovery.instance-id=child");
        assertThat(applications.services("instance_id")).containsExactly("child");
    }

    @Test
    void registersChildWithWebServer() {
        assertThat(applications.services("service")).isEmpty();

        ConfigurableApplicationContext child = child("server.servlet.context-path=/shop");
        assertThat(applications.services("service || ':' || port || metadata"))
                .containsExactly("orders:" + port(child)
                        + "{\"contextPath\":\"/shop\",\"management.context-path\":\"/shop/actuator\"}");

        child.getBean(ServiceRegistryEndpoint.class).setStatus("OUT_OF_SERVICE");
        assertThat(applications.services("status")).containsExactly("OUT_OF_SERVICE");
        child.close();
        assertThat(applications.services("service")).isEmpty();
    }

    @Test
    void registersManagementServerOfChild() {
        ConfigurableApplicationContext child = child("management.server.port=0");
        assertThat(applications.services("service || ':' || port"))
                .containsExactly(
                        "orders:" + port(child),
                        "orders-management:" + child.getEnvironment().getProperty("local.management.port"));
    }

    @Test
    void childrenAreRegisteredIndependently() {
        ConfigurableApplicationContext orders = child();
        ConfigurableApplicationContext admin = child("spring.application.name=admin");
        assertThat(applications.services("service || ':' || port"))
                .containsExactly("admin:" + port(admin), "orders:" + port(orders));
        orders.close();
        assertThat(applications.services("service")).containsExactly("admin");
    }

    @Test
    void closingParentDeregistersChild() {
        child();
        parent.close();
        assertThat(applications.services("service")).isEmpty();
    }

    /** Spring's test context cache pauses contexts while another one is in use. */
    @Test
    void registersAgainAfterPause() {
        ConfigurableApplicationContext child = child();
        child.pause();
        parent.pause();
        assertThat(applications.services("service")).isEmpty();
        parent.restart();
        child.restart();
        assertThat(applications.services("service || ':' || port")).containsExactly("orders:" + port(child));
    }

    @Test
    void childWithoutWebServerIsNotRegistered() {
        parent = applications.run(WebApplicationType.NONE, EmptyConfiguration.class);
        applications
                .child(parent, WebApplicationType.NONE, "spring.application.name=worker")
                .close();
        assertThat(applications.services("service || ':' || port")).containsExactly("orders:7");
    }

    @Configuration(proxyBeanMethods = false)
    static class EmptyConfiguration {}
}
