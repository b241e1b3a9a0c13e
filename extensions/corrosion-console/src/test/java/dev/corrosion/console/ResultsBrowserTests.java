package dev.corrosion.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that rows, labels and figures are true, also after changes and hasty clicks. */
@NullUnmarked
class ResultsBrowserTests extends ConsoleInBrowser {

    private static final String LIVE = "#sql [type=checkbox]";

    /** In the second query, nothing but the order changes. */
    @ParameterizedTest
    @ValueSource(strings = {"id, quantity", "id"})
    void liveResultKeepsTheOrderOfTheQuery(String columns) {
        open(READER, "sql", "Ctrl+Enter");
        run("SELECT " + columns + " FROM orders WHERE id <= 3 ORDER BY quantity");
        awaitFirstColumn("1", "2", "3");

        application.write("UPDATE orders SET quantity = 0 WHERE id = 3");
        awaitFirstColumn("3", "1", "2");

        application.write("INSERT INTO orders VALUES (0, 'first', -1)");
        awaitFirstColumn("0", "3", "1", "2");
    }

    @Test
    void hiddenRowsMoveUpWhenTheShownOnesAreDeleted() {
        addOrders(251, 704);
        open(READER, "sql", "Ctrl+Enter");
        run("SELECT id FROM orders ORDER BY id");
        awaitText("#sql-status", "Live: 704 rows, 500 shown");

        application.write("DELETE FROM orders WHERE id <= 520");

        awaitFirstColumn(
                IntStream.rangeClosed(521, 704).mapToObj(String::valueOf).toArray(String[]::new));
        assertThat(tab.text("#sql-status")).startsWith("Live: 184 rows").doesNotContain("shown");
    }

    @Test
    void updatesGoOnAfterAnExport(@TempDir Path downloads) {
        open(READER, "sql", "Ctrl+Enter");
        tab.saveDownloadsIn(downloads);
        run("SELECT count(*) FROM orders");
        awaitFirstColumn("250");

        tab.click("#sql-export");
        awaitText("#view", "Exported 1 row.");
        await().until(() -> Files.exists(downloads.resolve("corrosion.csv")));
        addOrders(251, 251);

        awaitFirstColumn("251");
        assertThat(tab.text("#sql-status")).startsWith("Live: 1 row");
    }

