package dev.corrosion.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Test;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import reactor.core.publisher.Flux;
import reactor.test.StepVerifier;

/** Contract of a {@link ReactiveDiscoveryClient}, with the services of {@link DiscoveryClientContract}. */
@NullUnmarked
abstract class ReactiveDiscoveryClientContract {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    abstract ReactiveDiscoveryClient client();

    @Test
    void hasDescriptionAndOrder() {
        assertThat(client().description()).isNotBlank();
        assertThat(client().getOrder()).isEqualTo(7);
    }

    @Test
    void returnsEachServiceNameOnceAndCompletes() {
        StepVerifier.create(client().getServices().collectSortedList())
                .assertNext(services -> assertThat(services).containsExactly("mail", "orders"))
                .expectComplete()
                .verify(TIMEOUT);
    }

    @Test
    void returnsAllInstancesToEachSubscriberAndCompletes() {
        Flux<ServiceInstance> orders = client().getInstances("orders");

        for (int i = 0; i < 2; i++) {
            StepVerifier.create(
                            orders.map(instance -> instance.getUri().toString()).collectSortedList())
                    .assertNext(uris -> assertThat(uris).containsExactly("http://10.0.0.1:80", "https://10.0.0.2:443"))
                    .expectComplete()
                    .verify(TIMEOUT);
        }
    }

    @Test
    void respectsRequestedDemand() {
        StepVerifier.create(client().getInstances("orders"), 1)
                .expectNextCount(1)
                .expectNoEvent(Duration.ofMillis(20))
                .thenRequest(1)
                .expectNextCount(1)
                .expectComplete()
                .verify(TIMEOUT);
    }

    @Test
    void completesEmptyForUnknownService() {
        StepVerifier.create(client().getInstances("nobody")).expectComplete().verify(TIMEOUT);
    }

    @Test
    void probeSucceeds() {
        StepVerifier.create(client().reactiveProbe()).expectComplete().verify(TIMEOUT);
    }

    @Test
    void metadataCanBeChanged() {
        ServiceInstance mail = client().getInstances("mail").blockFirst();

        mail.getMetadata().put("seen", "yes");

        assertThat(mail.getMetadata()).containsEntry("seen", "yes");
    }
}
