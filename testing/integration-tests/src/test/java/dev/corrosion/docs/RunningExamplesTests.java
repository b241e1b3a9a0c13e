package dev.corrosion.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.build.Project;
import dev.corrosion.build.TestJvm;
import dev.corrosion.discovery.CorrosionDiscovery;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.BeanUtils;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.io.DefaultResourceLoader;
import org.springframework.test.util.ReflectionTestUtils;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.core.Disposable;

/** Runs examples from the text of their pages, since one that lacks an annotation still compiles. */
@Tag("long")
@ExtendWith(OutputCaptureExtension.class)
class RunningExamplesTests {

    private final Path directory;

    RunningExamplesTests(@TempDir Path directory) {
        this.directory = directory;
    }

    @Test
    void webFluxServiceCallsAndFollowsAnother(CapturedOutput output) throws Exception {
        MarkdownPage page = compile("docs/guides/discovery.md", text -> text);
        try (URLClassLoader examples = examples();
                var orders = application("orders", examples.loadClass("com.example.orders.Orders"))
                        .run()) {
            WebClient client = WebClient.create(url(orders));
            List<String> lists = new CopyOnWriteArrayList<>();
            Disposable stream = client.get()
                    .uri("/instances")
                    .retrieve()
                    .bodyToFlux(String.class)
                    .subscribe(lists::add);
            await().untilAsserted(() -> assertThat(lists).containsExactly("[]"));

            int seed = orders.getBean(Corrosion.class).status().address().getPort();
            try (var stock = application("stock", Stock.class)
                    .run(
                            "--corrosion.cluster.bootstrap=127.0.0.1:" + seed,
                            "--corrosion.discovery.tags=canary",
                            "--corrosion.discovery.zone=north",
                            "--corrosion.discovery.version=2.1")) {
                await().untilAsserted(() -> assertThat(lists).contains("[\"" + url(stock) + "\"]"));
                assertThat(client.get()
                                .uri("/order")
                                .retrieve()
                                .bodyToMono(String.class)
                                .block())
                        .isEqualTo("42");
                assertThat(orders.getBean(ReactiveDiscoveryClient.class)
                                .getInstances("stock")
                                .collectList()
                                .block())
                        .hasSize(1);

                Object lookups =
                        BeanUtils.instantiateClass(examples.loadClass(JavaBlocks.classWith(page, "addListener")));
                Object found =
                        ReflectionTestUtils.invokeMethod(lookups, "find", orders.getBean(CorrosionDiscovery.class));
                assertThat(found)
                        .as("instances found by the filter and by the query")
                        .isEqualTo(List.of(1, 1));
                await().untilAsserted(() -> assertThat(output).contains("Instances: 1"));
            }
            await().untilAsserted(() -> assertThat(lists).endsWith("[]"));
            await().untilAsserted(() -> assertThat(output).contains("Instances: 0"));
            stream.dispose();
        }
    }

    @Test
    void scheduledJobRuns(CapturedOutput output) throws Exception {
        compile("docs/guides/shared-listeners.md", text -> text.replace("0 0 2 * * *", "* * * * * *"));
        try (URLClassLoader examples = examples();
                var reports = application("reports", examples.loadClass("Reports"))
                        .sources(Stock.class)
                        .run()) {
            assertThat(reports.isRunning()).isTrue();
            assertThat(output).doesNotContain("add @EnableScheduling");
            await().untilAsserted(() -> assertThat(output).contains("Report of the day"));
        }
    }

    @Test
    void twoNodesReplicateWithoutSpring() throws Exception {
        compile("docs/reference/java-api.md", text -> text);
        String libraries = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(entry -> !entry.contains("springframework") && !entry.endsWith("test-classes"))
                .collect(Collectors.joining(File.pathSeparator));
        Path log = directory.resolve("log");
        // Of two class paths, the last counts.
        Process process = new ProcessBuilder(
                        TestJvm.command("-cp", classes() + File.pathSeparator + libraries, "TwoNodes"))
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            await().until(() -> !process.isAlive());
            assertThat(log).content().contains("Received hello");
            assertThat(process.exitValue()).isZero();
        } finally {
            process.destroyForcibly().waitFor();
        }
    }

    private MarkdownPage compile(String path, UnaryOperator<String> edit) throws IOException {
        String text = edit.apply(Files.readString(Project.ROOT.resolve(path)));
        MarkdownPage page = MarkdownPage.parse(Path.of(path), text.lines().toList());
        assertThat(JavaBlocks.errors(page, classes())).isEmpty();
        return page;
    }

    private Path classes() {
        return directory.resolve("classes");
    }

    private URLClassLoader examples() throws IOException {
        return new URLClassLoader(
                new URL[] {classes().toUri().toURL()}, getClass().getClassLoader());
    }

    /** Leaves out the sample's settings, and what else of this class path a reader would not have. */
    private SpringApplicationBuilder application(String name, Class<?> source) {
        return new SpringApplicationBuilder(new DefaultResourceLoader(source.getClassLoader()), source)
                .web(WebApplicationType.REACTIVE)
                .properties(
                        "spring.config.name=none",
                        "spring.cloud.gateway.server.webflux.enabled=false",
                        "spring.autoconfigure.exclude=org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration",
                        "spring.application.name=" + name,
                        "server.address=127.0.0.1",
                        "server.port=0",
                        "corrosion.cluster.host=127.0.0.1",
                        "corrosion.cluster.port=0",
                        "corrosion.security.secret=random-key:AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8=",
                        "corrosion.node.data-directory=" + directory.resolve(name));
    }

    private static String url(ConfigurableApplicationContext application) {
        return "http://127.0.0.1:" + application.getEnvironment().getRequiredProperty("local.server.port");
    }

    @EnableAutoConfiguration
    @RestController
    static class Stock {

        @GetMapping("/level")
        String level() {
            return "42";
        }
    }
}
