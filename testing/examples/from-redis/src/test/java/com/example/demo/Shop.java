package com.example.demo;

import dev.corrosion.spring.ServerSentEvents;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpSession;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.event.EventListener;
import org.springframework.http.codec.ServerSentEvent;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Service;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import reactor.core.publisher.Flux;

/** The reader's application around the classes of the page. */
@SpringBootApplication
@EnableCaching
public class Shop {

    public static void main(String[] args) {
        SpringApplication.run(Shop.class, args);
    }

    /** A file stands in for the database of prices. */
    @Service
    static class Prices {

        @Cacheable("prices")
        public String of(String id) throws IOException {
            return Files.readString(Path.of(id));
        }
    }

    @RestController
    record Requests(Events events, Presence presence, Prices prices, JdbcClient jdbc, ServerSentEvents streams) {

        @EventListener(ApplicationReadyEvent.class)
        void follow() {
            presence.accounts().subscribe(accounts -> System.out.println("Online: " + accounts));
        }

        /** Changes the ID of the session, as Spring Security does at a login. */
        @PostMapping("/login")
        void login(HttpServletRequest request, String name, int seconds) {
            HttpSession session = request.getSession();
            request.changeSessionId();
            session.setAttribute("name", name);
            session.setMaxInactiveInterval(seconds);
        }

        @GetMapping("/name")
        String name(HttpServletRequest request) {
            HttpSession session = request.getSession(false);
            return session == null ? "nobody" : (String) session.getAttribute("name");
        }

        @GetMapping("/stream")
        Flux<ServerSentEvent<Object>> stream(HttpSession session) {
            return streams.of(Flux.just(session.getAttribute("name")).concatWith(Flux.never()));
        }

        @PostMapping("/logout")
        void logout(HttpSession session) {
            session.invalidate();
        }

        @GetMapping("/session-rows")
        long sessionRows() {
            return jdbc.sql("SELECT (SELECT count(*) FROM SPRING_SESSION) + count(*) FROM SPRING_SESSION_ATTRIBUTES")
                    .query(Long.class)
                    .single();
        }

        @GetMapping("/publish")
        void publish(String topic, String payload) {
            events.publish(topic, payload);
        }

        @GetMapping("/price")
        String price(String id) throws IOException {
            return prices.of(id);
        }

        @GetMapping("/seen")
        void seen(String account) {
            presence.seen(account);
        }
    }
}
