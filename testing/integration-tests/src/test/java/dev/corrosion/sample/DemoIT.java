package dev.corrosion.sample;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.build.Project;
import java.io.IOException;
import java.nio.file.Files;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class DemoIT {

    private static final Pattern JAR = Pattern.compile("JAR = Path.of\\(\"(.+)\"");

    @Test
    void theBuildMakesTheFilesThatTheScriptExpects() throws IOException {
        String script = Files.readString(Project.ROOT.resolve("sample-app/src/demo/java/Demo.java"));

        assertThat(JAR.matcher(script).results().map(match -> Project.ROOT.resolve(match.group(1))))
                .hasSize(2)
                .allMatch(Files::exists);
    }
}
