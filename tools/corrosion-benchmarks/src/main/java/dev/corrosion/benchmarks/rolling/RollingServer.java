package dev.corrosion.benchmarks.rolling;

import dev.corrosion.Corrosion;
import dev.corrosion.benchmarks.support.Answers;
import dev.corrosion.benchmarks.support.Nodes;
import dev.corrosion.discovery.registration.CorrosionRegistration;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;
import reactor.core.publisher.Mono;

/** Server application of the rolling benchmark. Registers itself, and shuts down gracefully on SIGTERM. */
public final class RollingServer {

    /** Name of the internal subcommand. */
    public static final String COMMAND = "rolling-server";

    static final String SERVICE = "orders";
    static final String PATH = "/work";

    private static final int WORK_MILLIS = 20;

    private RollingServer() {}

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {}

    @RestController
    static class Blocking {

        @RequestMapping(PATH)
        String work() throws InterruptedException {
            TimeUnit.MILLISECONDS.sleep(WORK_MILLIS);
            return "done";
        }
    }

    @RestController
    static class Reactive {

        @RequestMapping(PATH)
        Mono<String> work() {
            return Mono.delay(Duration.ofMillis(WORK_MILLIS)).thenReturn("done");
        }
    }

    public static Answers.Answerer in(Path directory) {
        return (question, words) -> switch (question) {
            case "open" -> open(directory, words);
            default -> throw new IllegalArgumentException("unknown request");
        };
    }

    /**
     * Starts the application. Parameters: index, secret, seed node, HTTP port. Returns the address of the node, the HTTP port and the
     * instance ID.
     */
    private static String open(Path directory, List<String> words) {
        int index = Integer.parseInt(words.get(0));
        boolean reactive = index % 2 == 1;
        ConfigurableApplicationContext context = new SpringApplicationBuilder(
                        Application.class, reactive ? Reactive.class : Blocking.class)
                .web(reactive ? WebApplicationType.REACTIVE : WebApplicationType.SERVLET)
                .bannerMode(Banner.Mode.OFF)
                .run(
                        "--spring.application.name=" + SERVICE,
                        "--server.port=" + words.get(3),
                        "--corrosion.node.name=server-" + index,
                        "--corrosion.node.data-directory=" + directory.resolve("data"),
                        "--corrosion.cluster.host=127.0.0.1",
                        "--corrosion.cluster.port=0",
                        "--corrosion.cluster.bootstrap=" + words.get(2),
                        "--corrosion.security.secret=" + words.get(1));
        CorrosionRegistration registration = context.getBean(CorrosionRegistration.class);
        return Nodes.address(context.getBean(Corrosion.class)) + " " + registration.getPort() + " "
                + registration.getInstanceId();
    }
}
