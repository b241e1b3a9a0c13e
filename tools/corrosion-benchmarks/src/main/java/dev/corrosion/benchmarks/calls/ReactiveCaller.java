package dev.corrosion.benchmarks.calls;

import dev.corrosion.Corrosion;
import dev.corrosion.Statement;
import dev.corrosion.benchmarks.support.Answers;
import dev.corrosion.benchmarks.support.Nodes;
import dev.corrosion.discovery.CorrosionDiscovery;
import dev.corrosion.discovery.registration.CorrosionServiceRegistry;
import dev.corrosion.spring.CorrosionTemplate;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.reactor.netty.NettyReactiveWebServerFactory;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Application on Netty that passes {@code /web} on by {@code WebClient}, and {@code /gateway} by a route of Gateway. */
public final class ReactiveCaller implements Answers.Answerer {

    /** Name of the internal subcommand. */
    public static final String COMMAND = "healthy-calls-caller";

    private static final String SERVICE = "stock";
    private static final String SCHEMA = "CREATE TABLE levels (id INTEGER PRIMARY KEY, level INTEGER)";
    private static final String GATEWAY = "--spring.cloud.gateway.server.webflux.";

    private final Path directory;

    public ReactiveCaller(Path directory) {
        this.directory = directory;
    }

    /** Starts the application with a load balancer, its writes a second and the ports of the instances. Returns its HTTP port. */
    @Override
    public String answer(String balancer, List<String> words) throws InterruptedException {
        int writes = Integer.parseInt(words.get(0));
        List<String> ports = words.subList(1, words.size());
        ApplicationContext context =
                switch (balancer) {
                    case "corrosion" -> withNode(ports, List.of());
                    case "positions" -> withWrites(ports, writes, true);
                    case "no-positions" -> withWrites(ports, writes, false);
                    case "spring" -> withStaticList(ports);
                    default -> throw new IllegalArgumentException("unknown request");
                };
        return port(context);
    }

    /** An application sends positions only if its node has a peer, which here runs in the same process. */
    private ApplicationContext withWrites(List<String> ports, int perSecond, boolean positions)
            throws InterruptedException {
        String secret = UUID.randomUUID().toString();
        Corrosion peer =
                Corrosion.open(Nodes.options(directory, SCHEMA, List.of(secret)).build());
        ApplicationContext context = withNode(
                ports,
                List.of(
                        "--corrosion.schema.locations=" + schemaFile().toUri(),
                        "--corrosion.security.secret=" + secret,
                        "--corrosion.cluster.bootstrap=" + Nodes.address(peer),
                        "--corrosion.read-your-writes=" + positions));
        CorrosionTemplate template = context.getBean(CorrosionTemplate.class);
        Nodes.await(() -> template.corrosion().status().activity().sync().synced());
        Flux.interval(Duration.ofSeconds(1).dividedBy(perSecond))
                .onBackpressureDrop()
                .concatMap(tick -> template.execute("REPLACE INTO levels VALUES (1, ?)", tick))
                .subscribe();
        Nodes.await(() -> !peer.query(Statement.of("SELECT 1 FROM levels")).isEmpty());
        Nodes.await(() -> sendsPositions(context) == positions);
        return context;
    }

    private Path schemaFile() {
        try {
            return Files.writeString(directory.resolve("levels.sql"), SCHEMA);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean sendsPositions(ApplicationContext context) {
        return Boolean.TRUE.equals(WebClient.create("http://127.0.0.1:" + port(context))
                .post()
                .exchangeToMono(response -> Mono.just(
                        !response.headers().header("Corrosion-Position").isEmpty()))
                .block());
    }

    private static String port(ApplicationContext context) {
        return context.getEnvironment().getRequiredProperty("local.server.port");
    }

    private ApplicationContext withNode(List<String> ports, List<String> more) throws InterruptedException {
        List<String> settings = new ArrayList<>(more);
        settings.addAll(List.of(
                "--corrosion.node.data-directory=" + directory.resolve("data"),
                "--corrosion.cluster.host=127.0.0.1",
                "--corrosion.cluster.port=0"));
        ApplicationContext context = start(settings);
        CorrosionServiceRegistry registry = context.getBean(CorrosionServiceRegistry.class);
        for (String port : ports) {
            registry.register(registry.registration(SERVICE)
                    .host("127.0.0.1")
                    .port(Integer.parseInt(port))
                    .build());
        }
        Nodes.await(() ->
                context.getBean(CorrosionDiscovery.class).instances(SERVICE).size() == ports.size());
        return context;
    }

    private static ApplicationContext withStaticList(List<String> ports) {
        List<String> settings = new ArrayList<>(List.of("--corrosion.enabled=false"));
        for (int i = 0; i < ports.size(); i++) {
            settings.add("--spring.cloud.discovery.client.simple.instances." + SERVICE + "[" + i
                    + "].uri=http://127.0.0.1:" + ports.get(i));
        }
        return start(settings);
    }

    private static ApplicationContext start(List<String> settings) {
        List<String> all = new ArrayList<>(settings);
        all.addAll(List.of(
                "--spring.application.name=caller",
                "--server.address=127.0.0.1",
                "--server.port=0",
                GATEWAY + "enabled=true",
                GATEWAY + "routes[0].id=" + SERVICE,
                GATEWAY + "routes[0].uri=lb://" + SERVICE,
                GATEWAY + "routes[0].predicates[0]=Path=/gateway"));
        return new SpringApplicationBuilder(Application.class, Forwarder.class)
                .web(WebApplicationType.REACTIVE)
                .run(all.toArray(String[]::new));
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {

        /** Tomcat is on the class path too. */
        @Bean
        NettyReactiveWebServerFactory server() {
            return new NettyReactiveWebServerFactory();
        }

        @Bean
        @LoadBalanced
        WebClient.Builder webClients() {
            return WebClient.builder();
        }
    }

    @RestController
    static class Forwarder {

        private final WebClient web;

        Forwarder(WebClient.Builder web) {
            this.web = web.build();
        }

        @GetMapping("/web")
        Mono<String> web() {
            return web.get().uri("http://" + SERVICE + "/level").retrieve().bodyToMono(String.class);
        }
    }
}
