package dev.corrosion.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import dev.corrosion.Corrosion;
import dev.corrosion.Statement;
import dev.corrosion.http.autoconfigure.HttpServerLifecycle;
import jakarta.validation.constraints.Max;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.data.jdbc.autoconfigure.DataJdbcRepositoriesAutoConfiguration;
import org.springframework.boot.data.jpa.autoconfigure.DataJpaRepositoriesAutoConfiguration;
import org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration;
import org.springframework.cloud.gateway.route.Route;
import org.springframework.cloud.gateway.route.RouteLocator;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.validation.annotation.Validated;

/** Tests changes of the configuration in an application with validation, the actuator, discovery and a gateway. */
@Tag("long")
@NullUnmarked
class RejectedConfigTests {

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private Corrosion node;
    private String web;
    private String api;

    @Test
    void statusAndConsoleNameTheKeyUntilItIsCorrected(@TempDir Path directory) throws Exception {
        try (ConfigurableApplicationContext app = new SpringApplicationBuilder(App.class)
                .web(WebApplicationType.REACTIVE)
                .run(
                        "--spring.config.name=none",
                        "--spring.config.import=corrosion:",
                        "--spring.application.name=orders",
                        "--server.address=127.0.0.1",
                        "--server.port=0",
                        "--spring.datasource.url=jdbc:sqlite::memory:",
                        "--management.endpoints.web.exposure.include=health,refresh",
                        "--corrosion.node.data-directory=" + directory,
                        "--corrosion.schema.locations=",
                        "--corrosion.cluster.host=127.0.0.1",
                        "--corrosion.cluster.port=0",
                        "--corrosion.console.enabled=true",
                        "--corrosion.http.port=0")) {
            node = app.getBean(Corrosion.class);
            web = "http://127.0.0.1:" + app.getEnvironment().getProperty("local.server.port");
            api = "http://127.0.0.1:" + app.getBean(HttpServerLifecycle.class).port();
            Shop shop = app.getBean(Shop.class);

            set(Map.of("shop.max-items", "31337"));
            String finding = "The configuration shop.max-items was rejected by orders (127.0.0.1:";
            await().untilAsserted(() -> assertThat(List.of(status(), send("GET", web + "/corrosion/api/node")))
                    .allSatisfy(text -> assertThat(text)
                            .contains(finding, "violates the constraint Max")
                            .doesNotContain(" 31337")));
            send("POST", web + "/actuator/refresh");
            assertThat(shop.getMaxItems()).isEqualTo(1);
            assertThat(send("GET", web + "/actuator/health")).contains("\"UP\"");

            set(Map.of("shop.max-items", "7", "corrosion.discovery.weight", "0"));
            await().until(() -> status().contains("The configuration corrosion.discovery.weight was rejected"));
            assertThat(shop.getMaxItems()).isEqualTo(1);

            String route = "spring.cloud.gateway.server.webflux.routes[0].";
            set(Map.of(
                    "corrosion.discovery.weight",
                    "3",
                    "spring.datasource.hikari.maximum-pool-size",
                    "2",
                    route + "id",
                    "stock",
                    route + "uri",
                    "lb://stock",
                    route + "predicates[0]",
                    "Path=/stock/**"));
            await().until(() -> !status().contains("rejected"));
            assertThat(shop.getMaxItems()).isEqualTo(7);
            assertThat(node.query(Statement.of("SELECT 1 FROM services WHERE weight = 3")))
                    .hasSize(1);
            await().untilAsserted(() -> assertThat(
                            app.getBean(RouteLocator.class).getRoutes().toIterable())
                    .map(Route::getId)
                    .containsExactly("stock"));

            assertThat(send("GET", web + "/actuator/health")).contains("\"UP\"");
            app.getBean("dataSource", DelegatingDataSource.class)
                    .getConnection()
                    .close();

            // Instances that were killed: the node of one is gone, and the other no longer renews its row.
            node.write(Statement.of(
                    "INSERT INTO config_rejections VALUES ('a', 'gone', 'a', 'k', 'r', 9e9), ('b', ?, 'b', 'k', 'r', 1)",
                    node.actorId().toString()));
            assertThat(status()).doesNotContain("rejected");
        }
    }

    private void set(Map<String, String> values) {
        node.write(values.entrySet().stream()
                .map(row ->
                        Statement.of("REPLACE INTO config (key, value) VALUES (?, ?)", row.getKey(), row.getValue()))
                .toArray(Statement[]::new));
    }

    private String status() {
        StringWriter out = new StringWriter();
        CorrosionCommand.create().setOut(new PrintWriter(out, true)).execute("status", "--agent=" + api);
        return out.toString();
    }

    private String send(String method, String url) throws Exception {
        HttpResponse<String> response = http.send(
                HttpRequest.newBuilder(URI.create(url))
                        .header(
                                "X-Corrosion-Token",
                                Files.readString(Path.of(node.status().database() + ".token-console"))
                                        .strip())
                        .method(method, HttpRequest.BodyPublishers.noBody())
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return response.body();
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration(
            exclude = {
                HibernateJpaAutoConfiguration.class,
                DataJpaRepositoriesAutoConfiguration.class,
                DataJdbcRepositoriesAutoConfiguration.class
            })
    @EnableConfigurationProperties(Shop.class)
    static class App {

        /** Wraps the pool of connections, as libraries for metrics do. */
        @Bean
        static BeanPostProcessor wrapping() {
            return new BeanPostProcessor() {
                @Override
                public Object postProcessAfterInitialization(Object bean, String name) {
                    return bean instanceof HikariDataSource pool ? new DelegatingDataSource(pool) : bean;
                }
            };
        }
    }

    @Validated
    @ConfigurationProperties("shop")
    static class Shop {

        @Max(100) private int maxItems = 1;

        public int getMaxItems() {
            return maxItems;
        }

        public void setMaxItems(int maxItems) {
            this.maxItems = maxItems;
        }
    }
}
