package dev.corrosion;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.build.TestJvm;
import dev.corrosion.http.autoconfigure.HttpServerLifecycle;
import dev.corrosion.internal.Threads;
import dev.corrosion.spring.CorrosionTemplate;
import dev.corrosion.spring.listener.CorrosionListener;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.context.ConfigurableApplicationContext;

/** Tests which threads keep the JVM of an application without a web server alive. It has all modules. */
@Tag("long")
class JobExitTests {

    @Test
    void onlyListenersAndTheHttpApiKeepTheJvmAlive(@TempDir Path directory) throws Exception {
        Files.writeString(directory.resolve("job.properties"), """
                spring.application.name=job
                spring.config.import=corrosion:
                spring.main.web-application-type=none
                spring.cloud.gateway.server.webflux.enabled=false
                spring.autoconfigure.exclude=org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration
                corrosion.cluster.host=127.0.0.1
                corrosion.cluster.port=0
                corrosion.node.data-directory=data
                """);
        Path log = directory.resolve("log");
        Process process = new ProcessBuilder(TestJvm.command("-Dspring.config.name=job", Job.class.getName()))
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            assertThat(process.waitFor()).as(Files.readString(log)).isZero();
        } finally {
            process.destroyForcibly();
        }
        assertThat(Files.readAllLines(log))
                .filteredOn(line -> line.startsWith("held "))
                .containsExactly(
                        "held job: []",
                        "held closed job: []",
                        "held server: [corrosion-http-io, corrosion-listener]",
                        "held client: [corrosion-http-io, corrosion-listener]",
                        "held closed server: []");
    }

    static class Listener {

        @CorrosionListener("SELECT node FROM slow_nodes")
        void changed(List<String> nodes) {}
    }

    @EnableAutoConfiguration
    static class Job {

        public static void main(String[] arguments) {
            try {
                runAll();
            } catch (RuntimeException e) {
                e.printStackTrace(System.out);
                System.exit(1);
            }
            System.exit(0);
        }

        private static void runAll() {
            work(
                    "job",
                    "--corrosion.node.data-directory=named",
                    "--corrosion.database.name=own",
                    "--corrosion.database.port=0",
                    "--corrosion.backup.directory=backups");
            print("closed job");
            try (ConfigurableApplicationContext server =
                    new SpringApplication(Job.class, Listener.class).run("--corrosion.http.port=0")) {
                print("server");
                work(
                        "client",
                        "--corrosion.agent=http://127.0.0.1:"
                                + server.getBean(HttpServerLifecycle.class).port());
            }
            // These have been told to end, and may not have done so yet.
            Thread.getAllStackTraces().keySet().stream()
                    .filter(thread -> thread.getName().matches("corrosion-(http-io|listener)[-0-9]*"))
                    .forEach(Threads::awaitEnd);
            print("closed server");
        }

        private static void work(String name, String... arguments) {
            try (ConfigurableApplicationContext job = SpringApplication.run(Job.class, arguments)) {
                CorrosionTemplate template = job.getBean(CorrosionTemplate.class);
                template.execute("DELETE FROM slow_nodes").block();
                template.live(String.class, "SELECT node FROM slow_nodes").blockFirst();
                job.getBean(DiscoveryClient.class).getInstances("stock");
                print(name);
            }
        }

        private static void print(String when) {
            System.out.println("held " + when + ": "
                    + Thread.getAllStackTraces().keySet().stream()
                            .filter(thread -> !thread.isDaemon() && !thread.equals(Thread.currentThread()))
                            .map(thread -> thread.getName().replaceAll("-\\d+", ""))
                            .distinct()
                            .sorted()
                            .toList());
        }
    }
}
