package com.example;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.loadbalancer.LoadBalancerClient;
import org.springframework.core.env.Environment;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestTemplate;

/** Calls services, and shows what it has discovered. Compiles with Spring Boot 2.7 and later. */
@SpringBootApplication
@RestController
public class Application {

    private final RestTemplate http = new RestTemplate();
    private final DiscoveryClient discovery;
    private final LoadBalancerClient balancer;
    private final Environment environment;

    Application(DiscoveryClient discovery, LoadBalancerClient balancer, Environment environment) {
        this.discovery = discovery;
        this.balancer = balancer;
        this.environment = environment;
    }

    @GetMapping("/port")
    String port() {
        return environment.getRequiredProperty("local.server.port");
    }

    @GetMapping("/call/{service}")
    String call(@PathVariable("service") String service) {
        return http.getForObject(balancer.choose(service).getUri() + "/port", String.class);
    }

    @GetMapping("/instances/{service}")
    Map<String, Object> instances(@PathVariable("service") String service) {
        Map<String, Object> byId = new TreeMap<>();
        for (ServiceInstance instance : discovery.getInstances(service)) {
            Map<String, Object> fields = new LinkedHashMap<>();
            fields.put("uri", instance.getUri().toString());
            fields.put("metadata", instance.getMetadata());
            byId.put(instance.getInstanceId(), fields);
        }
        return byId;
    }

    public static void main(String[] args) {
        SpringApplication.run(Application.class, args);
    }
}
