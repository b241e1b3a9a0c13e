package com.example;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.corrosion.spring.CorrosionTemplate;
import dev.corrosion.spring.listener.CorrosionListener;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.health.actuate.endpoint.HealthEndpoint;
import org.springframework.boot.health.contributor.Status;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.util.ClassUtils;

/** The starter for clients is all that an application needs to use a real agent. */
class ClientApplicationTest {

    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final Pattern URL = Pattern.compile("http://127\\.0\\.0\\.1:\\d+");

    record Note(String id) {}

    static class Notes {

        final List<Note> seen = new CopyOnWriteArrayList<>();

        @CorrosionListener("SELECT id FROM notes")
        void changed(List<Note> notes) {
            seen.addAll(notes);
        }
    }

    @EnableAutoConfiguration
    static class Application {

        @Bean
        Notes notes() {
            return new Notes();
        }
    }

    private static ConfigurableApplicationContext start(String... properties) {
        return new SpringApplicationBuilder(Application.class)
                .properties("spring.application.name=orders", "server.port=0", "server.address=127.0.0.1")
                .properties("corrosion.discovery.host=127.0.0.1")
                .properties(properties)
                .run();
    }

    @ParameterizedTest
    @ValueSource(strings = {"dev.corrosion.node.NodeProvider", "org.sqlite.JDBC", "io.netty.channel.Channel"})
    void bringsNoNodeAndNoNativeLibrary(String type) {
        assertThat(ClassUtils.isPresent(type, null)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"spring.config.import=corrosion:", "spring.main.banner-mode=off"})
    void saysThatItNeedsAnAgent(String property) {
        assertThatThrownBy(() -> start(property)).hasStackTraceContaining("Set corrosion.agent to the URL");
    }

    @Test
    void registersWritesListensAndReadsConfiguration(@TempDir Path directory) throws Exception {
        Files.writeString(
                Files.createDirectory(directory.resolve("schema")).resolve("notes.sql"),
                "CREATE TABLE notes (id TEXT NOT NULL PRIMARY KEY);");
        Path log = directory.resolve("log");
        Process agent = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-jar",
                        System.getProperty("agent.jar"),
                        "--corrosion.http.port=0",
                        "--corrosion.cluster.host=127.0.0.1",
                        "--corrosion.cluster.port=0")
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            String url = await().atMost(PATIENCE)
                    .until(
                            () -> URL.matcher(Files.readString(log)).results().map(MatchResult::group).findFirst(),
                            Optional::isPresent)
                    .orElseThrow();
            try (var context = start("corrosion.agent=" + url, "spring.config.import=corrosion:")) {
                CorrosionTemplate template = context.getBean(CorrosionTemplate.class);
                template.execute("INSERT INTO notes VALUES ('a')").block();
                template.execute("INSERT INTO config (application, key, value) VALUES ('orders', 'greeting', 'hi')")
                        .block();

                await().atMost(PATIENCE).untilAsserted(() -> {
                    assertThat(context.getBean(Notes.class).seen).contains(new Note("a"));
                    assertThat(context.getEnvironment().getProperty("greeting")).isEqualTo("hi");
                    assertThat(context.getBean(DiscoveryClient.class).getInstances("orders")).hasSize(1);
                    assertThat(context.getBean(HealthEndpoint.class).health().getStatus()).isEqualTo(Status.UP);
                });
            }
        } finally {
            agent.destroyForcibly().waitFor();
        }
    }
}
