package dev.corrosion.dns.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.dns.DnsClient;
import dev.corrosion.test.autoconfigure.AutoConfigureCorrosion;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Configuration;

/** An application that registers itself, and answers DNS queries for it. */
@SpringBootTest(
        webEnvironment = SpringBootTest.WebEnvironment.NONE,
        properties = {
            "spring.application.name=orders",
            "corrosion.discovery.port=8080",
            "corrosion.discovery.ip-address=10.0.0.7",
            "corrosion.dns.port=0",
            "corrosion.dns.domain=corrosion.internal",
            "corrosion.dns.ttl=5s"
        })
@AutoConfigureCorrosion
@NullUnmarked
class DnsAutoConfigurationTests {

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class App {}

    @Test
    void applicationIsFound(@Autowired DnsServerLifecycle server) {
        DnsClient client = new DnsClient(server.port());
        await().untilAsserted(() -> assertThat(client.ask("SRV", "_orders._tcp.service.corrosion.internal")
                        .answers())
                .containsExactly("_orders._tcp.service.corrosion.internal. SRV 1 1 8080"
                        + " 0a000007.addr.corrosion.internal."));
    }

    @Test
    void isOffUnlessPortIsSet(@Autowired Corrosion node) {
        ApplicationContextRunner application = new ApplicationContextRunner()
                .withBean(Corrosion.class, () -> node, bean -> bean.setDestroyMethodName(""))
                .withConfiguration(AutoConfigurations.of(CorrosionDnsAutoConfiguration.class));
        application.run(context -> assertThat(context).doesNotHaveBean(CorrosionDnsProperties.class));
        application.withPropertyValues("corrosion.dns.port=-1").run(context -> assertThat(context)
                .doesNotHaveBean(CorrosionDnsProperties.class));
    }
}
