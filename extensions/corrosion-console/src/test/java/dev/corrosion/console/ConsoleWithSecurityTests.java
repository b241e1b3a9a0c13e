package dev.corrosion.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.boot.WebApplicationType;

/** Tests the console behind the default security of Spring Boot, which has CSRF protection. */
@Tag("long")
@NullUnmarked
class ConsoleWithSecurityTests {

    private static final String USER =
            "Basic " + Base64.getEncoder().encodeToString("ada:open sesame".getBytes(StandardCharsets.UTF_8));

    @TempDir
    Path directory;

    @ParameterizedTest
    @EnumSource(
            value = WebApplicationType.class,
            names = {"SERVLET", "REACTIVE"})
    void usersWithTheAuthorityNeedNoToken(WebApplicationType type) throws Exception {
        try (TestApplication application = TestApplication.start(
                type,
                TestApplication.Secured.class,
                directory,
                "spring.security.user.name=ada",
                "spring.security.user.password=open sesame",
                "spring.security.user.roles=OPERATOR",
                "corrosion.http.authority=ROLE_OPERATOR",
                "corrosion.http.tokens[0].name=other",
                "corrosion.http.tokens[0].token=" + TestApplication.TOKEN)) {
            assertThat(application.get("/corrosion/api/node").statusCode()).isIn(302, 401);
            HttpResponse<String> node =
                    application.send(application.request("/corrosion/api/node").header("authorization", USER));
            assertThat(node.body()).contains("\"name\":\"shop-1\"", "\"readOnly\":\"");

            String session = node.headers().allValues("set-cookie").get(0).replaceAll(";.*", "");
            List<String> csrf = List.of(
                    node.headers().firstValue(Console.CSRF).orElseThrow().split(" ", 2));
            HttpRequest.Builder query = application
                    .request("/corrosion/api/query")
                    .header("authorization", USER)
                    .header("content-type", "application/json")
                    .header("cookie", session)
                    .POST(BodyPublishers.ofString("\"SELECT 6 * 7 AS answer\""));
            assertThat(application.send(query).statusCode()).isIn(401, 403);
            assertThat(application.send(query.header(csrf.get(0), csrf.get(1))).body())
                    .contains("{\"row\":[1,[42]]}");

            HttpRequest.Builder write = application
                    .request("/corrosion/api/write")
                    .header("authorization", USER)
                    .header("cookie", session)
                    .header(csrf.get(0), csrf.get(1))
                    .PUT(BodyPublishers.ofString("DELETE FROM orders"));
            assertThat(application.send(write).body()).contains("clients without a token may not write here");
        }
    }
}
