package dev.corrosion.discovery.position;

import static org.assertj.core.api.Assertions.assertThat;
import static org.springframework.http.HttpMethod.GET;
import static org.springframework.http.HttpMethod.POST;

import dev.corrosion.build.Tier;
import dev.corrosion.spring.position.Positions;
import java.io.IOException;
import java.net.CookieManager;
import java.net.HttpCookie;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpMethod;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.web.client.RestClient;
import org.springframework.web.reactive.function.client.ClientRequest;
import org.springframework.web.reactive.function.client.WebClient;

/** One client calls another instance each time, while replication lags. */
@NullUnmarked
class ReadYourWritesTests {

    private static final Duration LAG = Duration.ofMillis(50);

    /** Stores cookies and sends none, as if all requests had begun before the first answer. */
    private static final class UnsentCookies extends CookieManager {

        UnsentCookies(CookieManager shared) {
            super(shared.getCookieStore(), null);
        }

        @Override
        public Map<String, List<String>> get(URI uri, Map<String, List<String>> headers) {
            return Map.of();
        }
    }

    @Nested
    @Tag("medium")
    @Tag("nightly")
    class WithOurLoadBalancer extends Scenarios {
        WithOurLoadBalancer() {
            super(true);
        }
    }

    @Nested
    @Tag("long")
    class WithThatOfSpringCloud extends Scenarios {
        WithThatOfSpringCloud() {
            super(false);
        }
    }

    @TestInstance(TestInstance.Lifecycle.PER_CLASS)
    abstract static class Scenarios {

        private final AtomicInteger ids = new AtomicInteger();
        private final boolean adaptive;
        private Fleet fleet;

        Scenarios(boolean adaptive) {
            this.adaptive = adaptive;
        }

        @BeforeAll
        void start() throws IOException {
            fleet = new Fleet(adaptive);
            fleet.cluster.delay(LAG);
        }

        @AfterAll
        void stop() {
            fleet.close();
        }

        private ConfigurableApplicationContext gateway(String name) {
            return name.equals("Gateway for WebFlux") ? fleet.reactiveGateway : fleet.servletGateway;
        }

        private Client client(String name) {
            return switch (name) {
                case "RestClient" -> Client.restClient(fleet.caller);
                case "WebClient" ->
                    Client.webClient(
                            fleet.caller.getBean(WebClient.Builder.class).build());
                case "Feign" -> Client.feign(fleet.caller);
                case "HttpExchange" -> Client.httpExchange(fleet.caller);
                default -> Client.browser(gateway(name), new CookieManager());
            };
        }

        /** Calls the instances in turn, about one order. */
        private final class Order {
            private final Client client;
            private final String id;
            private int turn = ids.incrementAndGet();

            Order(Client client) {
                this.client = client;
                this.id = "order" + turn;
            }

            String call(HttpMethod method, String path) {
                String query = (path.contains("?") ? "&" : "?") + "id=" + id;
                return client.call(method, Fleet.SHOPS.get(turn++ % Fleet.SHOPS.size()), path + query);
            }
        }

        @ParameterizedTest
        @ValueSource(
                strings = {
                    "Gateway for WebFlux",
                    "Gateway for Web MVC",
                    "RestClient",
                    "WebClient",
                    "Feign",
                    "HttpExchange"
                })
        void eachCallSeesTheWritesBeforeIt(String name) {
            Client client = client(name);
            for (int i = 0; i < Tier.choose(1, 100); i++) {
                Order order = new Order(client);
                assertThat(order.call(POST, "/create")).isEqualTo("1");
                assertThat(order.call(GET, "/state")).isEqualTo("new");
                assertThat(order.call(POST, "/create")).as("a second submit").isEqualTo("0");
                assertThat(order.call(POST, "/edit-first-version")).isEqualTo("1");
                assertThat(order.call(POST, "/edit-first-version")).as("stale").isEqualTo("0");
                assertThat(order.call(POST, "/set?state=on")).isEqualTo("1");
                assertThat(order.call(POST, "/set?state=new")).isEqualTo("1");
                assertThat(order.call(POST, "/set?state=on")).isEqualTo("1");
                assertThat(order.call(GET, "/state")).isEqualTo("on");
                assertThat(order.call(POST, "/delete")).isEqualTo("1");
                assertThat(order.call(POST, "/create")).isEqualTo("1");
                assertThat(order.call(POST, "/delete")).isEqualTo("1");
                assertThat(order.call(GET, "/state")).isEqualTo("none");
                assertThat(order.call(POST, "/create-and-fail")).contains("500");
                assertThat(order.call(GET, "/state")).isEqualTo("new");
            }
        }

        @ParameterizedTest
        @ValueSource(strings = {"Gateway for WebFlux", "Gateway for Web MVC"})
        void sessionOfALoginIsFoundByTheNextCall(String name) {
            for (int i = 0; i < Tier.choose(Fleet.SHOPS.size(), 100); i++) {
                Order user = new Order(client(name));
                assertThat(user.call(GET, "/login")).isEqualTo("welcome");
                assertThat(user.call(GET, "/user")).isEqualTo(user.id);
            }
        }

