package dev.corrosion.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Statement;
import dev.corrosion.SubscriptionOptions;
import dev.corrosion.spring.CorrosionTemplate;
import dev.corrosion.spring.LiveEvent;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.beans.BeanUtils;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.test.util.ReflectionTestUtils;
import reactor.core.publisher.Flux;

/** The examples with the table of todos give the results that their pages show. */
@Tag("long")
@ExtendWith(OutputCaptureExtension.class)
class LiveQueryGuideTests {

    private final ExampleApplication application;
    private final MarkdownPage guide = ExampleApplication.page(ExampleApplication.GUIDE, text -> text);

    LiveQueryGuideTests(@TempDir Path directory) throws Exception {
        application = new ExampleApplication(directory)
                .withSchema(ExampleApplication.block(ExampleApplication.GUIDE, "sql")
                        .text());
    }

    @AfterEach
    void stop() throws Exception {
        application.close();
    }

    private CorrosionTemplate startWithOneTodo(WebApplicationType stack) {
        application.start(stack);
        application.write("INSERT INTO todos VALUES ('1', 'Cook')");
        return application.context().getBean(CorrosionTemplate.class);
    }

    private void addSecondTodo() {
        application.write("INSERT INTO todos VALUES ('2', 'Bake')");
    }

    private Object fragment(MarkdownPage page, String text) throws ClassNotFoundException {
        return BeanUtils.instantiateClass(application.compile(page, JavaBlocks.classWith(page, text)));
    }

    @ParameterizedTest
    @CsvSource({"Titles:, Titles:", "corrosion.changes(, INSERT Todo"})
    void fragmentPrintsWhatThePageShows(String code, String printed, CapturedOutput output) throws Exception {
        List<String> shown = guide.blocks().stream()
                .filter(block -> block.language().equals("text") && block.text().startsWith(printed))
                .findFirst()
                .orElseThrow()
                .code();

        ReflectionTestUtils.invokeMethod(fragment(guide, code), "follow", startWithOneTodo(WebApplicationType.NONE));
        await().untilAsserted(() -> assertThat(output).contains(shown.get(0)));
        addSecondTodo();

        await().untilAsserted(() -> assertThat(output).containsSubsequence(shown));
    }

    @ParameterizedTest
    @EnumSource(names = {"SERVLET", "REACTIVE"})
    void controllersSendTheirEvents(WebApplicationType stack) throws Exception {
        application.with(guide, "Titles").with(guide, "Board").with(ExampleApplication.WithoutLogin.class);
        startWithOneTodo(stack);

        Iterator<String> titles = ExampleApplication.data(application.send(application.request("/todos")));
        assertThat(titles.next()).isEqualTo("[\"Cook\"]");
        addSecondTodo();
        assertThat(titles.next()).isEqualTo("[\"Bake\",\"Cook\"]");

        try (Stream<String> board =
                application.send(application.request("/board")).body()) {
            assertThat(board.filter(line -> line.matches("(event|data):.*")).limit(4))
                    .containsSequence("event:titles", "data:[\"Bake\",\"Cook\"]")
                    .containsSequence("event:count", "data:2");
        }
    }

    @Test
    void resumedSubscriptionBeginsWithTheMissedChange() throws Exception {
        Object example = fragment(ExampleApplication.page("docs/reference/subscriptions.md", text -> text), ".from(");
        CorrosionTemplate corrosion = startWithOneTodo(WebApplicationType.NONE);
        LiveEvent.Ready<?> ready = corrosion
                .subscribe(String.class, Statement.of("SELECT title FROM todos"), SubscriptionOptions.DEFAULT)
                .ofType(LiveEvent.Ready.class)
                .blockFirst();
        addSecondTodo();

        Flux<LiveEvent<String>> resumed = ReflectionTestUtils.invokeMethod(
                example, "resume", corrosion, Objects.requireNonNull(ready).position());

        assertThat(Objects.requireNonNull(resumed).blockFirst())
                .extracting("change.value")
                .isEqualTo("Bake");
    }
}
