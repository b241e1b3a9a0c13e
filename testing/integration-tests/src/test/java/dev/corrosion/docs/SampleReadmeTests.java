package dev.corrosion.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.build.Project;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class SampleReadmeTests {

    @Test
    void namesFilesThatExist() throws IOException {
        Path readme = Project.ROOT.resolve("sample-app/README.md");

        assertThat(MarkdownPage.parse(readme, Files.readAllLines(readme)).links())
                .isNotEmpty()
                .allSatisfy(
                        link -> assertThat(readme.resolveSibling(link.target())).exists());
    }
}
