package dev.corrosion.discovery.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import de.codecentric.boot.admin.server.cloud.discovery.InstanceDiscoveryListener;
import de.codecentric.boot.admin.server.domain.entities.EventsourcingInstanceRepository;
import de.codecentric.boot.admin.server.domain.entities.InstanceRepository;
import de.codecentric.boot.admin.server.eventstore.InMemoryEventStore;
import de.codecentric.boot.admin.server.services.HashingInstanceUrlIdGenerator;
import de.codecentric.boot.admin.server.services.InstanceRegistry;
import dev.corrosion.Corrosion;
import dev.corrosion.Member;
import dev.corrosion.Statement;
import dev.corrosion.discovery.FakeCluster;
import dev.corrosion.discovery.ServiceRows;
import java.net.URI;
import java.sql.SQLException;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.loadbalancer.LoadBalancerClient;
import org.springframework.context.annotation.Bean;
import org.springframework.test.util.ReflectionTestUtils;
import reactor.core.publisher.Flux;

/** Spring Boot Admin can only report the failure of an instance that its discovery still finds. */
class SpringBootAdminTests {

    @Test
    void adminKeepsFailedInstancesThatCallersDoNotGet() throws SQLException {
        try (TestApplications applications = new TestApplications()) {
            FakeCluster cluster = applications.cluster;
            Corrosion node = cluster.join(2, TestApplications.START);
            Corrosion killed = cluster.join(3, TestApplications.START);
            cluster.write(
                    ServiceRows.instance(node, "stock", "healthy", 1),
                    ServiceRows.instance(node, "stock", "sick", 2),
                    ServiceRows.instance(killed, "billing", "killed", 3),
                    Statement.of("UPDATE services SET host = '127.0.0.1'"),
                    ServiceRows.set("sick", "status = 'DOWN', status_detail = 'unhealthy: db DOWN'"));
            cluster.state(killed, Member.State.DOWN);

            var context = applications.run(WebApplicationType.NONE, Admin.class, "corrosion.discovery.register=false");
            Flux<Integer> monitored = Flux.defer(context.getBean(InstanceRepository.class)::findAll)
                    .filter(instance -> instance.isRegistered())
                    .map(instance -> URI.create(instance.getRegistration().getHealthUrl())
                            .getPort());

            assertThat(monitored.toIterable()).containsExactlyInAnyOrder(1, 2, 3);
            assertThat(context.getBean(DiscoveryClient.class).getInstances("stock"))
                    .hasSize(1);
            assertThat(context.getBean(LoadBalancerClient.class).choose("billing"))
                    .isNull();

            cluster.write(Statement.of("DELETE FROM services WHERE port > 1"));
            await().untilAsserted(() -> assertThat(monitored.toIterable()).containsExactly(1));
        }
    }

    @Test
    void instanceThatRefusesTrafficStaysInTheCatalogue() throws SQLException {
        try (TestApplications applications = new TestApplications()) {
            var context =
                    applications.run(WebApplicationType.NONE, Admin.class, "corrosion.discovery.hostname=127.0.0.1");
            DiscoveryClient callers = context.getBean(DiscoveryClient.class);
            var ofAdmin = (DiscoveryClient) Objects.requireNonNull(
                    ReflectionTestUtils.getField(context.getBean(InstanceDiscoveryListener.class), "discoveryClient"));

            AvailabilityChangeEvent.publish(context, ReadinessState.REFUSING_TRAFFIC);
            await().until(() -> callers.getInstances("orders").isEmpty());
            assertThat(ofAdmin.getInstances("orders")).hasSize(1);

            AvailabilityChangeEvent.publish(context, ReadinessState.ACCEPTING_TRAFFIC);
            await().until(() -> callers.getInstances("orders").size() == 1);
        }
    }

    static class Admin {

        @Bean
        InstanceRepository repository() {
            return new EventsourcingInstanceRepository(new InMemoryEventStore());
        }

        @Bean
        InstanceDiscoveryListener listener(DiscoveryClient client, InstanceRepository repository) {
            var registry = new InstanceRegistry(repository, new HashingInstanceUrlIdGenerator(), instance -> true);
            return new InstanceDiscoveryListener(client, registry, repository);
        }
    }
}
