package dev.corrosion.benchmarks.users;

import dev.corrosion.Corrosion;
import dev.corrosion.benchmarks.support.Answers;
import dev.corrosion.benchmarks.support.Nodes;
import dev.corrosion.spring.CorrosionTemplate;
import dev.corrosion.spring.ServerSentEvents;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.tomcat.autoconfigure.reactive.TomcatReactiveWebServerAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.http.MediaType;
import org.springframework.http.codec.ServerSentEvent;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;
import reactor.core.publisher.Flux;

/** The application of {@link WebFluxBenchmark} and {@link StreamHeapBenchmark}, with the default settings of the starter. */
public final class WebFluxApplication implements Answers.Answerer {

    /** Name of the internal subcommand. */
    public static final String COMMAND = "webflux-application";

    /** Name of the one that runs the same application on Web MVC, with the threads that the manual recommends. */
    public static final String WEB_MVC_COMMAND = "webmvc-application";

    private final Path directory;
    private final WebApplicationType stack;
    private @Nullable Corrosion node;

    public WebFluxApplication(Path directory, WebApplicationType stack) {
        this.directory = directory;
        this.stack = stack;
    }

    record Message(long id, long at, String text) {}

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {}

    @RestController
    static class Rooms {

        private final CorrosionTemplate corrosion;
        private final ServerSentEvents events;

        Rooms(CorrosionTemplate corrosion, ServerSentEvents events) {
            this.corrosion = corrosion;
            this.events = events;
        }

        @GetMapping(path = "/rooms/{room}", produces = MediaType.TEXT_EVENT_STREAM_VALUE)
        Flux<List<Message>> latest(@PathVariable("room") int room) {
            return corrosion.live(Message.class, UserQuery.LATEST.of(room));
        }

        @GetMapping(path = "/events/{room}", produces = MediaType.TEXT_EVENT_STREAM_VALUE)
        Flux<ServerSentEvent<List<Message>>> withHeartbeats(@PathVariable("room") int room) {
            return events.of(latest(room));
        }
    }

    @Override
    public String answer(String question, List<String> words) throws IOException, InterruptedException {
        return switch (question) {
            case "open" -> open(words.get(0), words.get(1));
            case "copy" -> Chat.awaitCopy(Nodes.opened(node), Integer.parseInt(words.get(0)));
            case "idle" ->
                Nodes.await(() -> Nodes.opened(node).status().subscriptions().stream()
                        .allMatch(query -> query.subscribers() == 0));
            default -> throw new IllegalArgumentException("unknown request");
        };
    }

    /** Returns the address of the node and the HTTP port. */
    private String open(String secret, String seed) throws IOException {
        Path schema = Files.writeString(directory.resolve("chat.sql"), Chat.SCHEMA);
        ConfigurableApplicationContext context = new SpringApplicationBuilder(Application.class, Rooms.class)
                .web(stack)
                .bannerMode(Banner.Mode.OFF)
                .run(
                        "--spring.application.name=chat",
                        // Tomcat is on the class path for other benchmarks, and Spring Boot might prefer it to Netty.
                        "--spring.autoconfigure.exclude=" + TomcatReactiveWebServerAutoConfiguration.class.getName(),
                        "--spring.cloud.gateway.server.webflux.enabled=false",
                        "--server.address=127.0.0.1",
                        "--server.port=0",
                        "--corrosion.discovery.enabled=false",
                        "--corrosion.node.data-directory=" + directory.resolve("data"),
                        "--corrosion.schema.locations=" + schema.toUri(),
                        "--corrosion.cluster.host=127.0.0.1",
                        "--corrosion.cluster.port=0",
                        "--corrosion.cluster.bootstrap=" + seed,
                        "--corrosion.security.secret=" + secret);
        node = context.getBean(Corrosion.class);
        return Nodes.address(node) + " " + context.getEnvironment().getProperty("local.server.port");
    }
}
