package dev.corrosion.test.example;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.build.Project;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DocumentationTest {

    @ParameterizedTest
    @ValueSource(strings = {"Stock", "StockTest", "ClusterTest"})
    void containsTheCurrentSource(String name) throws IOException {
        String source = Files.readString(
                Path.of("src/test/java/dev/corrosion/test/example").resolve(name + ".java"));
        String shown = source.substring(source.indexOf(';') + 1).strip();
        assertThat(Files.readString(Project.ROOT.resolve("docs/reference/testing.md")))
                .contains("```java\n" + shown + "\n```");
    }
}
