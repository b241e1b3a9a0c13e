package dev.corrosion.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Statement;
import java.util.List;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how people drain and resume instances. The service is not in the default namespace. */
@NullUnmarked
class TrafficBrowserTests extends ConsoleInBrowser {

    /** These two differ only in the suffix, which rules ignore. */
    private static final String FIRST = "pay~00000000000a";

    private static final String SECOND = "pay~00000000000b";
    private static final String RESULT = "#view .result";

    @BeforeEach
    void register() {
        application.write("UPDATE traffic_rules SET share = NULL");
        for (String id : List.of(FIRST, SECOND)) {
            application.node().write(Statement.of("""
                    INSERT OR IGNORE INTO services (instance_id, namespace, service, node_id, node_started, host, port, status, version)
                    SELECT ?1, 'eu', 'payments', node_id, node_started, '127.0.0.1', ?2, 'UP', ?2 - 8080 FROM services WHERE service = 'shop'""", id, id.equals(FIRST) ? 8081 : 8082));
        }
        await().until(() -> application
                .node()
                .query(Statement.of("SELECT 1 FROM checks WHERE check_id = '_traffic_rule'"))
                .isEmpty());
    }

    private static String button(String action, String instance) {
        return "[aria-label='" + action + " " + instance + "']";
    }

    private void awaitStates(String... states) {
        await().untilAsserted(() -> assertThat(tab.texts("#view .state")).containsExactly(states));
    }

    @Test
    void readerIsToldBeforehand() {
        open(READER, "instances/payments", FIRST);

        assertThat(tab.text("#view")).contains("Read-only: token reader lacks the scope write.");
        assertThat(tab.texts("#view tbody button:disabled")).containsExactly("Drain", "Drain");
        assertThat(tab.texts("#view details :is(input, button):enabled")).isEmpty();
    }

    @Test
    void buttonOfARowDrainsAndResumesOnlyItsInstance() {
        open(WRITER, "instances/payments", FIRST);

        tab.focus(button("Drain", FIRST));
        tab.pressEnter();
        awaitStates("OUT", "UP");
        assertThat(tab.text(RESULT)).startsWith("Drained");
        assertThat(tab.evaluate("document.activeElement.textContent").asString())
                .isEqualTo("Resume");
        tab.click("#view summary");
        assertThat(tab.checkAccessibility().get("violations")).isEmpty();
        tab.screenshot(TARGET.resolve("console-drain.png"));

        countRequests("api/traffic");
        tab.clickWithMouse(button("Resume", FIRST), 2); // the end of a slow double click
        assertThat(tab.evaluate("requests").asInt()).isZero();

        tab.clickTwice(button("Resume", FIRST));
        awaitStates("UP", "UP");
        assertThat(tab.evaluate("requests").asInt()).isOne();
    }

    @Test
    void asksBeforeDrainingTheLastInstance() {
        open(WRITER, "instances/payments", FIRST);
        tab.click(button("Drain", FIRST));
        awaitStates("OUT", "UP");

        tab.click(button("Drain", SECOND));
        awaitText("dialog", "This would drain the last instance of");
        assertThat(tab.text("body")).doesNotContain("force");
        tab.screenshot(TARGET.resolve("console-drain-last.png"));
        tab.click("dialog [value=no]");
        awaitText(RESULT, "Nothing was changed.");
        awaitStates("OUT", "UP");

        tab.click(button("Drain", SECOND));
        awaitText("dialog", "Drain anyway");
        tab.click("dialog .primary");
        awaitStates("OUT", "OUT");
    }

    @Test
    void asksBeforeResumingOthersTooAndKeepsShares() {
        application.write(
                "REPLACE INTO traffic_rules (namespace, service, version, share, updated_at)"
                        + " VALUES ('eu', 'payments', '', 0, unixepoch() * 1000 + 9000), ('eu', 'payments', '2', 5, unixepoch() * 1000 + 9000)");
        open(WRITER, "instances/payments", FIRST);
        awaitStates("OUT", "OUT");

        tab.click(button("Resume", FIRST));
        awaitText("dialog", "also drains " + SECOND);
        tab.click("dialog .primary");

        awaitStates("UP", "UP");
        assertThat(application.node().query(Statement.of("SELECT version FROM traffic_rules WHERE share IS NOT NULL")))
                .map(row -> row.get(0))
                .containsExactly("2");
    }

    @ParameterizedTest
    @CsvSource({
        "instance, " + FIRST + ", UP",
        "instance, 127.0.0.1:8081, UP",
        "instance, shop-1, OUT",
        "machine, shop-1, OUT"
    })
    void formAcceptsTheNamesThatThePageShows(String field, String name, String second) {
        open(WRITER, "instances/payments", FIRST);
        tab.click("#view summary");
        tab.type("#rule-" + field, name);

        tab.click("#rule-Drain");
        if (second.equals("OUT")) {
            awaitText("dialog", "last instance");
            tab.click("dialog .primary");
        }
        awaitStates("OUT", second);

        tab.click("#rule-Resume");
        awaitStates("UP", "UP");
    }

    @Test
    void unknownNameIsAnsweredWithWhatExists() {
        open(WRITER, "instances/payments", FIRST);
        tab.click("#view summary");
        tab.type("#rule-version", "3");
        tab.type("#rule-share", "10");

        tab.click("#rule-Weight");

        awaitText("dialog", "There are: (namespace eu, service payments, version 1)");
        assertThat(tab.text("body")).doesNotContain("force");
        tab.click("dialog .primary");
        awaitText(RESULT, "Given 10% of the calls (namespace eu, service payments, version 3)");
    }
}
