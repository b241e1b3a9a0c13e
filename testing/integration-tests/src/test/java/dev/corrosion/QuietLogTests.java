package dev.corrosion;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.build.TestJvm;
import dev.corrosion.discovery.registration.AbsentNodeReaper;
import dev.corrosion.sample.SampleNode;
import dev.corrosion.test.autoconfigure.AutoConfigureCorrosion;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.test.context.TestContextManager;
import org.springframework.test.util.ReflectionTestUtils;

/** Healthy applications with all modules, and their tests, log no warning. They have a process of their own, so that the log is theirs alone. */
@Tag("long")
class QuietLogTests {

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class App {}

    /** As start.spring.io generates it, and with the usual setting of a test that had Eureka's client. */
    @SpringBootTest(classes = App.class, properties = "eureka.client.enabled=false")
    static class Generated {}

    @SpringBootTest(classes = App.class, webEnvironment = SpringBootTest.WebEnvironment.RANDOM_PORT)
    @AutoConfigureCorrosion(nodes = 2)
    static class WithServerAndPeer {}

    @Test
    void startsStopsAndTestsLogNoWarning(@TempDir Path directory) throws Exception {
        Files.writeString(directory.resolve("quiet.properties"), """
                spring.application.name=demo
                spring.config.import=corrosion:
                server.address=127.0.0.1
                server.port=0
                spring.cloud.gateway.server.webflux.enabled=false
                spring.autoconfigure.exclude=org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration
                """);
        Path log = directory.resolve("log");
        Process process = new ProcessBuilder(TestJvm.command(
                        "-Djava.io.tmpdir=" + directory, "-Dspring.config.name=quiet", Healthy.class.getName()))
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            assertThat(process.waitFor(10, TimeUnit.MINUTES)).isTrue();
        } finally {
            process.destroyForcibly();
        }

        String output = Files.readString(log);
        assertThat(process.exitValue()).as(output).isZero();
        assertThat(output).contains("Registered", "webEnvironment = RANDOM_PORT");
        assertThat(SampleNode.warnings(output)).isEmpty();
        assertThat(output).contains(", create the view").doesNotContain("schema: create the view");
    }

    /** The other process. */
    static final class Healthy {

        private Healthy() {}

        public static void main(String[] args) {
            try {
                startAndStop();
                test();
            } catch (RuntimeException e) {
                e.printStackTrace(System.out);
                System.exit(1);
            }
            System.exit(0);
        }

        private static void startAndStop() {
            try (ConfigurableApplicationContext orders = start("orders")) {
                for (int run = 0; run < 2; run++) {
                    ConfigurableApplicationContext stock = start("stock");
                    awaitStock(orders, 1);
                    stock.close();
                    awaitStock(orders, 0);
                }
            }
        }

        private static ConfigurableApplicationContext start(String name) {
            return SpringApplication.run(App.class, "--spring.application.name=" + name);
        }

        private static void awaitStock(ConfigurableApplicationContext caller, int instances) {
            DiscoveryClient services = caller.getBean(DiscoveryClient.class);
            await().atMost(Duration.ofMinutes(2))
                    .until(() -> services.getInstances("stock").size() == instances);
        }

        /** Spring pauses the context of a test class while another one is in use, and restarts it afterwards. */
        private static void test() {
            Object previous = null;
            for (Class<?> test : List.of(Generated.class, WithServerAndPeer.class, Generated.class)) {
                var context = new TestContextManager(test).getTestContext();
                Object reaper = context.getApplicationContext().getBean(AbsentNodeReaper.class);
                context.markApplicationContextUnused();
                if (previous != null) {
                    ReflectionTestUtils.invokeMethod(previous, "checkIfRunning"); // instead of waiting for its timer
                }
                previous = reaper;
            }
        }
    }
}
