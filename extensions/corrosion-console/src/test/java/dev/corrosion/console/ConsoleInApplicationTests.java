package dev.corrosion.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.corrosion.CorrosionException;
import java.io.BufferedReader;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.boot.WebApplicationType;

/** Tests the console in MVC and WebFlux applications over TCP connections. */
@Tag("long")
@NullUnmarked
class ConsoleInApplicationTests {

    private static final String LOCAL = "server.address=127.0.0.1";

    @TempDir
    Path directory;

    private TestApplication application;

    @AfterEach
    void stop() {
        if (application != null) {
            application.close();
        }
    }

    private void start(WebApplicationType type, String... settings) {
        application = TestApplication.start(type, TestApplication.Open.class, directory, settings);
    }

    @ParameterizedTest
    @EnumSource(
            value = WebApplicationType.class,
            names = {"SERVLET", "REACTIVE"})
    void refusesToFollowLargeResults(WebApplicationType type) throws Exception {
        start(type, LOCAL);
        application.write(
                "INSERT INTO orders (id) WITH RECURSIVE n(v) AS (SELECT 1 UNION ALL SELECT v + 1 FROM n WHERE v < 5001)"
                        + " SELECT v FROM n");

        HttpResponse<String> large = application.send(subscribe("SELECT id FROM orders; "));
        assertThat(large.statusCode()).isEqualTo(422);
        assertThat(large.body()).contains("more than 5000 rows", "LIMIT");
        assertThat(application.send(subscribe("SELECT missing FROM orders")).body())
                .contains("line 1, column 8: no such column: missing");
    }

    @Test
    void refusesToFollowAQueryWhoseRowsAreSlowOnlyTogether() throws Exception {
        start(WebApplicationType.REACTIVE, LOCAL);
        String slow = "WITH RECURSIVE n(v) AS (SELECT 1 UNION ALL SELECT v + 1 FROM n) SELECT v FROM n"
                + " WHERE v % 500000 = 0";

        HttpResponse<String> refused = application.send(subscribe(slow).timeout(Duration.ofSeconds(30)));

        assertThat(refused.body()).contains("too long to follow");
    }

