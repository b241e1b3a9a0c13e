package dev.corrosion.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.build.Capability;
import dev.corrosion.build.Needs;
import dev.corrosion.build.TestJvm;
import dev.corrosion.internal.LogQueue;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
@Needs(Capability.PROC)
class AgentThreadsTests {

    /** Four of them are borrowed by pools, whose periodic tasks may coincide. The JVM has 13 more. */
    private static final int MAX_THREADS = 13;

    /** Names of the threads of the agent and its libraries. */
    private static final Pattern OWN = Pattern.compile("corrosion|boundedElastic|parallel|keep-alive|pool-|Thread-");

    @Test
    void hasFewThreadsWhenIdleOnAMachineWithManyCores(@TempDir Path directory) throws Exception {
        Path log = directory.resolve("log");
        Process agent = new ProcessBuilder(TestJvm.command(
                        "-XX:ActiveProcessorCount=32",
                        "-D" + LogQueue.DIRECT + "=false",
                        AgentApplication.class.getName(),
                        "--logging.level.dev.corrosion=info",
                        "--corrosion.http.port=0",
                        "--corrosion.dns.port=0",
                        "--corrosion.cluster.host=127.0.0.1",
                        "--corrosion.cluster.port=0"))
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            await().until(() -> !agent.isAlive() || Files.readString(log).contains("Agent ready"));
            assertThat(Files.readString(log)).contains("Agent ready");
            String url = Files.readString(log).replaceFirst("(?s).*--agent (\\S+) status.*", "$1");
            HttpClient http =
                    HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
            IntStream.range(0, 64)
                    .mapToObj(i -> HttpRequest.newBuilder(URI.create(url + "/v1/agent/service/register"))
                            .PUT(HttpRequest.BodyPublishers.ofString(
                                    "{\"Name\":\"s" + i + "\",\"Address\":\"127.0.0.1\",\"Port\":8000}"))
                            .build())
                    .map(request -> http.sendAsync(request, HttpResponse.BodyHandlers.ofString()))
                    .toList()
                    .forEach(
                            response -> assertThat(response.join().statusCode()).isEqualTo(200));

            await().ignoreExceptionsInstanceOf(IOException.class) // a thread has ended while they were listed
                    .untilAsserted(() -> assertThat(threads(agent))
                            .contains("corrosion-write")
                            .hasSizeLessThanOrEqualTo(MAX_THREADS));
        } finally {
            agent.destroyForcibly().waitFor();
        }
    }

    private static List<String> threads(Process process) throws IOException {
        List<String> names = new ArrayList<>();
        try (Stream<Path> tasks = Files.list(Path.of("/proc/" + process.pid() + "/task"))) {
            for (Path task : tasks.toList()) {
                names.add(Files.readString(task.resolve("comm")).strip());
            }
        }
        return names.stream().filter(name -> OWN.matcher(name).lookingAt()).toList();
    }
}
