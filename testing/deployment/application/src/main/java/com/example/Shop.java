package com.example;

import dev.corrosion.spring.Change;
import dev.corrosion.spring.listener.CorrosionListener;
import dev.corrosion.spring.listener.Delivery;
import java.util.concurrent.atomic.AtomicInteger;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** An application that uses most features, so that their work in the background is part of each case. */
@SpringBootApplication
@RestController
public class Shop {

    private final AtomicInteger heard = new AtomicInteger();

    @CorrosionListener("SELECT id FROM notes")
    void onEachInstance(Change<String> change) {
        heard.incrementAndGet();
    }

    @CorrosionListener(value = "SELECT id FROM notes", name = "shared", delivery = Delivery.ONE_INSTANCE)
    void onOneInstance(Change<String> change) {}

    @GetMapping("/heard")
    int heard() {
        return heard.get();
    }

    public static void main(String[] args) throws Exception {
        if (args[0].equals("peers")) {
            Peers.run(Integer.parseInt(args[1]), args[2], args[3]);
        } else {
            SpringApplication.run(Shop.class, args);
        }
    }
}
