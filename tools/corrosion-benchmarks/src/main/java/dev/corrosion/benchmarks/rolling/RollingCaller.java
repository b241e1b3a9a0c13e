package dev.corrosion.benchmarks.rolling;

import dev.corrosion.Corrosion;
import dev.corrosion.benchmarks.support.Answers;
import dev.corrosion.benchmarks.support.InstanceSightings;
import dev.corrosion.benchmarks.support.Nodes;
import dev.corrosion.discovery.CorrosionDiscovery;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.http.HttpMethod;

/** Client application of the rolling benchmark, which calls the servers at a constant rate. */
public final class RollingCaller implements Answers.Answerer {

    /** Name of the internal subcommand. */
    public static final String COMMAND = "rolling-caller";

    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final Path directory;
    private volatile InstanceSightings sightings = new InstanceSightings();
    private @Nullable ConfigurableApplicationContext context;
    private @Nullable RollingClient client;
    private @Nullable RollingCalls calls;

    public RollingCaller(Path directory) {
        this.directory = directory;
    }

    @Override
    public String answer(String question, List<String> words) throws InterruptedException, TimeoutException {
        return switch (question) {
            case "open" -> open(words);
            case "await-instances" -> found(Integer.parseInt(words.get(0)));
            case "reset-changes" -> watch();
            case "await-added" -> Long.toString(sightings.appeared(words.get(0)));
            case "await-removed" -> Long.toString(sightings.vanished(words.get(0)));
            case "begin" ->
                begin(
                        RollingClient.Kind.of(words.get(0)),
                        HttpMethod.valueOf(words.get(1)),
                        Integer.parseInt(words.get(2)));
            case "end" -> end();
            default -> throw new IllegalArgumentException("unknown request");
        };
    }

    /** Starts the application. Parameter: secret. Returns the address of the node. */
    private String open(List<String> words) {
        ConfigurableApplicationContext opened = new SpringApplicationBuilder(RollingClient.Application.class)
                .web(WebApplicationType.NONE)
                .bannerMode(Banner.Mode.OFF)
                .run(
                        "--spring.application.name=caller",
                        "--spring.http.clients.imperative.factory=jdk",
                        "--spring.http.clients.connect-timeout=" + RollingClient.CONNECT_TIMEOUT,
                        "--spring.http.clients.read-timeout=" + RollingClient.READ_TIMEOUT,
                        "--spring.cloud.openfeign.client.config.default.connect-timeout="
                                + RollingClient.CONNECT_TIMEOUT.toMillis(),
                        "--spring.cloud.openfeign.client.config.default.read-timeout="
                                + RollingClient.READ_TIMEOUT.toMillis(),
                        "--corrosion.node.data-directory=" + directory.resolve("data"),
                        "--corrosion.cluster.host=127.0.0.1",
                        "--corrosion.cluster.port=0",
                        "--corrosion.security.secret=" + words.get(0),
                        "--corrosion.discovery.register=false");
        context = opened;
        client = new RollingClient(opened);
        opened.getBean(CorrosionDiscovery.class).addImmediateListener(event -> sightings.note(event));
        return Nodes.address(opened.getBean(Corrosion.class));
    }

    /** Waits until the given number of servers has been discovered. */
    private String found(int count) throws InterruptedException {
        DiscoveryClient discovery = Nodes.opened(context).getBean(DiscoveryClient.class);
        return Nodes.await(() -> discovery.getInstances(RollingServer.SERVICE).size() == count);
    }

    /** Discards recorded changes of the catalogue. */
    private String watch() {
        sightings = new InstanceSightings();
        return "ok";
    }

    private String begin(RollingClient.Kind kind, HttpMethod method, int rate) {
        RollingClient opened = Nodes.opened(client);
        RollingCalls begun = new RollingCalls(opened.call(kind, method), opened.threadsOf(kind), rate);
        calls = begun;
        begun.begin();
        return "ok";
    }

    private String end() throws InterruptedException, TimeoutException {
        return Nodes.opened(calls).end(PATIENCE.toMillis()).toLine();
    }
}
