package dev.corrosion.spring.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.build.TestJvm;
import dev.corrosion.spring.autoconfigure.lifecycle.SchemaDryRunException;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;

/** Dry runs as a pipeline starts them: in a process of their own, in an empty directory. */
class DryRunExitCodeTests {

    private static final String DRY_RUN = "--corrosion.schema.dry-run=true";
    private static final String RELEASE = "CREATE TABLE owners (id TEXT PRIMARY KEY, telephone TEXT);";
    private static final String RETYPED = RELEASE.replace("telephone TEXT", "telephone INTEGER");

    private final Path directory;

    DryRunExitCodeTests(@TempDir Path directory) {
        this.directory = directory;
    }

    @ImportAutoConfiguration(CorrosionAutoConfiguration.class)
    static class Clinic {

        public static void main(String[] arguments) throws IOException {
            new SpringApplicationBuilder(Clinic.class)
                    .web(WebApplicationType.NONE)
                    .properties("spring.application.name=clinic")
                    .run(arguments);
            System.in.read();
        }
    }

    private Process start(String name, String schema, String... arguments) throws IOException {
        List<String> command = TestJvm.command(
                "-Djava.io.tmpdir=" + Files.createDirectories(directory.resolve("tmp")),
                Clinic.class.getName(),
                "--logging.level.dev.corrosion=info",
                "--corrosion.schema.locations=file:" + Files.writeString(directory.resolve(name + ".sql"), schema));
        command.addAll(List.of(arguments));
        return new ProcessBuilder(command)
                .directory(Files.createDirectories(directory.resolve(name)).toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve(name + ".log").toFile())
                .start();
    }

    private String dryRun(int exitCode, String schema, String argument) throws IOException {
        Process job = start("job", schema, DRY_RUN, argument);
        job.getOutputStream().close();
        int actual = job.onExit().join().exitValue();
        String log = Files.readString(directory.resolve("job.log"));
        assertThat(actual).as(log).isEqualTo(exitCode);
        assertThat(directory.resolve("job")).isEmptyDirectory();
        return log;
    }

    @Test
    @Tag("medium")
    void exitsWithZeroOrOne() throws IOException {
        try (Corrosion running = Corrosion.open(CorrosionOptions.builder()
                .database(directory.resolve("running/corrosion.db"))
                .application("clinic")
                .schema(RELEASE)
                .host("127.0.0.1")
                .port(0)
                .secret("random-key:AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8=")
                .build())) {
            String settings = "--spring.config.import=file:"
                    + Files.writeString(
                            directory.resolve("job.properties"),
                            """
                            corrosion.security.secret=random-key:AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8=
                            corrosion.cluster.host=127.0.0.1
                            corrosion.cluster.bootstrap=127.0.0.1:""" + running.status().address().getPort());

            assertThat(dryRun(0, RELEASE.replace(");", ", city TEXT);"), settings))
                    .contains("city", "would be admitted")
                    .doesNotContain("FAILED", "ERROR");
            assertThat(dryRun(1, RETYPED, settings)).contains("would be refused", "telephone");
        }
    }

    @Test
    @Tag("long")
    void exitsWithTwoIfNobodyAnswers() throws IOException {
        try (DatagramSocket silent = new DatagramSocket(0, InetAddress.getByAddress(new byte[] {127, 0, 0, 1}))) {
            assertThat(dryRun(2, RELEASE, "--corrosion.cluster.bootstrap=127.0.0.1:" + silent.getLocalPort()))
                    .contains("could not compare", "create the table owners");
        }
    }

    @Test
    @Tag("long")
    void asksTheApplicationsOfDevelopmentMode() throws IOException {
        String mode = "--corrosion.development-mode=true";
        assertThat(dryRun(0, RETYPED, mode)).contains("no seed nodes");
        Process running = start("running", RELEASE, mode, "--corrosion.cluster.port=0");
        try {
            await().until(() ->
                    Files.readString(directory.resolve("running.log")).contains("started on"));

            assertThat(dryRun(1, RETYPED, mode)).contains("telephone");
            assertThat(directory.resolve("running/data/corrosion/corrosion.db-development"))
                    .doesNotExist();
        } finally {
            running.destroyForcibly().onExit().join();
        }
    }

    @Test
    void leavesTheProcessOfATestAlone() {
        assertThatThrownBy(() -> Clinic.main(
                        new String[] {DRY_RUN, "--corrosion.node.data-directory=" + directory.resolve("data")}))
                .hasRootCauseInstanceOf(SchemaDryRunException.class);
    }
}
