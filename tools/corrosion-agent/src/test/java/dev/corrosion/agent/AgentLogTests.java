package dev.corrosion.agent;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.build.Capability;
import dev.corrosion.build.Needs;
import dev.corrosion.build.TestJvm;
import dev.corrosion.internal.LogQueue;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class AgentLogTests {

    private static final int SERVICES = 100;

    private final Path directory;

    AgentLogTests(@TempDir Path directory) {
        this.directory = directory;
    }

    private Process start(String... arguments) throws IOException {
        List<String> command = new ArrayList<>(TestJvm.command(
                "-D" + LogQueue.DIRECT + "=false",
                AgentApplication.class.getName(),
                "--logging.level.dev.corrosion=info",
                "--corrosion.http.port=0",
                "--corrosion.cluster.host=127.0.0.1",
                "--corrosion.cluster.port=0"));
        command.addAll(List.of(arguments));
        return new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
    }

    /** The output is a pipe, which blocks when it is full. */
    @Test
    @Needs(Capability.PROC) // Windows has no signal for an orderly stop
    void answersWhileItsOutputBlocksAndWritesAllLinesAtItsStop() throws Exception {
        Process agent = start("--logging.pattern.console=%-4000m %n", "--logging.file.name=agent.log");
        try (BufferedReader output = agent.inputReader(UTF_8)) {
            String url = output.lines()
                    .filter(line -> line.contains("Agent ready"))
                    .findFirst()
                    .orElseThrow()
                    .replaceFirst(".*--agent (\\S+) status.*", "$1");
            HttpClient http =
                    HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
            for (int i = 0; i < SERVICES; i++) {
                put(http, url + "/v1/agent/service/register", "{\"Name\":\"s" + i + "\",\"Address\":\"127.0.0.1\"}");
                put(http, url + "/v1/agent/service/deregister/s" + i, "");
            }

            agent.toHandle().destroy();

            assertThat(output.lines())
                    .filteredOn(line -> line.startsWith("Deregistered instance"))
                    .hasSize(SERVICES);
            agent.waitFor();
            assertThat(Files.readAllLines(directory.resolve("agent.log")))
                    .filteredOn(line -> line.contains("Deregistered instance"))
                    .hasSize(SERVICES);
        } finally {
            agent.destroyForcibly().waitFor();
        }
    }

    private static void put(HttpClient http, String url, String body) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(url))
                .timeout(Duration.ofMinutes(1))
                .PUT(HttpRequest.BodyPublishers.ofString(body))
                .build();
        assertThat(http.send(request, HttpResponse.BodyHandlers.ofString()).statusCode())
                .isEqualTo(200);
    }

    @Test
    void reportsAFailedStartWithTheConfigurationOfTheUser() throws Exception {
        Files.writeString(directory.resolve("own.xml"), """
                <configuration>
                  <appender name="own" class="ch.qos.logback.core.FileAppender">
                    <file>own.log</file>
                    <encoder><pattern>%file %m%n</pattern></encoder>
                  </appender>
                  <root level="info"><appender-ref ref="own"/></root>
                </configuration>
                """);
        Process agent = start(
                "--logging.config=own.xml", "--logging.register-shutdown-hook=false", "--corrosion.dns.port=none");
        try {
            assertThat(agent.waitFor()).isNotZero();
            assertThat(directory.resolve("own.log"))
                    .content(UTF_8)
                    .contains(
                            "LoggingFailureAnalysisReporter.java", "APPLICATION FAILED TO START", "corrosion.dns.port");
        } finally {
            agent.destroyForcibly().waitFor();
        }
    }
}
