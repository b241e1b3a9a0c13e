package com.example;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.annotation.Bean;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/** A service that calls the service "stock" by its name. The same class runs with each starter. */
@SpringBootApplication
@RestController
public class Application {
    private final RestClient stock;
    private final DiscoveryClient discovery;

    Application(@LoadBalanced RestClient.Builder clients, DiscoveryClient discovery) {
        this.stock = clients.baseUrl("http://stock").build();
        this.discovery = discovery;
    }

    /** No default candidate, since Eureka's client would use it to call its server. */
    @Bean(defaultCandidate = false)
    @LoadBalanced
    static RestClient.Builder clients() {
        return RestClient.builder();
    }

    @GetMapping("/level")
    String level() {
        return "42";
    }

    @GetMapping("/order")
    String order() {
        return stock.get().uri("/level").retrieve().body(String.class);
    }

    @GetMapping("/instances/{service}")
    int instances(@PathVariable("service") String service) {
        return discovery.getInstances(service).size();
    }

    public static void main(String[] args) {
        SpringApplication.run(Application.class, args);
    }
}
