package dev.corrosion.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.build.Project;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Compares docs/reference/properties.md with the configuration metadata of all modules. */
class PropertiesPageTest {

    private static final Path PAGE = Project.ROOT.resolve("docs/reference/properties.md");
    private static final String WRITE = "docs.write";

    private static List<String> template() throws IOException {
        try (InputStream in =
                Objects.requireNonNull(PropertiesPageTest.class.getResourceAsStream("properties.template"))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
        }
    }

    @Test
    void hasAllPropertiesAsTheMetadataDescribesThem() throws IOException {
        List<ConfigurationProperty> properties = ConfigurationProperty.load();
        assertThat(properties)
                .as("configuration metadata, which only a build with Maven generates")
                .isNotEmpty();
        String page = PropertiesPage.withAgentDefaults(
                PropertiesPage.render(template(), properties),
                Files.readString(Project.ROOT.resolve("docs/reference/agent.md")));
        if (Boolean.getBoolean(WRITE)) {
            Files.writeString(PAGE, page);
        }
        assertThat(PAGE)
                .as("write it anew with ./mvnw -B test -pl :corrosion-integration-tests -am -Dtest=PropertiesPageTest"
                        + " -Dsurefire.failIfNoSpecifiedTests=false -D" + WRITE + "=true")
                .hasContent(page);
    }
}
