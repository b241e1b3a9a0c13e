package dev.corrosion.dns.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.CorrosionException;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;

@NullUnmarked
class DnsOptionsTests {

    private static DnsOptions options(Map<String, String> properties) {
        return DnsOptions.of(
                new Binder(new MapConfigurationPropertySource(properties))
                        .bindOrCreate("corrosion.dns", CorrosionDnsProperties.class),
                "DC1");
    }

    @Test
    void hasDefaults() {
        DnsOptions options = options(Map.of());
        assertThat(options.zone().domain()).isEqualTo("consul");
        assertThat(options.zone().datacenter()).isEqualTo("dc1");
        assertThat(options.zone().ttl()).isZero();
        assertThat(options.server().address().isLoopbackAddress()).isTrue();
        assertThat(options.server().forward()).isEmpty();
        assertThat(options.server().forwardFor())
                .extracting(Object::toString)
                .containsExactly("127.0.0.0/8", "0:0:0:0:0:0:0:1/128");
    }

    @Test
    void readsAddressesOfServers() {
        assertThat(options(Map.of("corrosion.dns.forward", "10.0.0.2, 10.0.0.3:5353, [fd00::2]:54, fd00::3, [fd00::4]"))
                        .server()
                        .forward())
                .containsExactly(
                        new InetSocketAddress("10.0.0.2", 53),
                        new InetSocketAddress("10.0.0.3", 5353),
                        new InetSocketAddress("fd00::2", 54),
                        new InetSocketAddress("fd00::3", 53),
                        new InetSocketAddress("fd00::4", 53));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            value = {
                "port | 65536 | port must be from 0 to 65535, not 65536",
                "ttl | -1s | ttl must be from 0s to 7d",
                "domain | a..b | 'a..b' is not a valid domain",
                "host | [::1 | corrosion.dns.host '[::1' is unknown",
                "forward | dns.example.com | 'dns.example.com', which is not the address of a DNS server",
                "forward | 10.0.0.2:0 | '10.0.0.2:0', which is not the address of a DNS server",
                "forward | 127.0.0.1:8600 | forward contains the address of this DNS server itself",
                "forward-timeout | 0 | forward-timeout must be positive",
                "forward-clients | office | 'office' is not a network in CIDR notation",
                "limits.udp-answers | 0 | limits.udp-answers must be at least 1",
                "limits.idle-timeout | 0 | limits.idle-timeout must be positive"
            })
    void refusesInvalidProperties(String name, String value, String message) {
        Map<String, String> properties = new HashMap<>(Map.of("corrosion.dns.port", "8600"));
        properties.put("corrosion.dns." + name, value);
        assertThatThrownBy(() -> options(properties))
                .isInstanceOf(CorrosionException.class)
                .hasMessageContaining(message);
    }
}
