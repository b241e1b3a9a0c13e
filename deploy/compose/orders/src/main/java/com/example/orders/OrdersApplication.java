package com.example.orders;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.restclient.autoconfigure.RestClientBuilderConfigurer;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.annotation.Bean;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/** Calls the service stock by its name. */
@SpringBootApplication
@RestController
public class OrdersApplication {

    private final RestClient stock;

    OrdersApplication(RestClient.Builder clients) {
        this.stock = clients.baseUrl("http://stock").build();
    }

    @GetMapping("/order")
    String order() {
        return "The service stock says: " + stock.get().uri("/level").retrieve().body(String.class);
    }

    @Bean
    @LoadBalanced
    static RestClient.Builder clients(RestClientBuilderConfigurer configurer) {
        return configurer.configure(RestClient.builder());
    }

    public static void main(String[] args) {
        SpringApplication.run(OrdersApplication.class, args);
    }
}
