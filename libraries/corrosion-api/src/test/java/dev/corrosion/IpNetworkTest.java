package dev.corrosion;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class IpNetworkTest {

    @ParameterizedTest
    @CsvSource({"127.0.0.1, 127.0.0.1", "10.200.255.0, 10.200.255.0", "::1, 0:0:0:0:0:0:0:1", "[::1], 0:0:0:0:0:0:0:1"})
    void readsEachSpellingOfAnAddress(String host, String expected) {
        assertThat(IpNetwork.addressOf(host))
                .extracting(InetAddress::getHostAddress)
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "localhost", "127.1", "127.0.0.1.", "300.0.0.1", "1.2.3.4.5", "<unresolved>", "a:b"})
    void otherTextsHaveNoAddress(String host) {
        assertThat(IpNetwork.addressOf(host)).isNull();
    }
}
