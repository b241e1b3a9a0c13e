package dev.corrosion.console;

import dev.corrosion.Corrosion;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.spring.Change;
import dev.corrosion.spring.CorrosionSchema;
import dev.corrosion.spring.listener.CorrosionListener;
import dev.corrosion.spring.listener.Delivery;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.NullMarked;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.security.autoconfigure.ReactiveUserDetailsServiceAutoConfiguration;
import org.springframework.boot.security.autoconfigure.UserDetailsServiceAutoConfiguration;
import org.springframework.boot.security.autoconfigure.web.reactive.ReactiveWebSecurityAutoConfiguration;
import org.springframework.boot.security.autoconfigure.web.servlet.SecurityFilterAutoConfiguration;
import org.springframework.boot.security.autoconfigure.web.servlet.ServletWebSecurityAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

/** Application with the console, as MVC or WebFlux, with or without Spring Security. */
@NullMarked
final class TestApplication implements AutoCloseable {

    static final String TOKEN = "4b1f0c6f2d7a4e55";

    private final ConfigurableApplicationContext context;

    private TestApplication(ConfigurableApplicationContext context) {
        this.context = context;
    }

    /** Has the default security of Spring Boot: every request needs a user. */
    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Secured {

        @Bean
        static CorrosionSchema schema() {
            return new CorrosionSchema("shop", """
                    CREATE TABLE orders (id INTEGER NOT NULL PRIMARY KEY, item TEXT NOT NULL DEFAULT '', quantity INTEGER);
                    CREATE TABLE prices (item TEXT NOT NULL, region TEXT NOT NULL, cents INTEGER, picture BLOB,
                        PRIMARY KEY (region, item));""");
        }
    }

    /** Has no security at all. */
    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration(
            exclude = {
                ReactiveWebSecurityAutoConfiguration.class,
                ReactiveUserDetailsServiceAutoConfiguration.class,
                ServletWebSecurityAutoConfiguration.class,
                SecurityFilterAutoConfiguration.class,
                UserDetailsServiceAutoConfiguration.class
            })
    static class Open {

        @Bean
        static CorrosionSchema schema() {
            return Secured.schema();
        }
    }

    /** Sends mails about wrong prices. */
    static final class Mailer {

        final Set<String> mailed = ConcurrentHashMap.newKeySet();
        volatile boolean failing = true;

        @CorrosionListener(
                value = "SELECT region, item FROM prices WHERE cents < 0",
                name = "mailer",
                delivery = Delivery.ONE_INSTANCE)
        void mail(Change<Row> change) {
            String item = String.valueOf(change.value().get("item"));
            if (failing) {
                throw new IllegalStateException("no mail server for " + item);
            }
            mailed.add(item);
        }
    }

    /** Has a listener whose changes one instance handles, and gives up at once. */
    @Configuration(proxyBeanMethods = false)
    @Import(Open.class)
    static class Listening {

        @Bean
        Mailer mailer() {
            return new Mailer();
        }
    }

    Mailer mailer() {
        return context.getBean(Mailer.class);
    }

    /** @param settings properties without the leading hyphens */
    static TestApplication start(WebApplicationType type, Class<?> configuration, Path directory, String... settings) {
        List<String> arguments = new ArrayList<>(List.of(
                "--server.port=0",
                "--spring.application.name=shop",
                "--spring.main.banner-mode=off",
                "--spring.config.import=optional:corrosion:",
                "--corrosion.cluster.port=0",
                "--corrosion.node.name=shop-1",
                "--corrosion.node.data-directory=" + directory.resolve("data"),
                "--corrosion.listener.max-attempts=1",
                "--corrosion.console.enabled=true"));
        for (String setting : settings) {
            arguments.add("--" + setting);
        }
        SpringApplication application = new SpringApplication(configuration);
        application.setWebApplicationType(type);
        return new TestApplication(application.run(arguments.toArray(String[]::new)));
    }

    Corrosion node() {
        return context.getBean(Corrosion.class);
    }

    void write(String... sql) {
        for (String statement : sql) {
            node().write(Statement.of(statement));
        }
    }

    String address() {
        return "http://127.0.0.1:" + context.getEnvironment().getProperty("local.server.port");
    }

    /** Returns the token that the console has made; empty if it has none. */
    Optional<String> ownToken() {
        Path file = Path.of(node().status().database() + ".token-console");
        try {
            return Files.exists(file) ? Optional.of(Files.readString(file).strip()) : Optional.empty();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns a request with the token that the console has made, if any. */
    HttpRequest.Builder request(String path) {
        HttpRequest.Builder request = anonymous(path);
        ownToken().ifPresent(token -> request.header("X-Corrosion-Token", token));
        return request;
    }

    HttpRequest.Builder anonymous(String path) {
        return HttpRequest.newBuilder(URI.create(address() + path)).timeout(Duration.ofMinutes(2));
    }

    /** Sends a request on a connection of its own, which does not depend on how the last request ended. */
    HttpResponse<String> send(HttpRequest.Builder request) throws IOException, InterruptedException {
        return HttpClient.newHttpClient().send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    HttpResponse<String> get(String path) throws IOException, InterruptedException {
        return send(request(path));
    }

    @Override
    public void close() {
        context.close();
    }
}
