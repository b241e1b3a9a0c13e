package dev.corrosion.benchmarks.calls;

import dev.corrosion.Corrosion;
import dev.corrosion.benchmarks.support.Answers;
import dev.corrosion.benchmarks.support.Nodes;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.http.HttpMethod;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.core.publisher.Mono;

/** Application that passes each request on to a service, without any setting for its clients or its load balancer. */
public final class Caller implements Answers.Answerer {

    /** Name of the internal subcommand. */
    public static final String COMMAND = "calls-caller";

    private final Path directory;
    private @Nullable ConfigurableApplicationContext context;

    public Caller(Path directory) {
        this.directory = directory;
    }

    @Override
    public String answer(String question, List<String> words) throws InterruptedException {
        return switch (question) {
            case "open" -> open(words.get(0), words.get(1));
            case "await-service" -> awaitService(words.get(0));
            default -> throw new IllegalArgumentException("unknown request");
        };
    }

    /** Returns the address of the node and the HTTP port. */
    private String open(String secret, String seed) {
        ConfigurableApplicationContext opened = new SpringApplicationBuilder(Application.class, Forwarder.class)
                .run(
                        "--spring.application.name=caller",
                        "--server.address=127.0.0.1",
                        "--server.port=0",
                        // Tomcat would log a stack trace for each failed call.
                        "--logging.level.org.apache.catalina=off",
                        "--corrosion.node.data-directory=" + directory.resolve("data"),
                        "--corrosion.cluster.host=127.0.0.1",
                        "--corrosion.cluster.port=0",
                        "--corrosion.cluster.bootstrap=" + seed,
                        "--corrosion.security.secret=" + secret);
        context = opened;
        return Nodes.address(opened.getBean(Corrosion.class)) + " "
                + opened.getEnvironment().getProperty("local.server.port");
    }

    private String awaitService(String service) throws InterruptedException {
        DiscoveryClient discovery = Nodes.opened(context).getBean(DiscoveryClient.class);
        return Nodes.await(() -> discovery.getInstances(service).size() == CallsBenchmark.INSTANCES);
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {

        @Bean
        @LoadBalanced
        RestClient.Builder restClients() {
            return RestClient.builder();
        }

        @Bean
        @LoadBalanced
        WebClient.Builder webClients() {
            return WebClient.builder();
        }
    }

    @RestController
    static class Forwarder {

        private final RestClient rest;
        private final WebClient web;

        Forwarder(RestClient.Builder rest, WebClient.Builder web) {
            this.rest = rest.build();
            this.web = web.build();
        }

        @RequestMapping("/rest/{service}/{call}")
        @Nullable String rest(HttpMethod method, @PathVariable("service") String service, @PathVariable("call") String call) {
            return rest.method(method)
                    .uri("http://" + service + "/" + call)
                    .retrieve()
                    .body(String.class);
        }

        /** The timeout cancels the call, which is the hard case: Spring does not report a cancellation to the load balancer. */
        @RequestMapping("/web/{service}/{call}")
        Mono<String> web(
                HttpMethod method, @PathVariable("service") String service, @PathVariable("call") String call) {
            return web.method(method)
                    .uri("http://" + service + "/" + call)
                    .retrieve()
                    .bodyToMono(String.class)
                    .timeout(CallsBenchmark.DEADLINE);
        }
    }
}
