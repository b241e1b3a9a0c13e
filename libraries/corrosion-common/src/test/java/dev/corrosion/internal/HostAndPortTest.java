package dev.corrosion.internal;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HostAndPortTest {

    @ParameterizedTest
    @CsvSource({
        "node_1.example.com., node_1.example.com., 0",
        "' 10.0.0.5:18787 ', 10.0.0.5, 18787",
        "fd00::5, fd00::5, 0",
        "[fd00::5], fd00::5, 0",
        "[fe80::5%eth0]:18787, fe80::5%eth0, 18787",
        "::ffff:10.0.0.5, ::ffff:10.0.0.5, 0"
    })
    void readsEachForm(String text, String host, int port) {
        HostAndPort address = HostAndPort.advertised(text);
        assertThat(address.host()).isEqualTo(host);
        assertThat(address.port().orElse(0)).isEqualTo(port);
    }
}
