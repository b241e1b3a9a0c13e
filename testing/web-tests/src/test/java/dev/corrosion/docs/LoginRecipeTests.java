package dev.corrosion.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.spring.ManualHeartbeats;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.security.core.userdetails.User;
import org.springframework.security.core.userdetails.UserDetailsService;

/** Runs the guide's stream behind a form login, on Web MVC. */
@Tag("long")
@ExtendWith(OutputCaptureExtension.class)
class LoginRecipeTests {

    private static final Pattern TOKEN = Pattern.compile("name=\"_csrf\"[^>]*value=\"([^\"]+)\"");

    private final ExampleApplication application;

    @Configuration(proxyBeanMethods = false)
    static class Users {

        @Bean
        UserDetailsService users() {
            return name -> User.withUsername(name).password("{noop}secret").build();
        }
    }

    LoginRecipeTests(@TempDir Path directory) throws Exception {
        application = new ExampleApplication(directory);
    }

    @AfterEach
    void stop() throws Exception {
        application.close();
    }

    private void start(UnaryOperator<String> edit) throws Exception {
        MarkdownPage guide = ExampleApplication.page(ExampleApplication.GUIDE, edit);
        application
                .with(guide, "Inbox")
                .with(guide, "Login")
                .with(Users.class, ManualHeartbeats.class)
                .withSchema(ExampleApplication.block("README.md", "sql").text())
                .start(WebApplicationType.SERVLET);
        application.write("INSERT INTO messages VALUES ('ann', '1', 'hello'), ('bob', '2', 'private')");
    }

    /** Submits the form of a page of Spring Security, and returns the cookie of the session after it. */
    private String submit(String path, String session, String fields) throws Exception {
        HttpResponse<Stream<String>> form =
                application.send(application.request(path).header("Cookie", session));
        String token = TOKEN.matcher(form.body().collect(Collectors.joining()))
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
        String before = cookie(form, session);
        HttpResponse<Stream<String>> answer = application.send(application
                .request(path)
                .headers("Cookie", before, "Content-Type", "application/x-www-form-urlencoded")
                .POST(HttpRequest.BodyPublishers.ofString("_csrf=" + token + fields)));
        assertThat(answer.statusCode()).isEqualTo(302);
        return cookie(answer, before);
    }

    private static String cookie(HttpResponse<?> response, String otherwise) {
        return response.headers().firstValue("Set-Cookie").orElse(otherwise).replaceAll(";.*", "");
    }

    private String logIn(String user) throws Exception {
        return submit("/login", "none=", "&password=secret&username=" + user);
    }

    private HttpResponse<Stream<String>> inbox(String session) throws Exception {
        return application.send(
                application.request("/inbox").headers("Cookie", session, "Accept", "text/event-stream"));
    }

    @Test
    void eachOf2000StreamsHasTheHeadersOfSpringSecurityAndItsEvent(CapturedOutput output) throws Exception {
        start(text ->
                text.replace("events.of(messages)", "events.of(messages.take(1))")); // frees each connection at once
        String session = logIn("ann");
        List<String> faulty = new ArrayList<>();

        for (int i = 0; i < 2000; i++) {
            HttpResponse<Stream<String>> response = inbox(session);
            List<String> lines = response.body().toList();
            if (!lines.contains("data:[\"hello\"]")
                    || !Stream.of("X-Frame-Options", "X-Content-Type-Options", "Cache-Control", "Pragma", "Expires")
                            .allMatch(name -> response.headers().allValues(name).size() == 1)) {
                faulty.add(response.headers().map() + " " + lines);
            }
        }

        assertThat(faulty).isEmpty();
        assertThat(output).doesNotContain(" WARN ", " ERROR ");
    }

    @Test
    void aStreamEndsAfterTheLogoutAndItsReconnectIsRefused(CapturedOutput output) throws Exception {
        start(text -> text);
        String ann = logIn("ann");
        String bob = logIn("bob");
        Iterator<String> ofAnn = ExampleApplication.data(inbox(ann));
        Iterator<String> ofBob = ExampleApplication.data(inbox(bob));
        assertThat(List.of(ofAnn.next(), ofBob.next())).containsExactly("[\"hello\"]", "[\"private\"]");

        submit("/logout", ann, "");
        application.context().getBean(ManualHeartbeats.class).beat();
        assertThat(ofAnn).isExhausted();
        application.write("UPDATE messages SET text = 'later'");

        assertThat(inbox(ann).headers().firstValue("Location").orElseThrow()).endsWith("/login");
        assertThat(ofBob.next()).isEqualTo("[\"later\"]");
        assertThat(output).doesNotContain(" WARN ", " ERROR ");
    }
}
