package dev.corrosion.discovery.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.IpNetwork;
import java.net.InetAddress;
import java.security.KeyStoreException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** The names are resolved from a table, so no address is contacted. */
@ExtendWith(OutputCaptureExtension.class)
class CertifiedHostTests {

    private static final Map<String, List<String>> DNS = Map.of(
            "web1.shop.test", List.of("192.0.2.1"),
            "web2.shop.test", List.of("192.0.2.2"),
            "web1.both.test", List.of("192.0.2.1", "127.0.1.1"),
            "orders.shop.test", List.of("192.0.2.1", "192.0.2.2"),
            "six.shop.test", List.of("2001:db8::1"));

    private static final CertifiedHost.Resolver RESOLVER = new CertifiedHost.Resolver() {
        @Override
        List<InetAddress> addresses(String name) {
            return DNS.getOrDefault(name, List.of()).stream()
                    .map(address -> IpNetwork.parse(address).address())
                    .toList();
        }

        @Override
        boolean isLocal(InetAddress address) {
            return address.isLoopbackAddress();
        }

        @Override
        List<String> namesOfMachine(InetAddress address) {
            return List.of(address.getHostAddress(), "web1.internal");
        }
    };

    /** @param certificates separated by semicolons, each with its names and addresses separated by spaces */
    private static CertifiedHost of(String certificates) {
        List<CertificateNames> all = Stream.of(certificates.split(";"))
                .map(one -> List.of(one.split(" ")))
                .map(hosts -> new CertificateNames(
                        hosts.stream()
                                .filter(host -> !IpNetwork.isLiteral(host))
                                .toList(),
                        hosts.stream().filter(IpNetwork::isLiteral).toList()))
                .toList();
        return new CertifiedHost("server.ssl", () -> all, RESOLVER);
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            # certificates,                  host,           configured, registered
            web1.shop.test,                  192.0.2.1,      false,      web1.shop.test
            web2.shop.test web1.shop.test,   192.0.2.1,      false,      web1.shop.test
            orders.shop.test web1.shop.test, 192.0.2.1,      false,      web1.shop.test
            web1.both.test,                  192.0.2.1,      false,      web1.both.test
            *.shop.test,                     192.0.2.1,      false,      web1.shop.test
            web1.shop.test;*.shop.test,      192.0.2.1,      false,      web1.shop.test
            six.shop.test,                   2001:db8::1,    false,      six.shop.test
            web1.shop.test 192.0.2.1,        192.0.2.1,      false,      192.0.2.1
            2001:db8:0:0:0:0:0:1,            2001:db8::1,    false,      2001:db8::1
            *.shop.test,                     Web9.Shop.test, true,       Web9.Shop.test
            """)
    void registersHostOfTheCertificate(
            String certificates, String host, boolean configured, String registered, CapturedOutput output) {
        assertThat(of(certificates).choose(host, configured)).isEqualTo(registered);
        assertThat(output).doesNotContain("is not valid for");
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            # certificates,                host,           configured
            web2.shop.test,                192.0.2.1,      false
            unknown.shop.test,             192.0.2.1,      false
            orders.shop.test,              192.0.2.1,      false
            *.test,                        192.0.2.1,      false
            web1.shop.test;web2.shop.test, 192.0.2.1,      false
            web1.shop.test,                192.0.2.1,      true
            *.test,                        web1.shop.test, true
            """)
    void keepsHostAndWarnsOnce(String certificates, String host, boolean configured, CapturedOutput output) {
        CertifiedHost certified = of(certificates);
        assertThat(certified.choose(host, configured)).isEqualTo(host);
        assertThat(certified.choose(host, configured)).isEqualTo(host);
        assertThat(output.getOut()).containsOnlyOnce("corrosion.discovery.hostname");
    }

    @Test
    void followsTheAddressOfTheMachine() {
        CertifiedHost certified = of("web1.shop.test web2.shop.test");
        assertThat(certified.choose("192.0.2.1", false)).isEqualTo("web1.shop.test");
        assertThat(certified.choose("192.0.2.2", false)).isEqualTo("web2.shop.test");
    }

    @Test
    void keepsHostIfTheCertificateCannotBeRead() {
        CertifiedHost certified = new CertifiedHost(
                "server.ssl",
                () -> {
                    throw new KeyStoreException("not loaded");
                },
                RESOLVER);
        assertThat(certified.choose("192.0.2.1", false)).isEqualTo("192.0.2.1");
    }
}
