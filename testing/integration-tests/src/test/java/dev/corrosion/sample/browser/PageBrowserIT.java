package dev.corrosion.sample.browser;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.browser.Chromium;
import dev.corrosion.browser.Tab;
import dev.corrosion.sample.SampleNode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/**
 * Tests the page of the gateway in a browser, including keyboard access. The system property {@code browser} names the
 * program. Animations are disabled.
 */
@NullUnmarked
@Tag("browser")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class PageBrowserIT {

    private static final String SECRET = "random-key:AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8=";
    private static final int TAB = 9;
    private static final Path TARGET = Path.of("target");

    /** Expression for all enabled controls, which must be reachable with the keyboard. */
    private static final String CONTROLS =
            "[...document.querySelectorAll('a, button, input, select, textarea, [tabindex=\"0\"]')].filter(e => !e.disabled)";

    @TempDir
    static Path directory;

    private static final List<SampleNode> nodes = new ArrayList<>();
    private static Chromium chromium;
    private Tab tab;

    @BeforeAll
    static void start() {
        SampleNode gateway = SampleNode.start(
                        directory, "gateway", "gateway", SECRET, List.of(), "--corrosion.node.region=europe")
                .ready();
        nodes.add(gateway);
        List<String> bootstrap = List.of(gateway.clusterAddress());
        List<SampleNode.Starting> starting = List.of(
                start("orders-1", "orders", "europe", bootstrap),
                start("stock-1", "stock", "europe", bootstrap),
                start("stock-2", "stock", "america", bootstrap));
        starting.forEach(node -> nodes.add(node.ready()));
        await().until(() -> gateway.aliveMembers().size() == nodes.size() - 1);
        await().until(() -> gateway.status("/orders/availability/tea") == 200); // the page calls at once
        chromium = Chromium.start(Path.of(System.getProperty("browser")), TARGET.resolve("browser.log"));
    }

    private static SampleNode.Starting start(String name, String profile, String region, List<String> bootstrap) {
        return SampleNode.start(
                directory,
                name,
                profile,
                SECRET,
                bootstrap,
                "--corrosion.node.region=" + region,
                "--corrosion.discovery.zone=" + region);
    }

    @AfterAll
    static void stop() {
        if (chromium != null) {
            chromium.close();
        }
        nodes.forEach(SampleNode::close);
    }

    @BeforeEach
    void open() {
        tab = chromium.open();
        tab.size(1200, 1000);
        tab.prefer("light");
        tab.navigate(nodes.get(0).url());
        await().until(() -> states().size() >= nodes.size()); // a killed node stays in the list
        await().until(() -> tab.text("#sql-status").startsWith("Live:"));
        await().until(() -> texts("#shares button").size() >= nodes.size() - 1);
    }

    @AfterEach
    void assertNoBrowserErrors() {
        List<String> browserErrors = tab.browserErrors();
        tab.close();
        assertThat(browserErrors).isEmpty();
    }

    @Test
    @Order(1)
    void showsAllNodesAndServices() {
        for (String name : List.of("gateway", "orders-1", "stock-1", "stock-2")) {
            assertThat(tab.text("#nodes")).contains(name);
            assertThat(tab.text("#ring")).contains(name);
        }
        assertThat(states()).containsOnly("alive");
        await().untilAsserted(() -> assertThat(tab.text("#services"))
                .contains("gateway", "orders", "stock", "america")
                .contains("UP")
                .doesNotContain("OUT"));
    }

    @Test
    @Order(2)
    void showsReplicationTimeOfEachNode() {
        tab.click("#pulse");

        await().until(() -> tab.text("#pulse-result").startsWith("All 4 nodes have responded"));
        assertThat(texts("#nodes .change")).hasSize(nodes.size()).allMatch(text -> text.matches("[0-9.]+ ms"));
    }

    @Test
    @Order(3)
    void liveQueryShowsWritesOfOtherNodes() {
        query("SELECT item, on_hand FROM stock WHERE item = 'tea'");
        await().until(() -> tab.text("#sql-result").contains("1000"));

        tab.click("#order .primary");

        await().until(() -> tab.text("#sql-result").contains("997"));
        await().until(() -> tab.text("#shop-result").startsWith("3 tea, taken by orders-1"));
        await().until(() -> tab.text("#orders").matches("(?s)tea\\s+3\\s+orders-1\\s+stock-.*"));
    }

    @Test
    @Order(3)
    void showsConcurrentCounts() {
        tab.click("#race");

        await().until(() -> tab.text("#shop-result").matches("stock-. counted .*, stock-. counted .*"));
        await().untilAsserted(() -> assertThat(tab.text("#stock")).containsPattern("tea\\s+\\d+\\s+\\d+\\s+stock-"));
    }

    /** The streams of two pages must also leave the browser a connection for the writes. */
    @Test
    @Order(3)
    void cartFollowsOnlyItsCustomer() {
        String customer = "<b>ü/100%?' OR 1=1; --";
        cart(tab, customer, "tea", "#cart-open");
        await().until(() -> tab.text("#cart-result").equals("The cart of " + customer + " is empty."));

        try (Tab second = chromium.open()) {
            second.navigate(nodes.get(0).url());
            await().until(() -> second.text("#sql-status").startsWith("Live:"));
            cart(second, "guest", "cocoa", "#cart-put");
            await().until(() -> second.text("#cart-items").equals("2 cocoa"));
            cart(second, customer, "tea", "#cart-put");
            await().until(() -> second.text("#cart-items").equals("2 tea"));
            assertThat(second.browserErrors()).isEmpty();
            assertThirdCartNamesTheLimitOfConnections();
        }

        await().until(() -> texts("#cart-items li").equals(List.of("2 tea")));
        tab.screenshot(TARGET.resolve("page-cart.png"));
    }

    private static void assertThirdCartNamesTheLimitOfConnections() {
        try (Tab third = chromium.open()) {
            third.navigate(nodes.get(0).url());
            await().until(() -> third.text("#sql-status").startsWith("Live:"));
            cart(third, "guest", "tea", "#cart-open");
            await().until(() -> third.text("#cart-items").equals("2 cocoa"));
            cart(third, "guest", "tea", "#cart-put");
            await().until(() -> third.text("#cart-result").contains("close a tab"));
        }
    }

    @Test
    @Order(3)
    void enterSetsThePiecesAndReloadKeepsTheCart() {
        String customer = "Ann & Bö #1=?";
        tab.type("#cart [name=customer]", customer);
        tab.pressEnter();
        await().until(() -> tab.text("#cart-result").equals("The cart of " + customer + " is empty."));

        tab.type("#cart [name=quantity]", "7");
        tab.pressEnter();
        await().until(() -> tab.text("#cart-items").equals("7 tea"));

        tab.reload();
        await().until(() -> tab.text("#cart-items").equals("7 tea"));
        assertThat(tab.value("#cart [name=customer]")).isEqualTo(customer);
    }

    @Test
    @Order(3)
    void addressKeepsCustomerAndQueryPastTheSkipLink() {
        String sql = "SELECT 9007199254740993, x'00ff', '&#?' FROM stock LIMIT 1";
        cart(tab, "bob", "tea", "#cart-open");
        query(sql);
        tab.focus(".skip");
        tab.pressEnter();
        assertThat(tab.evaluate("document.activeElement.id").asString()).isEqualTo("main");

        tab.reload();

        await().untilAsserted(() ->
                assertThat(texts("#sql-result td")).containsExactly("9007199254740993", "x'00ff'", "&#?"));
        assertThat(tab.value("#query")).isEqualTo(sql);
        await().until(() -> tab.text("#cart-result").equals("The cart of bob is empty."));
    }

    @Test
    @Order(4)
    void liveQueryKeepsItsOrder() {
        query("SELECT item, on_hand FROM stock WHERE item <> 'tea' ORDER BY on_hand, item");
        await().until(() -> texts("#sql-result td:first-child").equals(List.of("cocoa", "coffee")));

        tab.choose("#order [name=product]", "coffee");
        tab.type("#order [name=quantity]", "500");
        tab.pressEnter();

        await().untilAsserted(
                        () -> assertThat(texts("#sql-result td")).containsExactly("coffee", "500", "cocoa", "1000"));
    }

    @Test
    @Order(5)
    void doubleClickPlacesOneOrder() {
        tab.evaluate("""
                window.orders = 0;
                const original = fetch;
                window.fetch = (address, options) => {
                  if (options.method === 'PUT') orders++;
                  return original(address, options);
                };
                0""");

        tab.clickTwice("#order .primary");
        await().until(() -> tab.text("#shop-result").startsWith("3 tea"));
        tab.clickWithMouse("#order .primary", 2); // the answer can be faster than the second click
        assertThat(tab.evaluate("orders").asInt()).isOne();

        tab.clickWithMouse("#order .primary", 1);
        assertThat(tab.evaluate("orders").asInt()).isEqualTo(2);
    }

    @Test
    @Order(5)
    void stoppedCallsLeaveNoRate() {
        await().until(() -> share("orders-1") == 100);

        tab.click("#calls");

        assertThat(tab.text("#tally")).doesNotContain("a second");
        await().until(() -> share("orders-1") == -1);
    }

    /** A second window whose calls alternate with those of the first, as they do if both have the same interval. */
    @Test
    @Order(7)
    void sharesIncludeTheCallsOfOtherWindows() {
        int before = tab.evaluate("""
                const original = fetch;
                let turn = Promise.resolve();
                window.fetch = (address, options) => {
                  const own = turn.then(() => original(address, options));
                  turn = own.then(() => original(address, options)).then(other => other.text());
                  return own;
                };
                document.querySelectorAll('#calls-stock-1 .chart i').length""").asInt();
        await().until(() -> texts("#calls-stock-1 .chart i").size() > before + 4);

        await().until(() -> share("stock-1") >= 35 && share("stock-2") >= 35);
    }

    @Test
    @Order(8)
    void pastedLinkAndLogOutLeadBackIntoTheConsole() {
        String link = nodes.get(0).url() + "/corrosion/#rows/deliveries?column=item&is=equal&value=tea";
        tab.click("#calls");
        tab.load(() -> tab.navigate(link));
        enterConsole(link);

        tab.load(() -> tab.click("#forget"));
        enterConsole(link);
    }

    @Test
    @Order(8)
    void wayIntoTheConsoleLeadsNowhereElse() {
        tab.click("#calls");
        tab.navigate(nodes.get(0).url() + "/console.html#" + nodes.get(1).url() + "/corrosion/");

        await().ignoreExceptions().until(() -> tab.text("#view").contains("stock"));
        assertThat(tab.address()).startsWith(nodes.get(0).url() + "/corrosion/");
    }

    private void enterConsole(String link) {
        await().until(() -> tab.isTrue("document.activeElement.textContent === 'Log in through the application'"));
        tab.screenshot(TARGET.resolve("page-console-login.png"));
        tab.ignoreErrors("401 (Unauthorized)");
        tab.load(tab::pressEnter);
        await().ignoreExceptions().until(() -> tab.text("#view").contains("1 found"));
        assertThat(tab.address()).isEqualTo(link);
    }

    private static void cart(Tab page, String customer, String item, String button) {
        page.evaluate("document.querySelector('#cart').elements.customer.value = " + Tab.quoted(customer));
        page.evaluate("document.querySelector('#cart').elements.product.value = " + Tab.quoted(item));
        page.click(button);
    }

    @Test
    @Order(4)
    void reportsPositionOfSqlErrorsAndRejectsWrites() {
        query("SELECT item,\n  on_hnd FROM stock");
        await().until(() -> tab.text("#sql-error").contains("line 2, column 3: no such column: on_hnd"));
        assertThat(tab.evaluate("getSelection().toString()").asString()).isEqualTo("on_hnd");

        query("DELETE FROM orders");
        await().until(() -> tab.text("#sql-error").contains("is not a query"));
        tab.ignoreErrors("400 (Bad Request)");

        query("SELECT random()");
        await().until(() -> tab.text("#sql-error").contains("turn off its live updates"));
        tab.ignoreErrors("status of 422");
    }

    @Test
    @Order(5)
    void tabKeyReachesAllControlsInOrder() {
        List<String> expected = strings(CONTROLS + ".map(e => e.outerHTML.slice(0, 80))");
        tab.evaluate("document.activeElement.blur()");
        List<String> reached = new ArrayList<>();
        for (int i = 0; i < expected.size(); i++) {
            tab.press("Tab", TAB);
            reached.add(tab.evaluate("document.activeElement.outerHTML.slice(0, 80)")
                    .asString());
            assertThat(tab.evaluate("getComputedStyle(document.activeElement).outlineStyle")
                            .asString())
                    .as("visible focus")
                    .isEqualTo("solid");
        }
        assertThat(reached).isEqualTo(expected);
    }

    /** Runs all rules of axe, including colour contrast. */
    @ParameterizedTest
    @Order(6)
    @ValueSource(strings = {"light", "dark"})
    void hasNoAccessibilityViolations(String scheme) {
        tab.prefer(scheme);
        tab.click("#pulse");
        await().until(() -> tab.text("#pulse-result").startsWith("All 4 nodes have responded"));
        await().until(() -> share("orders-1") == 100);
        tab.click("#calls");
        tab.screenshot(TARGET.resolve("page-" + scheme + ".png"));

        JsonNode result = tab.checkAccessibility();

        assertThat(result.get("violations"))
                .as(result.get("violations").toPrettyString())
                .isEmpty();
        assertThat(strings("axe.run(document).then(r => r.passes.map(p => p.id))"))
                .contains("color-contrast", "button-name", "label", "region");
    }

    @Test
    @Order(7)
    void colourSchemeIsChangedAndRemembered() {
        String background = "getComputedStyle(document.body).backgroundColor";
        String light = tab.evaluate(background).asString();
        tab.click("#theme");
        String dark = tab.evaluate(background).asString();
        assertThat(dark).isNotEqualTo(light);

        tab.navigate(nodes.get(0).url());
        await().until(() -> states().size() == nodes.size());

        assertThat(tab.evaluate(background).asString()).isEqualTo(dark);
        tab.click("#theme");
    }

    @Test
    @Order(8)
    void fitsSmallScreen() {
        tab.size(360, 740);
        assertThat(strings("""
                [...document.querySelectorAll('body *')]
                    .filter(e => e.getBoundingClientRect().right > document.documentElement.clientWidth + 1)
                    .map(e => e.outerHTML.slice(0, 80))""")).as("elements wider than the screen").isEmpty();
        tab.screenshot(TARGET.resolve("page-small.png"));
    }

    @Test
    @Order(8)
    void linkOpensConsoleWithoutLoginAndReadOnly() {
        tab.click("#calls");
        tab.navigate(tab.evaluate("document.querySelector('#console').href").asString());

        // Evaluation fails while the browser changes the page.
        await().ignoreExceptions().until(() -> tab.text("#view").contains("stock"));
        assertThat(tab.text("#self")).startsWith("gateway");

        tab.click("a[href='#overview']");
        await().until(() -> tab.text("#view").contains("Read-only"));
    }

    @Test
    @Order(8)
    void callsLeaveSlowInstanceAndComeBack() {
        String button = "#calls-stock-1 button";
        await().until(() -> share("stock-1") >= 40);

        tab.click(button);
        await().until(() -> tab.text(button).equals("Make normal"));
        await().until(() -> share("stock-2") >= 70);
        tab.screenshot(TARGET.resolve("page-slow.png"));

        tab.click(button);
        await().until(() -> tab.text(button).equals("Make slow"));
        await().until(() -> share("stock-1") >= 40 && share("stock-2") >= 40);
        assertThat(tab.text("#tally")).endsWith(", 0 failed");
    }

    @Test
    @Order(9)
    void killedNodeBecomesSuspectThenDown() {
        tab.evaluate("""
                window.seen = [];
                new MutationObserver(() => {
                    const state = [...document.querySelectorAll('#nodes tr')]
                        .find(row => row.textContent.includes('stock-2')).querySelector('.state').textContent;
                    if (seen.at(-1) !== state) seen.push(state);
                }).observe(document.querySelector('#nodes'), { childList: true, subtree: true })""");
        await().until(() -> share("stock-2") > 0);
        assertThat(tab.text("#sql-result")).containsPattern("stock\\s+2");
        tab.click("#pulse");
        await().until(() -> tab.text("#pulse-result").startsWith("All 4 nodes have responded"));

        nodes.remove(3).kill();

        // About half of the orders belong to the killed instance, until the other one takes over.
        await().until(() -> {
            tab.click("#order .primary");
            return strings("seen").contains("suspect") && tab.text("#orders").contains("not shipped yet");
        });
        tab.screenshot(TARGET.resolve("page-suspect.png"));
        await().until(() -> strings("seen").contains("down"));
        assertThat(strings("seen").stream().filter(state -> !state.equals("alive")))
                .containsExactly("suspect", "down");
        await().untilAsserted(() -> assertThat(texts("#services .state")).contains("OUT"));
        await().until(() -> tab.text("#sql-result").matches("(?s).*stock\\s+1.*"));
        assertThat(tab.text("#news")).contains("stock-2 is down");
        assertThat(texts("#nodes tr:has(.down) .number")).containsExactly("–", "–");
        await().until(() -> !tab.text("#orders").contains("not shipped yet"));
        await().until(() -> share("stock-1") == 100);

        // Until the crash is detected, a call may fail: a request that may have arrived is not sent to the last
        // instance.
        int failedUntilDetection = failedCallsAfterNextSecond();
        tab.ignoreErrors("500 (Internal Server Error)");
        assertThat(failedCallsAfterNextSecond()).isEqualTo(failedUntilDetection);
        tab.screenshot(TARGET.resolve("page-down.png"));
        tab.prefer("dark");
        assertThat(tab.checkAccessibility().get("violations")).isEmpty();
    }

    @Test
    @Order(10)
    void nodeThatJoinsLaterHasNoTimeForAnEarlierChange() {
        tab.click("#calls");
        tab.click("#pulse");
        String result = await().until(() -> tab.text("#pulse-result"), text -> text.startsWith("All"));
        tab.evaluate("""
                window.answers = [];
                import('/js/live.js').then(live => {
                  live.on('answer', answer => answers.push(answer.node));
                  live.connect();
                })""");

        SampleNode late = start("late", "gateway", "asia", List.of(nodes.get(0).clusterAddress()))
                .ready();
        nodes.add(late);

        await().until(() ->
                strings("answers").contains(late.id()) && tab.text("#nodes").contains("late"));
        assertThat(tab.text("#pulse-result")).isEqualTo(result);
        assertThat(texts("#nodes tr")).anyMatch(row -> row.startsWith("late") && row.endsWith("–"));
    }

    private void query(String sql) {
        tab.evaluate("document.querySelector('#query').value = " + Tab.quoted(sql));
        tab.click("#sql .primary");
    }

    /** Returns an instance's share of the recent calls in percent, or -1 if there is none yet. */
    private int share(String instance) {
        String digits = tab.text("#calls-" + instance + " .share").replaceAll("\\D", "");
        return digits.isEmpty() ? -1 : Integer.parseInt(digits);
    }

    /** Waits until the page updates its figures, and returns the number of all calls that have failed. */
    private int failedCallsAfterNextSecond() {
        tab.evaluate("document.querySelector('#tally').textContent = ''");
        String tally = await().until(() -> tab.text("#tally"), text -> !text.isEmpty());
        return Integer.parseInt(tally.replaceAll(".*, (\\d+) failed", "$1"));
    }

    private List<String> states() {
        return texts("#nodes .state");
    }

    private List<String> texts(String selector) {
        return tab.texts(selector);
    }

    private List<String> strings(String expression) {
        List<String> strings = new ArrayList<>();
        tab.evaluate(expression).forEach(string -> strings.add(string.asString()));
        return strings;
    }
}