    @Test
    void liveResultHasOnlyWhatAPageShowsOfLargeValues() throws Exception {
        start(WebApplicationType.REACTIVE, LOCAL);
        application.write("INSERT INTO orders (id) VALUES (1)");
        HttpRequest request = subscribe("SELECT hex(zeroblob(5000)), zeroblob(5000) FROM orders")
                .build();

        try (Stream<String> lines = HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.ofLines())
                .body()) {
            assertThat(lines.filter(line -> line.contains("\"row\""))
                            .findFirst()
                            .orElseThrow())
                    .contains("0".repeat(500) + "…")
                    .hasSizeLessThan(700);
        }
    }

    private HttpRequest.Builder subscribe(String sql) {
        return application
                .request("/corrosion/api/subscribe")
                .header("content-type", "application/json")
                .POST(BodyPublishers.ofString('"' + sql + '"'));
    }

    @ParameterizedTest
    @EnumSource(
            value = WebApplicationType.class,
            names = {"SERVLET", "REACTIVE"})
    void servesPageAndData(WebApplicationType type) throws Exception {
        start(type, LOCAL, "server.servlet.context-path=/tools", "spring.webflux.base-path=/tools");
        application.write("INSERT INTO orders VALUES (1, '<b>tea</b>', 3)");

        HttpResponse<String> redirect = application.get("/tools/corrosion");
        assertThat(redirect.statusCode()).isEqualTo(302);
        assertThat(redirect.headers().firstValue("location")).contains("corrosion/");
        HttpResponse<String> page = application.get("/tools/corrosion/");
        assertThat(page.body()).contains("<title>Corrosion</title>", "src=\"main.js\"");
        assertThat(page.headers().firstValue("content-security-policy").orElseThrow())
                .contains("default-src 'none'", "frame-ancestors 'none'")
                .doesNotContain("unsafe");
        assertThat(page.headers().firstValue("x-content-type-options")).contains("nosniff");
        assertThat(application.get("/tools/corrosion/main.js").headers().firstValue("content-type"))
                .hasValueSatisfying(value -> assertThat(value).startsWith("text/javascript"));
        assertThat(application.get("/tools/corrosion/..%2fConsole.class").statusCode())
                .isBetween(400, 404);
        HttpResponse<String> rows = application.get("/tools/corrosion/api/rows?table=orders");
        assertThat(rows.body()).contains("\"columns\":[\"id\",\"item\",\"quantity\"]", "[\"1\",\"<b>tea</b>\",\"3\"]");
        assertThat(rows.headers().firstValue("cache-control")).contains("no-store");
        assertThat(application.get("/tools/corrosion/api/nothing").statusCode()).isEqualTo(404);
    }

    @ParameterizedTest
    @EnumSource(
            value = WebApplicationType.class,
            names = {"SERVLET", "REACTIVE"})
    void streamsSubscriptionUntilApplicationStops(WebApplicationType type) throws Exception {
        start(type, LOCAL, "spring.lifecycle.timeout-per-shutdown-phase=1h");
        HttpResponse<InputStream> response = HttpClient.newHttpClient()
                .send(subscribe("SELECT id, item FROM orders").build(), HttpResponse.BodyHandlers.ofInputStream());
        BufferedReader lines = new BufferedReader(new InputStreamReader(response.body(), StandardCharsets.UTF_8));
        assertThat(lines.readLine()).startsWith("{\"columns\"");
        assertThat(lines.readLine()).isEqualTo("{\"eoq\":{\"rows\":0}}");

        application.write("INSERT INTO orders (id, item) VALUES (1, 'tea')");

        assertThat(lines.readLine()).isEqualTo("{\"row\":[1,[1,\"tea\"]]}");
        assertThat(lines.readLine()).isEqualTo("{\"eoq\":{\"rows\":1}}");
        // A shutdown that waited for the subscription would exceed the timeout of the test.
        application.close();
    }

    @ParameterizedTest
    @EnumSource(
            value = WebApplicationType.class,
            names = {"SERVLET", "REACTIVE"})
    void releasesSubscriptionOfClosedPage(WebApplicationType type) throws Exception {
        start(type, LOCAL);
        HttpResponse<InputStream> response = HttpClient.newHttpClient()
                .send(subscribe("SELECT id FROM orders").build(), HttpResponse.BodyHandlers.ofInputStream());
        await().until(() -> !isReleased());
        response.body().close();

        await().until(() -> {
            application.write(
                    "INSERT INTO orders (id) SELECT count(*) FROM orders"); // noticed by writing to the client
            return isReleased();
        });
    }

    private boolean isReleased() {
        return application.node().status().subscriptions().stream()
                .filter(query -> query.sql().equals("SELECT id FROM orders"))
                .allMatch(query -> query.subscribers() == 0);
    }

    @ParameterizedTest
    @EnumSource(
            value = WebApplicationType.class,
            names = {"SERVLET", "REACTIVE"})
    void tokenDecidesWhatIsPermitted(WebApplicationType type) throws Exception {
        start(
                type,
                "corrosion.http.tokens[0].name=reader",
                "corrosion.http.tokens[0].token=" + TestApplication.TOKEN,
                "corrosion.http.tokens[1].name=writer",
                "corrosion.http.tokens[1].token=writer-" + TestApplication.TOKEN,
                "corrosion.http.tokens[1].scopes=read,write",
                "corrosion.http.tokens[2].name=limited",
                "corrosion.http.tokens[2].token=limited-" + TestApplication.TOKEN,
                "corrosion.http.tokens[2].tables=orders",
                "corrosion.http.tokens[3].name=shop",
                "corrosion.http.tokens[3].token=shop-" + TestApplication.TOKEN,
                "corrosion.http.tokens[3].scopes=application");

        assertThat(application.get("/corrosion/").statusCode()).isEqualTo(200);
        assertThat(application.get("/corrosion/api/node").statusCode()).isEqualTo(401);
        assertThat(write("").statusCode()).isEqualTo(401);
        assertThat(write(TestApplication.TOKEN).statusCode()).isEqualTo(403);
        assertThat(write("writer-" + TestApplication.TOKEN).body()).isEqualTo("{\"rows\":1,\"committed\":false}");
        assertThat(write("shop-" + TestApplication.TOKEN).body()).contains("token shop lacks the scope write");
        assertThat(write("limited-" + TestApplication.TOKEN).body()).contains("restricted to some tables");
        assertThat(application
                        .send(application
                                .request("/corrosion/api/node")
                                .header("X-Corrosion-Token", TestApplication.TOKEN))
                        .body())
                .contains("\"readOnly\":\"token reader lacks the scope write\"", "\"views\":[\"config\",\"services\"]");
    }

    @ParameterizedTest
    @EnumSource(
            value = WebApplicationType.class,
            names = {"SERVLET", "REACTIVE"})
    void failedChangesOfListenersCanBeDeliveredAgain(WebApplicationType type) throws Exception {
        application = TestApplication.start(
                type, TestApplication.Listening.class, directory, LOCAL, "corrosion.console.allow-writes=true");
        application.write("INSERT INTO prices VALUES ('tea', 'eu', -1, NULL)");
        await().untilAsserted(() -> assertThat(application
                        .get("/corrosion/api/failures?listener=mailer")
                        .body())
                .contains(
                        "\"key\":\"eu, tea\"",
                        "\"error\":\"java.lang.IllegalStateException: no mail server for tea\""));
        await().untilAsserted(() -> {
            assertThat(application.get("/corrosion/api/listeners").body())
                    .contains("{\"name\":\"mailer\",\"instances\":1,\"handled\":1,\"failed\":1}");
            assertThat(application.get("/corrosion/api/runs?listener=mailer").body())
                    .contains("\"node\":\"shop-1\"");
        });
        assertThat(application.get("/corrosion/api/node").body())
                .contains("\"views\":[\"config\",\"listeners\",\"services\"]");

        application.mailer().failing = false;
        HttpRequest.Builder retry = application
                .request("/corrosion/api/write?rows=1")
                .PUT(BodyPublishers.ofString(
                        "UPDATE corrosion_failed_deliveries SET retry = 1 WHERE listener = 'mailer'"));
        assertThat(application.send(retry).body()).isEqualTo("{\"rows\":1,\"committed\":true}");

        await().untilAsserted(() -> assertThat(application.mailer().mailed).containsExactly("tea"));
        await().untilAsserted(() -> assertThat(application
                        .get("/corrosion/api/failures?listener=mailer")
                        .body())
                .contains("\"rows\":[]"));
    }

    private HttpResponse<String> write(String token) throws Exception {
        HttpRequest.Builder request = application
                .request("/corrosion/api/write")
                .PUT(BodyPublishers.ofString("INSERT INTO orders (id) VALUES (7)"));
        return application.send(token.isEmpty() ? request : request.header("X-Corrosion-Token", token));
    }

    @ParameterizedTest
    @EnumSource(
            value = WebApplicationType.class,
            names = {"SERVLET", "REACTIVE"})
    void refusesPagesOfOtherSites(WebApplicationType type) throws Exception {
        start(type, LOCAL, "corrosion.console.allow-writes=true");

        assertThat(write("").statusCode()).isEqualTo(200);
        HttpRequest.Builder foreign = application.request("/corrosion/api/node").header("sec-fetch-site", "cross-site");
        assertThat(application.send(foreign).statusCode()).isEqualTo(403);
        HttpRequest.Builder form = application
                .request("/corrosion/api/query")
                .header("content-type", "text/plain")
                .POST(BodyPublishers.ofString("\"SELECT 1\""));
        assertThat(application.send(form).statusCode()).isEqualTo(415);
        HttpRequest.Builder post =
                application.request("/corrosion/api/write").POST(BodyPublishers.ofString("DELETE FROM orders"));
        assertThat(application.send(post).statusCode()).isEqualTo(405);
    }

    @ParameterizedTest
    @EnumSource(
            value = WebApplicationType.class,
            names = {"SERVLET", "REACTIVE"})
    void ownTokenOutlastsARestartAndOnlyReads(WebApplicationType type) throws Exception {
        start(type, LOCAL);
        String token = application.ownToken().orElseThrow();
        assertThat(application
                        .send(application.anonymous("/corrosion/api/node"))
                        .statusCode())
                .isEqualTo(401);
        assertThat(write("").statusCode()).isEqualTo(403);

        application.close();
        start(type, LOCAL);

        assertThat(application.ownToken()).contains(token);
        assertThat(application.get("/corrosion/api/node").statusCode()).isEqualTo(200);
    }

    @ParameterizedTest
    @EnumSource(
            value = WebApplicationType.class,
            names = {"SERVLET", "REACTIVE"})
    void refusesSettingsThatAdmitNobody(WebApplicationType type) {
        assertThatThrownBy(() -> start(type, "corrosion.http.authority=ROLE_OPERATOR"))
                .rootCause()
                .isInstanceOf(CorrosionException.class)
                .hasMessageContaining("corrosion.http.authority needs Spring Security");
        assertThatThrownBy(() -> start(
                        type, "corrosion.http.tokens[0].name=page", "corrosion.http.tokens[0].token=<CONSOLE_TOKEN>"))
                .rootCause()
                .hasMessageContaining("corrosion.http.tokens[0].token");
    }
}
