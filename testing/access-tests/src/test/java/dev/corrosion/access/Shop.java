package dev.corrosion.access;

import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.Statement;
import dev.corrosion.agent.AgentApplication;
import dev.corrosion.http.autoconfigure.HttpServerLifecycle;
import dev.corrosion.spring.CorrosionDatabases;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.security.config.Customizer;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.config.web.server.ServerHttpSecurity;
import org.springframework.security.core.userdetails.MapReactiveUserDetailsService;
import org.springframework.security.core.userdetails.User;
import org.springframework.security.core.userdetails.UserDetails;
import org.springframework.security.crypto.password.PasswordEncoder;
import org.springframework.security.provisioning.InMemoryUserDetailsManager;
import org.springframework.security.web.SecurityFilterChain;
import org.springframework.security.web.server.SecurityWebFilterChain;

/** An application or an agent with all modules and ports, on loopback. Its tables have a value that strangers must not get. */
record Shop(ConfigurableApplicationContext context, Path data) implements AutoCloseable {

    static final String PRIVATE = "made-up-4711";
    static final String PASSWORD = "open-sesame";

    /** Lets every request pass, so that the checks of Corrosion decide. */
    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {

        private static List<UserDetails> users() {
            return List.of(
                    User.withUsername("customer")
                            .password(PASSWORD)
                            .roles("CUSTOMER")
                            .build(),
                    User.withUsername("operator")
                            .password(PASSWORD)
                            .roles("OPERATOR")
                            .build());
        }

        /** The default would hash the password again for each request. */
        @Bean
        @SuppressWarnings("deprecation")
        PasswordEncoder passwords() {
            return org.springframework.security.crypto.password.NoOpPasswordEncoder.getInstance();
        }

        @Configuration(proxyBeanMethods = false)
        @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
        static class Mvc {

            @Bean
            SecurityFilterChain chain(HttpSecurity http) {
                return http.httpBasic(Customizer.withDefaults())
                        .csrf(csrf -> csrf.disable())
                        .authorizeHttpRequests(requests -> requests.anyRequest().permitAll())
                        .build();
            }

            @Bean
            InMemoryUserDetailsManager logins() {
                return new InMemoryUserDetailsManager(users());
            }
        }

        @Configuration(proxyBeanMethods = false)
        @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.REACTIVE)
        static class WebFlux {

            @Bean
            SecurityWebFilterChain chain(ServerHttpSecurity http) {
                return http.httpBasic(Customizer.withDefaults())
                        .anonymous(Customizer.withDefaults())
                        .csrf(ServerHttpSecurity.CsrfSpec::disable)
                        .authorizeExchange(requests -> requests.anyExchange().permitAll())
                        .build();
            }

            @Bean
            MapReactiveUserDetailsService logins() {
                return new MapReactiveUserDetailsService(users());
            }
        }
    }

    /** @param type {@code NONE} for an agent */
    static Shop start(WebApplicationType type, Path directory, List<String> settings) throws IOException {
        Path schema = directory.resolve("schema");
        Files.createDirectories(schema.resolve("global"));
        Files.writeString(
                schema.resolve("global/accounts.sql"),
                "CREATE TABLE accounts (id TEXT NOT NULL PRIMARY KEY, iban TEXT);");
        Files.writeString(schema.resolve("plant.sql"), "CREATE TABLE machines (serial TEXT NOT NULL PRIMARY KEY);");
        List<String> properties = new ArrayList<>(List.of(
                "spring.application.name=shop",
                "spring.main.banner-mode=off",
                "spring.config.import=optional:corrosion:",
                "server.address=127.0.0.1",
                "server.port=0",
                "management.server.address=127.0.0.1",
                "management.server.port=0",
                "management.endpoints.web.exposure.include=*",
                "corrosion.node.data-directory=" + directory.resolve("data"),
                "corrosion.security.secret=random-key:" + "A".repeat(43) + "=",
                "corrosion.cluster.host=127.0.0.1",
                "corrosion.cluster.port=0",
                "corrosion.schema.locations=" + schema.toUri() + "*.sql",
                "corrosion.database.name=plant",
                "corrosion.http.port=0",
                "corrosion.postgres.port=0",
                "corrosion.dns.port=0",
                "corrosion.console.enabled=true",
                "corrosion.console.path=/console",
                "corrosion.console.allow-writes=true"));
        if (type == WebApplicationType.REACTIVE) {
            properties.add("corrosion.http.base-path=/corrosion");
            properties.add(
                    "spring.main.allow-bean-definition-overriding=true"); // Tomcat and Netty both offer the actuator a
            // server
        }
        properties.addAll(settings);
        Shop shop = new Shop(
                new SpringApplicationBuilder(
                                type == WebApplicationType.NONE ? AgentApplication.class : Application.class)
                        .web(type)
                        .run(properties.stream()
                                .map(property -> "--" + property)
                                .toArray(String[]::new)),
                directory.resolve("data"));
        await().until(() ->
                shop.node().syncState().isReady() && shop.plant().syncState().isReady());
        shop.node()
                .write(
                        Statement.of("INSERT INTO accounts VALUES ('bob', ?)", PRIVATE),
                        Statement.of(
                                "INSERT INTO config (application, key, value) VALUES ('billing', 'motto', ?)",
                                PRIVATE));
        shop.plant().write(Statement.of("INSERT INTO machines VALUES (?)", PRIVATE));
        return shop;
    }

    Corrosion node() {
        return context.getBean(CorrosionDatabases.class).global();
    }

    /** Returns a named database, whose table has the name of one of the catalogue. */
    Corrosion plant() {
        return Objects.requireNonNull(
                context.getBean(CorrosionDatabases.class).named().get("plant"));
    }

    int httpPort() {
        return context.getBean(HttpServerLifecycle.class).port();
    }

    /** @param name {@code server} or {@code management} */
    int webPort(String name) {
        return context.getEnvironment().getRequiredProperty("local." + name + ".port", Integer.class);
    }

    @Override
    public void close() {
        context.close();
    }
}
