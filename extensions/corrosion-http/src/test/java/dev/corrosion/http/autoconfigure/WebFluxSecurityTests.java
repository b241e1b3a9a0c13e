package dev.corrosion.http.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.spring.CorrosionSchema;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.security.config.Customizer;
import org.springframework.security.config.web.server.ServerHttpSecurity;
import org.springframework.security.web.server.SecurityWebFilterChain;
import org.springframework.security.web.server.util.matcher.ServerWebExchangeMatcher.MatchResult;

/** Tests the HTTP API in a WebFlux application with Spring Security, which listens on all addresses and has an authority instead of access tokens. */
@Tag("medium")
@NullUnmarked
class WebFluxSecurityTests {

    private static final String USER = "operator";
    private static final String PASSWORD = "open sesame";

    @TempDir
    Path directory;

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {

        @Bean
        static CorrosionSchema schema() {
            return new CorrosionSchema("todo", "CREATE TABLE todo (id INTEGER NOT NULL PRIMARY KEY, title TEXT);");
        }

        /** CSRF protection is disabled, since clients of the API are not web pages. */
        @Bean
        SecurityWebFilterChain security(ServerHttpSecurity http) {
            return http.authorizeExchange(
                            exchange -> exchange.pathMatchers("/corrosion/**").authenticated())
                    .httpBasic(Customizer.withDefaults())
                    .csrf(ServerHttpSecurity.CsrfSpec::disable)
                    .build();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class WithDefaults {}

    /** Gives requests without a user a principal, too. */
    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Open {

        @Bean
        static CorrosionSchema schema() {
            return Application.schema();
        }

        @Bean
        SecurityWebFilterChain security(ServerHttpSecurity http) {
            return http.securityMatcher(
                            exchange -> exchange.getRequest().getQueryParams().containsKey("unfiltered")
                                    ? MatchResult.notMatch()
                                    : MatchResult.match())
                    .authorizeExchange(exchange -> exchange.anyExchange().permitAll())
                    .anonymous(Customizer.withDefaults())
                    .httpBasic(Customizer.withDefaults())
                    .csrf(ServerHttpSecurity.CsrfSpec::disable)
                    .build();
        }
    }

    private ConfigurableApplicationContext run(Class<?> type, String... properties) {
        SpringApplicationBuilder application = new SpringApplicationBuilder(type)
                .web(WebApplicationType.REACTIVE)
                .properties("corrosion.http.authority=ROLE_OPERATOR", "spring.security.user.roles=OPERATOR")
                .properties(properties);
        return application.run(
                "--server.port=0",
                "--corrosion.cluster.port=0",
                "--corrosion.node.data-directory=" + directory.resolve("data"),
                "--corrosion.http.base-path=/corrosion",
                "--spring.security.user.name=" + USER,
                "--spring.security.user.password=" + PASSWORD,
                "--spring.main.banner-mode=off");
    }

    @Test
    void defaultSecurityProtectsTheApi() throws Exception {
        try (ConfigurableApplicationContext context = run(WithDefaults.class)) {
            assertThat(health(context, null)).isEqualTo(401);
            assertThat(health(context, PASSWORD)).isEqualTo(200);
        }
    }

    @Test
    void filterChainAuthenticatesClientsWithoutToken() throws Exception {
        try (ConfigurableApplicationContext context = run(Application.class)) {
            assertThat(write(context, null)).isEqualTo(401);
            assertThat(write(context, "wrong")).isEqualTo(401);
            assertThat(write(context, PASSWORD)).isEqualTo(200);
        }
    }

    @Test
    void chainThatPermitsAllAdmitsOnlyTheAuthority() throws Exception {
        try (ConfigurableApplicationContext context = run(Open.class, "server.address=127.0.0.1")) {
            for (String path : List.of("transactions", "transactions?unfiltered", "databases/global/transactions")) {
                assertThat(write(context, null, path)).as(path).isEqualTo(401);
            }
            assertThat(send(null, request("schema/reload", context).PUT(HttpRequest.BodyPublishers.noBody())))
                    .isEqualTo(401);
            assertThat(health(context, null)).isEqualTo(401);
            assertThat(write(context, PASSWORD)).isEqualTo(200);
        }
    }

    @Test
    void tokensWorkBesideTheAuthority() throws Exception {
        String token = "k3J9-0123456789-xQ7";
        try (ConfigurableApplicationContext context = run(
                Open.class,
                "corrosion.http.tokens[0].name=shop",
                "corrosion.http.tokens[0].token=" + token,
                "corrosion.http.tokens[0].scopes=application")) {
            assertThat(health(context, null)).isEqualTo(401);
            assertThat(send(null, insert(context, "transactions").header("authorization", "Bearer " + token)))
                    .isEqualTo(200);
        }
    }

    @Test
    void loginWithAnotherAuthorityGrantsNothing() throws Exception {
        try (ConfigurableApplicationContext context = run(Application.class, "spring.security.user.roles=CUSTOMER")) {
            assertThat(health(context, PASSWORD)).isEqualTo(401);
            assertThat(write(context, PASSWORD)).isEqualTo(401);
        }
    }

    private static int write(ConfigurableApplicationContext context, String password)
            throws IOException, InterruptedException {
        return write(context, password, "transactions");
    }

    private static int write(ConfigurableApplicationContext context, String password, String path)
            throws IOException, InterruptedException {
        return send(password, insert(context, path));
    }

    private static HttpRequest.Builder insert(ConfigurableApplicationContext context, String path) {
        return request(path, context)
                .header("content-type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString("[\"INSERT INTO todo (id) VALUES (1)\"]"));
    }

    private static int health(ConfigurableApplicationContext context, String password)
            throws IOException, InterruptedException {
        return send(password, request("health", context));
    }

    private static HttpRequest.Builder request(String path, ConfigurableApplicationContext context) {
        String port = context.getEnvironment().getProperty("local.server.port");
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/corrosion/v1/" + path))
                .timeout(Duration.ofMinutes(2));
    }

    private static int send(String password, HttpRequest.Builder request) throws IOException, InterruptedException {
        if (password != null) {
            byte[] credentials = (USER + ":" + password).getBytes(StandardCharsets.UTF_8);
            request.header("authorization", "Basic " + Base64.getEncoder().encodeToString(credentials));
        }
        return HttpClient.newHttpClient()
                .send(request.build(), HttpResponse.BodyHandlers.discarding())
                .statusCode();
    }
}
