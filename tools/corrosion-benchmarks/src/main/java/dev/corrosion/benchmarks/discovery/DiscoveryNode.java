package dev.corrosion.benchmarks.discovery;

import dev.corrosion.Corrosion;
import dev.corrosion.benchmarks.support.Answers;
import dev.corrosion.benchmarks.support.InstanceSightings;
import dev.corrosion.benchmarks.support.Nodes;
import dev.corrosion.benchmarks.support.Usage;
import dev.corrosion.discovery.CorrosionDiscovery;
import dev.corrosion.discovery.CorrosionDiscoveryClient;
import dev.corrosion.discovery.registration.CorrosionRegistration;
import dev.corrosion.discovery.registration.CorrosionServiceRegistry;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;

/** Spring Boot application in a process of the discovery benchmark. Handles the requests of the benchmark. */
public final class DiscoveryNode implements Answers.Answerer {

    /** Name of the internal subcommand. */
    public static final String COMMAND = "discovery-node";

    /** Number of services among which the instances of the catalogue are distributed. */
    static final int SERVICES = 100;

    /** Service whose instances are registered and deregistered. */
    private static final String MEASURED = "measured";

    private static final int PORT = 8080;

    private final Path directory;
    private final InstanceSightings sightings = new InstanceSightings();
    private @Nullable ConfigurableApplicationContext context;

    public DiscoveryNode(Path directory) {
        this.directory = directory;
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {}

    @Override
    public String answer(String question, List<String> words) throws InterruptedException {
        return switch (question) {
            case "open" -> open(words);
            case "await-members" -> Nodes.awaitMembers(corrosion(), Integer.parseInt(words.get(0)));
            case "register" -> change(words.get(0), CorrosionServiceRegistry::register);
            case "deregister" -> change(words.get(0), CorrosionServiceRegistry::deregister);
            case "await-added" -> Long.toString(sightings.appeared(words.get(0)));
            case "await-removed" -> Long.toString(sightings.vanished(words.get(0)));
            case "bulk" -> bulk(words.get(0), Integer.parseInt(words.get(1)));
            case "await-instances" -> found(Integer.parseInt(words.get(0)));
            case "lookup" -> new LookupCost(bean(CorrosionDiscoveryClient.class)).toLine();
            case "head" -> Long.toString(Nodes.head(corrosion()));

            case "usage" -> Usage.now(corrosion().status().counters()).toLine();
            default -> throw new IllegalArgumentException("unknown request");
        };
    }

    /** Starts the application. Parameters: index, secret, seed node. Returns the address of the node. */
    private String open(List<String> words) {
        List<String> arguments = new ArrayList<>(List.of(
                "--spring.application.name=node-" + words.get(0),
                "--corrosion.node.data-directory=" + directory.resolve("data"),
                "--corrosion.cluster.host=127.0.0.1",
                "--corrosion.cluster.port=0",
                "--corrosion.security.secret=" + words.get(1),
                "--corrosion.discovery.register=false"));
        if (words.size() > 2) {
            arguments.add("--corrosion.cluster.bootstrap=" + words.get(2));
        }
        context = new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .bannerMode(Banner.Mode.OFF)
                .run(arguments.toArray(String[]::new));
        bean(CorrosionDiscovery.class).addImmediateListener(sightings::note);
        return Nodes.address(corrosion());
    }

    private String change(String id, BiConsumer<CorrosionServiceRegistry, CorrosionRegistration> change) {
        CorrosionRegistration registration = registration(MEASURED, id);
        long begun = System.nanoTime();
        change.accept(bean(CorrosionServiceRegistry.class), registration);
        return Long.toString(begun);
    }

    private String bulk(String prefix, int count) {
        CorrosionServiceRegistry registry = bean(CorrosionServiceRegistry.class);
        for (int i = 0; i < count; i++) {
            registry.register(registration("service-" + i % SERVICES, prefix + "-" + i));
        }
        return "ok";
    }

    private CorrosionRegistration registration(String service, String id) {
        return bean(CorrosionServiceRegistry.class)
                .registration(service)
                .instanceId(id)
                .port(PORT)
                .zone("zone-a")
                .metadata("team", "shop")
                .build();
    }

    /** Waits until the given number of instances is in the catalogue. */
    private String found(int count) throws InterruptedException {
        CorrosionDiscovery discovery = bean(CorrosionDiscovery.class);
        return Nodes.await(() -> discovery.services().stream()
                        .mapToInt(service -> discovery.instances(service).size())
                        .sum()
                == count);
    }

    private Corrosion corrosion() {
        return bean(Corrosion.class);
    }

    private <T> T bean(Class<T> type) {
        return Nodes.opened(context).getBean(type);
    }
}
