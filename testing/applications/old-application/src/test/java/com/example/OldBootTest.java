package com.example;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

@ExtendWith(OutputCaptureExtension.class)
class OldBootTest {

    @EnableAutoConfiguration
    static class Application {}

    @TempDir
    Path directory;

    ServerSocketChannel agent;

    @BeforeEach
    void listen() throws IOException {
        agent = ServerSocketChannel.open().bind(new InetSocketAddress("127.0.0.1", 0));
        agent.configureBlocking(false);
    }

    @AfterEach
    void nothingWasOpened() throws IOException {
        try (ServerSocketChannel closed = agent) {
            assertThat(closed.accept()).isNull();
        }
        assertThat(directory).isEmptyDirectory();
    }

    private SpringApplicationBuilder application(String properties) {
        String url = "corrosion.agent=http://127.0.0.1:" + agent.socket().getLocalPort();
        return new SpringApplicationBuilder(Application.class)
                .properties(
                        "spring.application.name=old",
                        "spring.cloud.config.enabled=false",
                        "server.address=127.0.0.1",
                        "server.port=0",
                        "corrosion.cluster.port=0",
                        "corrosion.node.data-directory=" + directory)
                .properties(properties.replace("AGENT", url).split(" "));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "corrosion.discovery.enabled=false",
                "spring.config.import=corrosion:",
                "AGENT",
                "AGENT corrosion.discovery.register=false spring.config.import=optional:corrosion:"
            })
    void failsWithAdvice(String properties, CapturedOutput output) {
        assertThatThrownBy(application(properties)::run).hasMessageContaining("needs Spring Boot 4");
        assertThat(output).contains("APPLICATION FAILED TO START", "Spring Cloud Consul");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "AGENT corrosion.discovery.register=false",
                "AGENT corrosion.discovery.port=8080",
                "AGENT spring.main.web-application-type=none"
            })
    void onlyWarnsOfWhatCanWork(String properties, CapturedOutput output) {
        BeanFactoryPostProcessor stop = beans -> {
            throw new IllegalStateException("has the bean: " + beans.containsBean("corrosion"));
        };
        SpringApplicationBuilder application =
                application(properties).initializers(context -> context.addBeanFactoryPostProcessor(stop));

        assertThatThrownBy(application::run).hasMessage("has the bean: true");
        assertThat(output).containsOnlyOnce("needs Spring Boot 4");
    }

    @Test
    void startsIfSwitchedOff() {
        try (var context = application("AGENT corrosion.enabled=false spring.config.import=corrosion:").run()) {
            assertThat(context.getBeanDefinitionNames()).noneMatch(name -> name.contains("corrosion"));
        }
    }
}
