package dev.corrosion.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.net.URI;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Test;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;

/**
 * Contract of a {@link DiscoveryClient}. The client under test must have the service {@code orders} at {@code
 * http://10.0.0.1:80} and {@code https://10.0.0.2:443}, with metadata {@code zone=north}, and the service {@code mail}
 * at {@code http://[fd00::1]:25}.
 */
@NullUnmarked
abstract class DiscoveryClientContract {

    abstract DiscoveryClient client();

    @Test
    void hasDescriptionAndOrder() {
        assertThat(client().description()).isNotBlank();
        assertThat(client().getOrder()).isEqualTo(7);
    }

    @Test
    void returnsEachServiceNameOnce() {
        assertThat(client().getServices()).containsExactlyInAnyOrder("mail", "orders");
    }

    @Test
    void returnsAllInstancesOfService() {
        List<ServiceInstance> orders = client().getInstances("orders");

        assertThat(orders)
                .extracting(instance -> instance.getUri().toString())
                .containsExactlyInAnyOrder("http://10.0.0.1:80", "https://10.0.0.2:443");
        assertThat(orders).allSatisfy(instance -> {
            assertThat(instance.getServiceId()).isEqualTo("orders");
            assertThat(instance.getInstanceId()).isNotBlank();
            assertThat(instance.getMetadata()).containsEntry("zone", "north");
            assertThat(instance.isSecure()).isEqualTo(instance.getPort() == 443);
            assertThat(instance.getUri().getHost()).isEqualTo(instance.getHost());
        });
    }

    @Test
    void putsIpv6AddressInBracketsInUri() {
        assertThat(client().getInstances("mail"))
                .extracting(instance -> instance.getUri().toString())
                .containsExactly("http://[fd00::1]:25");
    }

    @Test
    void returnsInstancesInStableOrder() {
        assertThat(client().getInstances("orders")).isEqualTo(client().getInstances("orders"));
    }

    @Test
    void returnsEmptyListForUnknownService() {
        assertThat(client().getInstances("nobody")).isEmpty();
    }

    @Test
    void probeSucceeds() {
        assertThatCode(() -> client().probe()).doesNotThrowAnyException();
    }

    @Test
    void listsBelongToTheCaller() {
        List<ServiceInstance> orders = client().getInstances("orders");
        Collections.reverse(orders);
        orders.sort(Comparator.comparing(ServiceInstance::getPort));
        orders.removeIf(instance -> instance.getPort() == 80);
        client().getInstances("unknown").addAll(orders);
        client().getServices().remove("mail");

        assertThat(orders).extracting(ServiceInstance::getPort).containsExactly(443);
        assertThat(client().getInstances("orders")).hasSize(2);
        assertThat(client().getInstances("unknown")).isEmpty();
        assertThat(client().getServices()).contains("mail");
    }

    @Test
    void metadataCanBeChanged() {
        ServiceInstance mail = client().getInstances("mail").get(0);
        assertThat(mail.getMetadata().get(null)).isNull();

        mail.getMetadata().put("seen", "yes");
        mail.getMetadata().put("nothing", null);

        assertThat(mail.getMetadata()).containsEntry("seen", "yes").containsKey("nothing");
        assertThat(mail.toString()).contains("seen=yes");
    }

    @Test
    void settersChangeOnlyTheInstanceOfTheCaller() {
        var mail = (DefaultServiceInstance) client().getInstances("mail").get(0);
        assertThat(mail.getUri()).hasPort(25);

        mail.setHost("127.0.0.1");
        assertThat(mail.getUri()).hasToString("http://127.0.0.1:25");
        mail.setPort(26);
        assertThat(mail.getUri()).hasToString("http://127.0.0.1:26");
        mail.setSecure(true);
        assertThat(mail.getUri()).hasToString("https://127.0.0.1:26");
        mail.setSecure(false);
        mail.setUri(URI.create("https://localhost"));
        assertThat(mail.getUri()).hasToString("https://localhost:443");

        assertThat(client().getInstances("mail").get(0).getUri()).hasToString("http://[fd00::1]:25");
    }
}
