package com.example.stock;

import dev.corrosion.spring.CorrosionTemplate;
import java.util.UUID;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;
import reactor.core.publisher.Mono;

/** Keeps deliveries in a replicated table, so that each instance knows their sum. */
@SpringBootApplication
@RestController
public class StockApplication {

    private final CorrosionTemplate corrosion;

    StockApplication(CorrosionTemplate corrosion) {
        this.corrosion = corrosion;
    }

    @PostMapping("/deliveries")
    Mono<String> deliver(@RequestParam int quantity) {
        return corrosion
                .execute("INSERT INTO deliveries VALUES (?, ?)", UUID.randomUUID(), quantity)
                .thenReturn("Stored\n");
    }

    @GetMapping("/level")
    Mono<String> level() {
        return corrosion
                .queryOne(Long.class, "SELECT coalesce(sum(quantity), 0) FROM deliveries")
                .map(sum -> sum + " in stock\n");
    }

    public static void main(String[] args) {
        SpringApplication.run(StockApplication.class, args);
    }
}
