package com.example;

import dev.corrosion.spring.Change;
import dev.corrosion.spring.CorrosionTemplate;
import dev.corrosion.spring.listener.CorrosionListener;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.core.publisher.Mono;

@SpringBootApplication
@RestController
public class GreeterApplication {

    public record Greeting(String id, String text) {}

    final List<Greeting> heard = new CopyOnWriteArrayList<>();

    private final CorrosionTemplate corrosion;
    private final Environment environment;

    GreeterApplication(CorrosionTemplate corrosion, Environment environment) {
        this.corrosion = corrosion;
        this.environment = environment;
    }

    public static void main(String[] args) {
        SpringApplication.run(GreeterApplication.class, args);
    }

    @CorrosionListener("SELECT id, text FROM greetings")
    void onChange(Change<Greeting> change) {
        heard.add(change.value());
    }

    /** Greets in the words of the replicated configuration. */
    @GetMapping("/greeting")
    Mono<String> greeting() {
        String text = environment.getProperty("greeting", "hi");
        return corrosion
                .execute("INSERT OR REPLACE INTO greetings (id, text) VALUES ('last', ?)", text)
                .thenReturn(text);
    }

    @Bean
    @LoadBalanced
    static WebClient.Builder clients() {
        return WebClient.builder();
    }
}
