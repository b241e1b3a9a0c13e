package dev.corrosion.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Statement;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that Back, a reload and a copied link show the same view. */
@NullUnmarked
class AddressBrowserTests extends ConsoleInBrowser {

    private static final String SEARCH = "#view [type=search]";
    private static final String ODD = "a/b?c=d&e#f%20+ü <b>";

    @Test
    void keepsFilterAndPage() {
        open(READER, "rows/orders", "Page 1");
        fillFilter("id", "greater", "20");
        tab.pressEnter();
        awaitPage("Page 1", 21);
        tab.click(NEXT);
        awaitPage("Page 2", 121);
        tab.click(NEXT);
        awaitPage("Page 3", 221);

        tab.reload();
        awaitPage("Page 3", 221);

        tab.click("a[href='#members']");
        awaitText("#title", "Members");
        tab.evaluate("history.back()");
        awaitPage("Page 3", 221);
        tab.evaluate("history.back()");
        awaitPage("Page 2", 121);

        copyLinkToNewTab(READER, "Page 2");
        awaitPage("Page 2", 121);
        assertThat(tab.value("[aria-label=Column]")).isEqualTo("id");
        assertThat(tab.value("[aria-label=Operator]")).isEqualTo("greater");
        assertThat(tab.value("[aria-label=Value]")).isEqualTo("20");
        tab.click(PREVIOUS);
        awaitPage("Page 1", 21);
    }

    @Test
    void keepsAFilterThatFindsNothing() {
        open(READER, "rows/orders", "Page 1");
        fillFilter("item", "equal", ODD);
        tab.pressEnter();
        awaitText("#view", "Nothing found.");

        tab.reload();

        awaitText("#view", "Nothing found.");
        assertThat(tab.value("[aria-label=Value]")).isEqualTo(ODD);
        assertThat(tab.texts("[aria-label=Column] option")).containsExactly("All rows", "id", "item", "quantity");
    }

    @Test
    void addressStaysShortOnLatePages() {
        addOrders(251, 2400);
        open(READER, "rows/orders", "Page 1");
        for (int page = 2; page <= 24; page++) {
            tab.click(NEXT);
            awaitPage("Page " + page + ",", page * 100 - 99);
        }
        assertThat(tab.address().split("at=")).hasSize(21);

        for (int page = 23; page >= 5; page--) {
            tab.click(PREVIOUS);
            awaitPage("Page " + page + ",", page * 100 - 99);
        }
        assertThat(tab.text(PREVIOUS)).isEqualTo("First page");
        tab.click(PREVIOUS);
        awaitPage("Page 1,", 1);
    }

    @ParameterizedTest
    @CsvSource({
        "'', shop",
        "instances, shop",
        "members, shop-1",
        "tables, orders",
        "listeners, mailer",
        "listener/mailer, shop-1",
        "subscriptions, prices",
        "config, Latest changes"
    })
    void keepsSearch(String view, String expected) {
        open(READER, view, expected);
        tab.type(SEARCH, ODD);
        await().until(() -> tab.address().contains("text="));

        tab.reload();

        awaitText("#view", "Nothing found.");
        assertThat(tab.value(SEARCH)).isEqualTo(ODD);
    }

    @Test
    void keepsChoiceOfInstancesThatAreOut() {
        open(READER, "instances", "1 found");
        tab.click("#only-out");
        awaitText("#view", "Nothing found.");

        tab.reload();

        awaitText("#view", "Nothing found.");
        assertThat(tab.isTrue("document.querySelector('#only-out').checked")).isTrue();
    }

    @Test
    void keepsTheLatestQueryAndItsResult() {
        String query = "SELECT '" + ODD + "' FROM orders\nLIMIT 1";
        open(READER, "sql/SELECT%201", "Ctrl+Enter");
        tab.click("#sql [type=checkbox]");
        run(query);
        awaitFirstColumn(ODD);

        tab.reload();
        awaitFirstColumn(ODD);
        assertThat(tab.value("#query")).isEqualTo(query);
        awaitText("#sql-status", "Done: 1 row");

        tab.type("#query", "SELECT unfinished");
        await().until(() -> tab.address().contains("unfinished"));
        tab.reload();
        await().until(() -> tab.value("#query").equals("SELECT unfinished"));
        assertThat(tab.text("#sql-status")).isEmpty();

        tab.evaluate("history.back()");
        awaitFirstColumn(ODD);
    }

    /** The page does not recognize the second statement as a write, so the node has to refuse it. */
    @ParameterizedTest
    @CsvSource({
        "DELETE%20FROM%20orders?run=true, Ctrl+Enter",
        "WITH%20n%20AS%20(SELECT%201)%20DELETE%20FROM%20orders?run=true, not a query",
        "WITH%20n%20AS%20(SELECT%201)%20DELETE%20FROM%20orders?run=true&live=off, not a query"
    })
    void linkNeverRunsAWrite(String link, String expected) {
        open(WRITER, "members", "shop-1");
        countRequests("api/write");

        tab.evaluate("location.hash = 'sql/" + link + "'");

        awaitText("#view", expected);
        assertThat(tab.value("#query")).endsWith("DELETE FROM orders");
        assertThat(tab.evaluate("requests").asInt()).isZero();
        assertThat(application.node().query(Statement.of("SELECT id FROM orders")))
                .hasSize(250);
        tab.ignoreErrors("status of 400");
    }

    @Test
    void skipLinkKeepsTheRoute() {
        open(READER, "rows/orders", "Page 1");

        tab.focus(".skip");
        tab.pressEnter();

        assertThat(tab.address()).endsWith("#rows/orders");
        assertThat(tab.evaluate("document.activeElement.id").asString()).isEqualTo("main");
    }

    @Test
    void ordinaryApplicationOffersNoWayInWithoutAToken() {
        open(READER, "rows/orders", "Page 1");

        tab.load(() -> tab.click("#forget"));

        await().until(() -> tab.isTrue("document.querySelector('#login:not([hidden])')"));
        assertThat(tab.evaluate("[...document.querySelectorAll('main :is(a, button)')]"
                                + ".filter(e => e.checkVisibility()).map(e => e.textContent).join()")
                        .asString())
                .isEqualTo("Log in");
        assertThat(tab.text("#login-reason")).isEqualTo("Access token required.");
    }
}
