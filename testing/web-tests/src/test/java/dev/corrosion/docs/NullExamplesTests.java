package dev.corrosion.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.spring.ConstraintViolationException;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.WebApplicationType;

/** The table of an example refuses a NULL that its code cannot map. */
@Tag("long")
class NullExamplesTests {

    private final ExampleApplication application;

    NullExamplesTests(@TempDir Path directory) throws Exception {
        application = new ExampleApplication(directory);
    }

    @AfterEach
    void stop() throws Exception {
        application.close();
    }

    private void assertRefused(String sql) {
        assertThatThrownBy(() -> application.write(sql)).isInstanceOf(ConstraintViolationException.class);
    }

    private String firstEvent(String path) throws Exception {
        return ExampleApplication.data(application.send(application.request(path)))
                .next();
    }

    @Test
    void messagesOfTheReadme() throws Exception {
        application.withReadme().start(WebApplicationType.SERVLET);

        application.write("INSERT INTO messages VALUES ('ann', '1', 'hello')");
        assertRefused("INSERT INTO messages VALUES ('ann', '2', NULL)");

        assertThat(firstEvent("/inbox/ann")).isEqualTo("[\"hello\"]");
    }

    @Test
    void greetingsOfTheFirstLiveQuery() throws Exception {
        String page = "docs/start/live-query.md";
        application
                .with(ExampleApplication.page(page, text -> text), "com.example.demo.Greetings")
                .with(ExampleApplication.WithoutLogin.class)
                .withSchema(ExampleApplication.block(page, "sql").text())
                .start(WebApplicationType.SERVLET);

        application.write("INSERT INTO greetings VALUES ('1', 'hello')");
        assertRefused("INSERT INTO greetings VALUES ('2', NULL)");

        assertThat(firstEvent("/greetings")).isEqualTo("[\"hello\"]");
    }

    @Test
    void stockOfTheGuideToTesting() throws Exception {
        MarkdownPage page = ExampleApplication.page("docs/reference/testing.md", text -> text);
        String table = Pattern.compile("CREATE TABLE stock [^`]+")
                .matcher(page.text())
                .results()
                .findFirst()
                .orElseThrow()
                .group();
        application.withSchema(table).start(WebApplicationType.NONE);

        application.write("INSERT INTO stock VALUES ('pears', 3, NULL)");
        assertRefused("INSERT INTO stock VALUES ('apples', NULL, NULL)");
    }
}