    @Test
    void boxAndStatusSayWhetherTheResultIsLive() {
        open(READER, "sql", "Ctrl+Enter");
        run("SELECT count(*) FROM orders");
        awaitText("#sql-status", "Live: 1 row");

        tab.click(LIVE);
        awaitText("#sql-status", "Done: 1 row");
        tab.click(LIVE);
        awaitText("#sql-status", "Live: 1 row");

        tab.focus("#sql-stop");
        tab.pressEnter();
        awaitText("#sql-status", "Stopped: 1 row.");
        assertThat(tab.isTrue("document.activeElement.closest('#sql') && !document.activeElement.disabled"))
                .isTrue();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "SELECT random() FROM orders LIMIT 1 | random returns a different value",
                "SELECT name FROM sqlite_schema LIMIT 1 | sqlite_",
                "EXPLAIN QUERY PLAN SELECT 1 | EXPLAIN cannot be followed"
            })
    void queryThatCannotBeFollowedSuggestsTurningUpdatesOff(String sql, String reason) {
        open(READER, "sql", "Ctrl+Enter");
        run(sql);
        awaitText("#sql-error", "Turn off “Live updates”");
        assertThat(tab.text("#sql-error")).contains(reason).doesNotContain("parameter", "declare");
        tab.ignoreErrors("status of 422");

        tab.click(LIVE);

        awaitText("#sql-status", "Done: 1 row");
        assertThat(tab.text("#sql-error")).isEmpty();
    }

    @Test
    void wordsAndRulersInACommentDoNotMakeAQueryAWrite() {
        open(READER, "sql", "Ctrl+Enter");
        run("-- update of each item\n" + "-".repeat(80) + "\nSELECT 1 FROM orders LIMIT 1");

        awaitText("#sql-status", "Live: 1 row");
    }

    @Test
    void resultThatGrowsTooLargeIsNoLongerCalledLive() {
        open(READER, "sql", "Ctrl+Enter");
        run("SELECT id FROM orders");
        awaitText("#sql-status", "Live: 250 rows");

        addOrders(251, 5001);

        awaitText("#sql-error", "more than 5000 rows");
        assertThat(tab.text("#sql-error")).contains("Turn off “Live updates”");
        assertThat(tab.text("#sql-status")).isEqualTo("Stopped: 250 rows.");
    }

    @Test
    void doubleClickOnRunAsksOnceAndLeavesNoOldResult() {
        open(WRITER, "sql", "Ctrl+Enter");
        run("SELECT quantity FROM orders WHERE id = 1");
        awaitFirstColumn("1");

        tab.type("#query", "UPDATE orders SET quantity = quantity + 1 WHERE id = 1");
        tab.clickTwice("#sql .primary");
        awaitText("dialog", "Change 1 row");
        tab.click("dialog .danger");

        awaitText("#sql-status", "Done: 1 row changed.");
        assertThat(tab.texts("dialog")).isEmpty();
        assertThat(firstColumn()).isEmpty();
    }

    @Test
    void doubleClickOnNextPageShowsTheRowsOfTheLabel() {
        open(READER, "rows/orders", "Page 1");

        tab.clickTwice(NEXT);
        awaitPage("Page 2", 101);

        tab.click(PREVIOUS);
        awaitPage("Page 1", 1);
    }

    @Test
    void nextPageIgnoresAFilterThatWasNotApplied() {
        open(READER, "rows/orders", "Page 1");
        fillFilter("quantity", "equal", "0");

        tab.click(NEXT);

        awaitPage("Page 2", 101);
        assertThat(tab.value("[aria-label=Column]")).isEmpty();
    }

    @Test
    void valueCannotBeTypedWhereItWouldBeIgnored() {
        String disabled = "document.querySelector('[aria-label=Value]').disabled";
        open(READER, "rows/orders", "Page 1");
        assertThat(tab.isTrue(disabled)).isTrue();

        tab.choose("[aria-label=Column]", "item");
        assertThat(tab.isTrue(disabled)).isFalse();

        tab.choose("[aria-label=Operator]", "null");
        assertThat(tab.isTrue(disabled)).isTrue();
    }

    @Test
    void focusStaysInThePagerOnTheLastAndFirstPage() {
        open(READER, "rows/orders", "Page 1");
        tab.focus(NEXT);
        tab.pressEnter();
        awaitPage("Page 2", 101);
        tab.pressEnter();
        awaitPage("Page 3", 201);
        assertThat(tab.isTrue("document.activeElement.matches('" + NEXT + ":enabled')"))
                .isTrue();

        tab.pressEnter(); // there is no fourth page
        tab.focus(PREVIOUS);
        tab.pressEnter();
        awaitPage("Page 2", 101);
        tab.pressEnter();
        awaitPage("Page 1", 1);
        assertThat(tab.isTrue("document.activeElement.matches('" + PREVIOUS + ":enabled')"))
                .isTrue();
    }

    @ParameterizedTest
    @CsvSource({"Äpfel, äPF", "ΟΔΟΣ, οδος", "İzmir, izmir"})
    void containsIgnoresTheCaseOfAllLetters(String stored, String typed) {
        application.write("UPDATE orders SET item = '" + stored + "' WHERE id = 7");
        open(READER, "rows/orders", "Page 1");

        fillFilter("item", "contains", typed);
        tab.pressEnter();

        awaitFirstColumn("7");
    }

    @Test
    void memberThatIsGoneHasNoRoundTripTime(@TempDir Path own) {
        String time = "#view td[data-label='Round-trip time']";
        try (Corrosion other = Corrosion.open(CorrosionOptions.builder()
                .database(own.resolve("other.db"))
                .name("short-lived")
                .host("127.0.0.1")
                .port(0)
                .bootstrap(List.of(
                        "127.0.0.1:" + application.node().status().address().getPort()))
                .build())) {
            open(READER, "members", other.status().name());
            await().until(() -> tab.texts(time).stream().anyMatch(text -> text.endsWith("s")));
        }

        awaitText("#view tbody", "left");
        assertThat(tab.texts(time)).containsOnly("–");
    }

    /** The view is not refreshed, so an age would soon be wrong. */
    @Test
    void tablesNameTheTimeOfTheirCount() {
        open(READER, "tables", "orders");

        assertThat(tab.text("#view")).containsPattern("Counted at \\d{4}-\\d\\d-\\d\\d \\d\\d:");
    }
}
