package dev.corrosion.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Statement;
import dev.corrosion.browser.Chromium;
import dev.corrosion.browser.Tab;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.WebApplicationType;

/** Gives each test a tab, and an application whose table {@code orders} has the rows 1 to 250. */
@NullUnmarked
@Tag("browser")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class ConsoleInBrowser {

    static final Path TARGET = Path.of("target");
    static final String READER = TestApplication.TOKEN;
    static final String WRITER = "writer-" + TestApplication.TOKEN;
    static final String NEXT = ".pager button:last-child";
    static final String PREVIOUS = ".pager button:first-child";

    TestApplication application;
    Tab tab;
    private Chromium chromium;

    @BeforeAll
    void start(@TempDir Path directory) {
        application = TestApplication.start(
                WebApplicationType.SERVLET,
                TestApplication.Listening.class,
                directory,
                "server.address=127.0.0.1",
                "corrosion.http.tokens[0].name=reader",
                "corrosion.http.tokens[0].token=" + READER,
                "corrosion.http.tokens[1].name=writer",
                "corrosion.http.tokens[1].token=" + WRITER,
                "corrosion.http.tokens[1].scopes=read,write");
        chromium = Chromium.start(Path.of(System.getProperty("browser")), TARGET.resolve("browser.log"));
    }

    @AfterAll
    void stop() {
        chromium.close();
        application.close();
    }

    @BeforeEach
    void openTab() {
        application.write("DELETE FROM orders");
        addOrders(1, 250);
        tab = chromium.open();
        tab.size(1280, 900);
        tab.prefer("light");
    }

    @AfterEach
    void closeTab() {
        tab.ignoreErrors("status of 401 ("); // the page asks for the token after that answer
        List<String> errors = tab.browserErrors();
        tab.close();
        assertThat(errors).isEmpty();
    }

    void addOrders(int first, int last) {
        application.node().write(Statement.of("""
                INSERT INTO orders WITH RECURSIVE n(v) AS (SELECT ? UNION ALL SELECT v + 1 FROM n WHERE v < ?)
                SELECT v, 'item ' || v, v % 7 FROM n""", first, last));
    }

    /** Opens a view, and waits for a text in it. */
    void open(String token, String view, String expected) {
        tab.load(() -> tab.navigate(application.address() + "/corrosion/#" + view));
        await().until(() -> tab.isTrue("document.querySelector('#login:not([hidden])')"));
        tab.type("#token", token);
        tab.pressEnter();
        awaitText("#view", expected);
    }

    /** Opens the present address in a new tab, which has none of the state of this one. */
    void copyLinkToNewTab(String token, String expected) {
        String view = tab.evaluate("location.hash.slice(1)").asString();
        closeTab();
        tab = chromium.open();
        open(token, view, expected);
    }

    void run(String sql) {
        tab.type("#query", sql);
        tab.click("#sql .primary");
    }

    void awaitText(String selector, String expected) {
        await().untilAsserted(() -> assertThat(tab.text(selector)).contains(expected));
    }

    /** Returns the first column of the table of values. */
    List<String> firstColumn() {
        return tab.texts(".data tbody td:first-child");
    }

    void awaitFirstColumn(String... expected) {
        await().untilAsserted(() -> assertThat(firstColumn()).containsExactly(expected));
    }

    /** Waits for the page of a table that has this label, and checks its first row. */
    void awaitPage(String label, int firstId) {
        await().untilAsserted(() -> {
            assertThat(tab.text("#view [role=status]")).startsWith(label);
            assertThat(firstColumn()).startsWith(String.valueOf(firstId));
        });
    }

    void fillFilter(String column, String comparison, String value) {
        tab.choose("[aria-label=Column]", column);
        tab.choose("[aria-label=Operator]", comparison);
        tab.type("[aria-label=Value]", value);
    }

    /** Counts the requests of the page whose address contains a text, in {@code window.requests}. */
    void countRequests(String text) {
        tab.evaluate("""
                window.requests = 0;
                {
                  const original = fetch;
                  window.fetch = (address, options) => {
                    if (address.includes(%s)) requests++;
                    return original(address, options);
                  };
                }
                0""".formatted(Tab.quoted(text)));
    }
}
