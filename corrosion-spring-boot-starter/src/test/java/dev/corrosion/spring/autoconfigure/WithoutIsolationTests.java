package dev.corrosion.spring.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.Corrosion;
import dev.corrosion.Statement;
import dev.corrosion.spring.CorrosionSchema;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.SocketException;
import java.nio.file.Path;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;

/** A user's test without isolation, whose seed node does not answer. A wait for the data would fail its start. */
@NullUnmarked
@DirtiesContext
@SpringBootTest(
        webEnvironment = SpringBootTest.WebEnvironment.NONE,
        properties = {
            "corrosion.test.isolated=false",
            "corrosion.cluster.port=0",
            "corrosion.readiness.timeout=100ms",
            "corrosion.readiness.fail-on-timeout=true"
        })
class WithoutIsolationTests {

    @TempDir
    static Path directory;

    @AutoClose
    private static DatagramSocket silentSeed;

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration(CorrosionAutoConfiguration.class)
    static class Application {

        @Bean
        CorrosionSchema schema() {
            return new CorrosionSchema("notes", "CREATE TABLE notes (id INTEGER PRIMARY KEY);");
        }
    }

    @DynamicPropertySource
    static void node(DynamicPropertyRegistry properties) throws SocketException {
        silentSeed = new DatagramSocket(0, InetAddress.getLoopbackAddress());
        properties.add("corrosion.cluster.bootstrap", () -> "127.0.0.1:" + silentSeed.getLocalPort());
        properties.add("corrosion.node.data-directory", directory::toString);
    }

    @Test
    void doesNotWaitForTheData(@Autowired Corrosion node) {
        assertThat(node.query(Statement.of("SELECT id FROM notes"))).isEmpty();
    }
}
