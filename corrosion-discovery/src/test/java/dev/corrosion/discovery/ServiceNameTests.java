package dev.corrosion.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.discovery.catalog.CallableHost;
import dev.corrosion.discovery.catalog.ServiceName;
import java.net.URI;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ServiceNameTests {

    @ParameterizedTest
    @CsvSource({
        "orders, orders",
        "Orders, Orders",
        "com.example.orders, com.example.orders",
        "a--b, a--b",
        "3scale, 3scale",
        "Order Service, Order-Service",
        "order_service, order-service",
        "order - service, order-service",
        "_orders-, orders",
        "orders., orders",
        "orders:8080, orders-8080",
        "https://orders/, https-orders",
        "release.2, release-2",
        "Zürich, xn--zrich-kva",
        "Größen_Rechner, xn--grssen-rechner-wpb",
        "订单, xn--4kr132k",
    })
    void convertsNamesToValidHosts(String name, String host) {
        assertThat(ServiceName.host(name)).isEqualTo(host);
        assertThat(ServiceName.host(host)).isEqualTo(host);
        assertThat(URI.create("http://" + host + "/a").getHost()).isEqualTo(host);
        assertThat(ServiceName.same(name, host)).isTrue();
    }

    @Test
    void keepsExactlyTheNamesThatUriTakesForHosts() {
        Random random = new Random(1);
        for (int i = 0; i < 20_000; i++) {
            String name = random.ints(1 + random.nextInt(6), 0, 6)
                    .mapToObj(place -> "aZ7.-_".substring(place, place + 1))
                    .collect(Collectors.joining());
            boolean isHost = name.equals(URI.create("http://" + name + "/").getHost()) && !name.endsWith(".");
            boolean isKept = name.matches(".*[aZ7].*") && ServiceName.host(name).equals(name);
            assertThat(isKept).as(name).isEqualTo(isHost);
        }
    }

    /** DNS does not allow such names, but load balancers look them up in the catalogue instead. */
    @Test
    void keepsNamesLongerThanDnsAllows() {
        String name = "a".repeat(100);
        assertThat(ServiceName.host(name)).isEqualTo(name);
    }

    /** Every node normalizes the names in the table, whoever wrote them. */
    @Test
    void normalizesNamesWithThousandsOfLabels() {
        assertThat(ServiceName.normalize("a.".repeat(50_000) + "b")).isEqualTo("a-".repeat(50_000) + "b");
    }

    @Test
    void treatsDecomposedAndComposedCharactersAsEqual() {
        assertThat(ServiceName.host("Zu\u0308rich")).isEqualTo(ServiceName.host("Zürich"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " ", "-", "!!!", "\uD83D\uDE80"})
    void rejectsNamesWithoutLettersAndDigits(String name) {
        assertThatThrownBy(() -> ServiceName.host(name))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("order-service");
        assertThat(ServiceName.same(name, name)).isTrue();
        assertThat(ServiceName.same(name, "orders")).isFalse();
    }

    @Test
    void rejectsUnresolvedPlaceholders() {
        assertThatThrownBy(() -> ServiceName.host("${APP_NAME}-api"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("environment variable");
    }

    @ParameterizedTest
    @CsvSource({
        "billing, BILLING, true",
        "order-service, ORDER_SERVICE, true",
        "com.example.orders, com-example-orders, true",
        "zürich, ZÜRICH, true",
        "order-service, orderservice, false",
        "orders, orders-2, false",
    })
    void comparesNamesIgnoringCaseAndSeparators(String name, String other, boolean same) {
        assertThat(ServiceName.same(name, other)).isEqualTo(same);
    }

    @ParameterizedTest
    @ValueSource(strings = {"orders", "a-b.example.org", "10.0.0.1", "fd00::1", "[fd00::1]", "localhost"})
    void acceptsValidHosts(String host) {
        assertThat(CallableHost.check(host)).isEqualTo(host);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "my_host", "a b", "host:80", "http://host", "host/path", "user@host", "-host", "fd00::1::2"})
    void rejectsInvalidHosts(String host) {
        assertThatThrownBy(() -> CallableHost.check(host))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("Host '" + host + "' is not valid in a URI");
    }
}
