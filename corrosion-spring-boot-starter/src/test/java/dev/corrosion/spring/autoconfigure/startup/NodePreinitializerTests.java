package dev.corrosion.spring.autoconfigure.startup;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.mock.env.MockEnvironment;
import org.springframework.test.util.ReflectionTestUtils;

@Tag("medium")
class NodePreinitializerTests {

    private final Path key;
    private final MockEnvironment environment = new MockEnvironment();

    NodePreinitializerTests(@TempDir Path directory) {
        key = directory.resolve("corrosion.db.key");
        environment
                .withProperty("corrosion.node.data-directory", directory.toString())
                .withProperty("corrosion.security.secret", "a secret that only this test uses");
    }

    private void preinitialize() {
        new PreinitializerSwitch().postProcessEnvironment(environment, new SpringApplication());
        new NodePreinitializer().preinitialize();
    }

    /** The first use of that converter by two threads at once can leave it unable to read a path for good. */
    @Test
    void leavesTheSharedConverterOfSpringBootToTheMainThread() throws ClassNotFoundException {
        Class<?> converter = Class.forName("org.springframework.boot.context.properties.bind.BindConverter");
        NodePreinitializer.prepareFor(environment);
        ReflectionTestUtils.setField(converter, "sharedInstance", null);

        new NodePreinitializer().preinitialize();

        assertThat(ReflectionTestUtils.getField(converter, "sharedInstance")).isNull();
    }

    @Test
    void derivesTheKeyOfTheCluster() {
        preinitialize();
        assertThat(key).exists();
    }

    @Test
    void doesNothingForApplicationsWithoutNode() {
        environment.withProperty("corrosion.enabled", "false");
        preinitialize();
        assertThat(key).doesNotExist();
    }

    @Test
    void doesNothingForApplicationsWithAgent() {
        environment.withProperty("corrosion.agent", "http://127.0.0.1:1");
        preinitialize();
        assertThat(key).doesNotExist();
    }
}
