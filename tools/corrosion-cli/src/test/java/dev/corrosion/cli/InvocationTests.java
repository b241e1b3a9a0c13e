package dev.corrosion.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.build.Capability;
import dev.corrosion.build.Needs;
import dev.corrosion.build.TestJvm;
import dev.corrosion.cli.TestAgent.Result;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What all commands share: arguments, standard output and memory. {@code .ci/distribution} tests the start script. */
@Tag("medium")
@NullUnmarked
class InvocationTests {

    @TempDir
    static Path directory;

    private static TestAgent agent;

    @BeforeAll
    static void start() {
        agent = new TestAgent(directory);
    }

    @AfterAll
    static void stop() {
        agent.close();
    }

    @Test
    void takesValuesLiterally() throws IOException {
        String mention = "@" + Files.writeString(directory.resolve("team"), "content");

        for (String value : List.of(mention, "@@x", "${user.home}", "\"q\"", "list")) {
            TestAgent.runWithoutAgent("config", "set", "--agent", agent.address(), "mention", value);
            assertThat(agent.values("SELECT value FROM config WHERE key = 'mention'"))
                    .containsExactly(value);
        }
    }

    @Test
    void refusesValuesThatWouldBeLost() {
        assertThat(agent.run("query", "SELECT ?", "Z\uFFFDrich").err()).contains("argument 4", "LC_ALL");
        assertThat(agent.run("query", "SELECT ?", "-high").status()).isEqualTo(2);
        assertThat(agent.run("query", "--", "SELECT ?", "-high").out()).contains("-high");
    }

    @Test
    void acceptsOptionsBeforeTheCommand() {
        assertThat(TestAgent.runWithoutAgent("--agent", agent.address(), "status")
                        .out())
                .contains("All is well");
        assertThat(TestAgent.runWithoutAgent("--token", "status", "-a", agent.address(), "config", "--csv", "list")
                        .out())
                .startsWith("application,");
        assertThat(TestAgent.runWithoutAgent("listeners", "-a" + agent.address(), "failed")
                        .err())
                .contains("--agent must come after 'failed'");
    }

    @Test
    void saysWhyAFileCannotBeRead() {
        String missing = directory.resolve("missing.csv").toString();

        assertThat(agent.run("import", "todo", missing).err()).contains(missing + ": no such file");
        assertThat(agent.run("import", "todo", directory.toString()).err()).contains(directory + " is a directory");
    }

    @Test
    void distinguishesEmptyTextFromNullInResults() {
        assertThat(agent.run("query", "--csv", "SELECT '' a, NULL b").out()).isEqualTo("a,b\r\n\"\",\r\n");
    }

    /** Runs a process without a locale and with a small heap. */
    private static Result process(Path output, String... arguments) throws Exception {
        List<String> command = TestJvm.command(
                "-Xmx32m",
                "-Duser.home=" + directory,
                "-XX:+ExitOnOutOfMemoryError",
                "-Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider",
                CorrosionCommand.class.getName());
        command.addAll(List.of(arguments));
        Path errors = directory.resolve("errors");
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectOutput(output.toFile()).redirectError(errors.toFile());
        builder.environment().clear();
        builder.environment().put("CORROSION_AGENT", agent.address());
        Process process = builder.start();
        try {
            return new Result(process.waitFor(), "", Files.readString(errors));
        } finally {
            process.destroyForcibly();
        }
    }

    @Test
    @Needs(Capability.FULL_DEVICE)
    void failsIfTheDiskIsFull() throws Exception {
        Result result = process(Path.of("/dev/full"), "export", "todo");

        assertThat(result.err()).contains("corrosion: cannot write to the standard output: No space left on device");
        assertThat(result.status()).isEqualTo(1);
    }

    @Test
    void usesUtf8WithoutALocale() throws Exception {
        Path output = directory.resolve("output");

        agent.write("INSERT INTO config (profile, key, value) VALUES ('zürich', 'name', 'Zoë')");
        Files.writeString(directory.resolve(".corrosion.properties"), "profile=zürich");

        process(output, "config", "get", "name");

        assertThat(Files.readString(output)).contains("Zoë");
    }

    @Test
    @Tag("long")
    void importsAndExportsMoreThanTheHeapHolds() throws Exception {
        Path file = directory.resolve("large.csv");
        Path output = directory.resolve("large.out");
        try (Writer out = Files.newBufferedWriter(file)) {
            out.write("id,title,weight,data\r\n");
            for (int i = 0; i < 4000; i++) {
                out.write(i + "," + "Zoë is here.".repeat(800) + ",,\r\n");
            }
        }

        assertThat(process(output, "import", "todo", file.toString()).err()).contains("4000 rows imported");
        assertThat(process(output, "export", "todo").status()).isZero();
        assertThat(Files.mismatch(file, output)).isEqualTo(-1);
    }
}