        /** The reader is the instance of the second write, and the first write reaches it late. */
        @ParameterizedTest
        @ValueSource(strings = {"Gateway for WebFlux", "Gateway for Web MVC"})
        void readSeesBothWritesThatWereSentAtOnce(String name) {
            String id = "?id=order" + ids.incrementAndGet();
            CookieManager all = new CookieManager();
            Client atOnce = Client.browser(gateway(name), new UnsentCookies(all));
            fleet.cluster.delay(Duration.ofMillis(300));
            try {
                atOnce.call(POST, Fleet.SHOPS.get(0), "/create" + id);
                atOnce.call(POST, Fleet.SHOPS.get(1), "/create" + id + "second");

                assertThat(Client.browser(gateway(name), all).call(GET, Fleet.SHOPS.get(1), "/state" + id))
                        .isEqualTo("new");
            } finally {
                fleet.cluster.delay(LAG);
            }
        }

        @ParameterizedTest
        @ValueSource(strings = {"Gateway for WebFlux", "Gateway for Web MVC"})
        void loginOfAnotherOriginGetsItsCookieFirstAndMayReadTheHeader(String name) {
            for (String shop : Fleet.SHOPS.subList(0, 2)) {
                HttpHeaders response = RestClient.builder()
                        .requestFactory(new JdkClientHttpRequestFactory())
                        .build()
                        .get()
                        .uri("http://127.0.0.1:" + Fleet.port(gateway(name)) + "/login?id=ann")
                        .header(Fleet.SERVICE, shop)
                        .header(HttpHeaders.ORIGIN, "http://page.test")
                        .retrieve()
                        .toBodilessEntity()
                        .getHeaders();

                assertThat(response.getFirst(HttpHeaders.SET_COOKIE)).startsWith("SESSION=");
                assertThat(response.getAccessControlExposeHeaders()).containsExactly(Positions.HEADER);
            }
        }

        @Test
        void filterAfterTheLoadBalancerSeesThePositionAndKeepsItInACopy() {
            List<String> seen = new CopyOnWriteArrayList<>();
            WebClient client = fleet.caller
                    .getBean(WebClient.Builder.class)
                    .clone()
                    .filter((request, next) -> {
                        ClientRequest copy = ClientRequest.from(request).build();
                        seen.addAll(copy.headers().getOrEmpty(Positions.HEADER));
                        return next.exchange(copy);
                    })
                    .build();
            Order order = new Order(Client.webClient(client));
            order.call(POST, "/create");
            seen.clear();

            assertThat(order.call(GET, "/state")).isEqualTo("new");
            assertThat(seen).hasSize(1);
        }

        @ParameterizedTest
        @ValueSource(strings = {"RestClient", "WebClient", "Feign", "HttpExchange"})
        void callOutsideTheCatalogueHasNoPosition(String name) {
            Client client = client(name);
            new Order(client).call(POST, "/create");

            assertThat(client.call(GET, Fleet.OUTSIDE, "/echo")).isEqualTo("null null");
        }

        @ParameterizedTest
        @ValueSource(strings = {"Gateway for WebFlux", "Gateway for Web MVC"})
        void routeOutsideTheCatalogueGetsOnlyTheOtherCookies(String name) {
            CookieManager cookies = new CookieManager();
            Client browser = Client.browser(gateway(name), cookies);
            new Order(browser).call(GET, "/login");
            assertThat(cookies.getCookieStore().getCookies())
                    .extracting(HttpCookie::getName)
                    .hasSize(3)
                    .contains("SESSION", Positions.COOKIE);

            for (String route : List.of(Fleet.OUTSIDE, Fleet.DIRECT)) {
                assertThat(browser.call(GET, route, "/echo")).matches("null \\[SESSION=[-\\w]+]");
            }
        }

        @ParameterizedTest
        @ValueSource(strings = {"Gateway for WebFlux", "Gateway for Web MVC"})
        void gatewayGivesNoClientThePositionOfAnother(String name) {
            Order order = new Order(client(name));
            order.call(POST, "/create");
            order.call(GET, "/state");
            CookieManager cookies = new CookieManager();

            Client.browser(gateway(name), cookies).call(POST, Fleet.DIRECT, "/echo");

            assertThat(cookies.getCookieStore().getCookies()).isEmpty();
        }

        @Test
        void applicationsWithoutTablesNeverWait() {
            for (String name : List.of("Gateway for WebFlux", "Gateway for Web MVC")) {
                Order order = new Order(client(name));
                order.call(POST, "/create");
                order.call(GET, "/state");

                assertThat(gateway(name).getBean(Positions.class).counts().count(true))
                        .isZero();
            }
        }
    }
}
