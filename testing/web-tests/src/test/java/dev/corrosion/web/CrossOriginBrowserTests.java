package dev.corrosion.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.corrosion.Corrosion;
import dev.corrosion.Member;
import dev.corrosion.Statement;
import dev.corrosion.WriteResult;
import dev.corrosion.browser.Chromium;
import dev.corrosion.browser.Tab;
import dev.corrosion.internal.NodeInternals;
import dev.corrosion.spring.CorrosionSchema;
import dev.corrosion.spring.CorrosionTemplate;
import dev.corrosion.spring.position.Positions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.reactor.netty.NettyReactiveWebServerFactory;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.config.web.server.ServerHttpSecurity;
import org.springframework.security.web.SecurityFilterChain;
import org.springframework.security.web.server.SecurityWebFilterChain;
import org.springframework.web.bind.annotation.CrossOrigin;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;
import reactor.core.publisher.Mono;

/** A page writes on one instance and reads on the other. Both have another origin than the page, so it sends them no cookies. */
@NullUnmarked
@Tag("browser")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class CrossOriginBrowserTests {

    private static final int ROWS = 3000;

    private final Map<WebApplicationType, ConfigurableApplicationContext> instances =
            new EnumMap<>(WebApplicationType.class);
    private HttpServer page;
    private Chromium chromium;
    private Tab tab;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        String seed = "";
        for (WebApplicationType stack : List.of(WebApplicationType.SERVLET, WebApplicationType.REACTIVE)) {
            ConfigurableApplicationContext instance = new SpringApplicationBuilder(Application.class, Rows.class)
                    .web(stack)
                    .properties("server.address=127.0.0.1", "server.port=0", "spring.main.banner-mode=off")
                    .properties("corrosion.cluster.host=127.0.0.1", "corrosion.cluster.port=0")
                    .properties("corrosion.cluster.bootstrap=" + seed, "corrosion.schema.locations=")
                    .properties("corrosion.node.data-directory=" + directory.resolve(stack.name()))
                    .run();
            instances.put(stack, instance);
            seed = "127.0.0.1:" + node(stack).status().address().getPort();
        }
        instances.keySet().forEach(stack -> node(stack)
                .members()
                .filter(members -> members.stream().anyMatch(Member::isPresent))
                .blockFirst());
        page = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        page.createContext("/", exchange -> answer(exchange, "<!doctype html><link rel=icon href=data:,>"));
        page.createContext("/arrival", exchange -> {
            awaitArrival();
            answer(exchange, "arrived");
        });
        page.start();
        chromium = Chromium.start(Path.of(System.getProperty("browser")), Path.of("target", "cross-origin.log"));
        tab = chromium.open();
        tab.load(() -> tab.navigate("http://127.0.0.1:" + page.getAddress().getPort() + "/"));
    }

    @AfterAll
    void stop() {
        tab.close();
        chromium.close();
        page.stop(0);
        instances.values().forEach(ConfigurableApplicationContext::close);
    }

    private static void answer(HttpExchange exchange, String text) throws IOException {
        byte[] body = text.getBytes(StandardCharsets.UTF_8);
        exchange.getResponseHeaders().set("Content-Type", "text/html");
        exchange.sendResponseHeaders(200, body.length);
        exchange.getResponseBody().write(body);
        exchange.close();
    }

    /** On a busy machine, the page could be faster than the first packet between the nodes. */
    private void awaitArrival() {
        for (ConfigurableApplicationContext instance : instances.values()) {
            WriteResult last = instance.getBean(Rows.class).last;
            if (last != null) {
                instances.keySet().forEach(stack -> await().pollInterval(Duration.ofMillis(1))
                        .until(() -> hasReceived(node(stack), last)));
            }
        }
    }

    private static boolean hasReceived(Corrosion node, WriteResult write) {
        return NodeInternals.of(node).unapplied().join().getOrDefault(write.actorId(), 0L) >= write.version()
                || node.operations().appliedVersions().getOrDefault(write.actorId(), 0L) >= write.version();
    }

    private Corrosion node(WebApplicationType stack) {
        return instances.get(stack).getBean(Corrosion.class);
    }

    private String address(WebApplicationType stack, String list) {
        String port = instances.get(stack).getEnvironment().getProperty("local.server.port");
        return Tab.quoted("http://127.0.0.1:" + port + "/rows?list=" + list);
    }

    @ParameterizedTest
    @CsvSource({"SERVLET, REACTIVE", "REACTIVE, SERVLET"})
    void plainFetchReadsALargeWrite(WebApplicationType writer, WebApplicationType reader) {
        for (int i = 0; i < 5; i++) {
            String list = "plain" + writer + i;
            String count = tab.evaluate("""
                            (async () => {
                              await fetch(%s, {method: 'POST'});
                              await fetch('/arrival');
                              return (await fetch(%s)).text();
                            })()""".formatted(address(writer, list), address(reader, list)))
                    .asString();

            assertThat(count).isEqualTo(String.valueOf(ROWS));
        }
    }

    @ParameterizedTest
    @CsvSource({"SERVLET, REACTIVE", "REACTIVE, SERVLET"})
    void pageReadsTheHeaderAndRepeatsIt(WebApplicationType writer, WebApplicationType reader) {
        String list = "repeated" + writer;
        String count = tab.evaluate("""
                        (async () => {
                          const position = (await fetch(%s, {method: 'POST'})).headers.get('Corrosion-Position');
                          return position ? (await fetch(%s, {headers: {'Corrosion-Position': position}})).text() : 'hidden';
                        })()""".formatted(address(writer, list), address(reader, list)))
                .asString();

        assertThat(count).isEqualTo(String.valueOf(ROWS));
    }

    @RestController
    @CrossOrigin
    static class Rows {

        private final CorrosionTemplate corrosion;
        private volatile WriteResult last;

        Rows(CorrosionTemplate corrosion) {
            this.corrosion = corrosion;
        }

        @PostMapping("/rows")
        Mono<Void> save(@RequestParam("list") String list) {
            return corrosion
                    .execute(Statement.of("""
                            WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < ?2)
                            INSERT INTO items SELECT ?1, i, 'new' FROM n""", list, ROWS))
                    .doOnNext(result -> last = result)
                    .then();
        }

        @GetMapping("/rows")
        Mono<Long> count(@RequestParam("list") String list) {
            return corrosion.queryOne(Long.class, "SELECT count(*) FROM items WHERE list = ?", list);
        }
    }

    @EnableAutoConfiguration
    static class Application {

        @Bean
        static CorrosionSchema schema() {
            return new CorrosionSchema(
                    "items", "CREATE TABLE items (list TEXT, id INTEGER, state TEXT, PRIMARY KEY (list, id));");
        }

        /** Waits however long a busy machine takes. */
        @Bean
        Positions patientPositions(Corrosion corrosion) {
            return new Positions(corrosion, Map.of(), corrosion, Duration.ofMinutes(2));
        }

        /** Tomcat is on the class path, too. */
        @Bean
        @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.REACTIVE)
        static NettyReactiveWebServerFactory server() {
            return new NettyReactiveWebServerFactory();
        }

        @Bean
        @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
        SecurityFilterChain open(HttpSecurity http) {
            return http.csrf(csrf -> csrf.disable()).build();
        }

        @Bean
        @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.REACTIVE)
        SecurityWebFilterChain openReactive(ServerHttpSecurity http) {
            return http.csrf(csrf -> csrf.disable()).build();
        }
    }
}
