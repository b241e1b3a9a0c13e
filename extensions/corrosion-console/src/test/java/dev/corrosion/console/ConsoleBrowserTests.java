package dev.corrosion.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Statement;
import dev.corrosion.browser.Chromium;
import dev.corrosion.browser.Tab;
import dev.corrosion.build.FailingDisk;
import dev.corrosion.internal.MemberQuery;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.WebApplicationType;

/** Tests the page in a browser, with a token, against an MVC application that has another node beside it. */
@NullUnmarked
@Tag("browser")
class ConsoleBrowserTests {

    private static final Path TARGET = Path.of("target");
    private static final String WRITER = "writer-" + TestApplication.TOKEN;
    private static final String LIMITED = "limited-" + TestApplication.TOKEN;
    private static final String MARKUP = "<img src=x onerror=alert(1)>";

    /** Returns the texts in which a port number is spread over two lines. */
    private static final String BROKEN_PORTS = """
            {
              const broken = [];
              const texts = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
              while (texts.nextNode()) {
                for (const port of texts.currentNode.data.matchAll(/:\\d{2,5}\\b/g)) {
                  const range = new Range();
                  range.setStart(texts.currentNode, port.index);
                  range.setEnd(texts.currentNode, port.index + port[0].length);
                  if (new Set([...range.getClientRects()].map(line => line.top)).size > 1) broken.push(texts.currentNode.data);
                }
              }
              broken;
            }""";

    @TempDir
    static Path directory;

    private static TestApplication application;
    private static Corrosion other;
    private static Chromium chromium;
    private Tab tab;

    @BeforeAll
    static void start() {
        application = TestApplication.start(
                WebApplicationType.SERVLET,
                TestApplication.Listening.class,
                directory,
                "corrosion.node.region=europe",
                "corrosion.http.tokens[0].name=reader",
                "corrosion.http.tokens[0].token=" + TestApplication.TOKEN,
                "corrosion.http.tokens[1].name=writer",
                "corrosion.http.tokens[1].token=" + WRITER,
                "corrosion.http.tokens[1].scopes=read,write",
                "corrosion.http.tokens[2].name=limited",
                "corrosion.http.tokens[2].token=" + LIMITED,
                "corrosion.http.tokens[2].tables=orders");
        int port = application.node().status().address().getPort();
        other = Corrosion.open(CorrosionOptions.builder()
                .database(directory.resolve("other.db"))
                .name("shop-2")
                .region("america")
                .host("127.0.0.1")
                .port(0)
                .bootstrap(List.of("127.0.0.1:" + port))
                .build());
        fill();
        chromium = Chromium.start(Path.of(System.getProperty("browser")), TARGET.resolve("browser.log"));
    }

    /** Instances that are called, that report a failure, whose check fails, and whose node is gone. */
    private static void fill() {
        application.write(
                "INSERT INTO orders SELECT value, 'item ' || value, value % 7 FROM generate_series(1, 250)"
                        .replace(
                                "FROM generate_series(1, 250)",
                                "FROM (WITH RECURSIVE n(value) AS (SELECT 1 UNION ALL SELECT value + 1 FROM n WHERE value < 250)"
                                        + " SELECT value FROM n)"),
                "INSERT INTO prices VALUES ('" + MARKUP
                        + "', '=1+2', -3.5, x'00ff'), ('tea', '-7', 9007199254740993, NULL)",
                "INSERT INTO services (instance_id, service, node_id, node_started, host, port, status, status_detail)"
                        + " SELECT 'pay:1', 'payments', node_id, node_started, '127.0.0.7', 8080, 'DOWN', 'db: connection refused'"
                        + " FROM services WHERE service = 'shop'",
                "INSERT INTO services (instance_id, service, node_id, host, port, status)"
                        + " VALUES ('stock:1', 'stock', 'gone', '127.0.0.8', 8080, 'UP')",
                "UPDATE services SET tags = json_array('<b>eu</b>'), metadata = json_object('rack', 'r7', '<b>key</b>', '"
                        + MARKUP + "')" + " WHERE instance_id = 'pay:1'",
                "UPDATE services SET metadata = json_object('long', '<b>' || hex(zeroblob(1000))) WHERE instance_id = 'stock:1'",
                "INSERT INTO checks (instance_id, check_id, output) VALUES ('pay:1', 'ping', 'timeout')",
                "INSERT INTO config (application, key, value) VALUES ('shop', 'greeting', 'hello'), ('shop', 'db.password', 'xyzzy')",
                "INSERT INTO config (application, profile, key, value)"
                        + " WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 61)"
                        + " SELECT json_array('application', 'billing', 'stock', 'web') ->> (i % 4), iif(i % 3, '', 'prod'),"
                        + " 'routes.r' || i || '.uri', 'http://' || substr('payments.shop.svc.cluster.local', 1, i) || ':18080' FROM n",
                "INSERT INTO config (application, key, value) VALUES ('" + MARKUP + "', 'a', '" + MARKUP + ":8080')",
                "UPDATE config SET value = 'good evening' WHERE key = 'greeting'",
                "DELETE FROM orders WHERE id > 240",
                "INSERT INTO prices VALUES ('it''s late', 'eu', -1, NULL), ('milk', 'eu', -1, NULL)");
        await().until(() -> failures() == 3);
    }

    @AfterAll
    static void stop() {
        chromium.close();
        other.close();
        application.close();
    }

    @BeforeEach
    void open() {
        tab = chromium.open();
        tab.size(1280, 900);
        tab.prefer("light");
        tab.navigate(application.address() + "/corrosion");
    }

    @AfterEach
    void close() {
        tab.ignoreErrors("status of 401 ("); // the page asks for the token after that answer
        List<String> errors = tab.browserErrors();
        tab.close();
        assertThat(errors).isEmpty();
    }

    private void enter(String token) {
        await().until(() -> tab.isTrue("document.querySelector('#login:not([hidden])')"));
        tab.evaluate("document.querySelector('#token').value = " + Tab.quoted(token));
        tab.click("#login .primary");
    }

    private void logIn(String token) {
        enter(token);
        await().until(() -> tab.text("#view").contains("payments"));
    }

    /** Waits for the page to change the view first, since the previous one may contain the text too. */
    private void view(String name, String expected) {
        tab.evaluate("""
                location.hash.slice(1) === %1$s || new Promise(changed => {
                  addEventListener('hashchange', () => changed(), { once: true });
                  location.hash = %1$s;
                })""".formatted(Tab.quoted(name)));
        await().untilAsserted(() -> assertThat(tab.text("#view")).contains(expected));
    }

    /** Waits for the empty page, since Chromium refuses to close a tab in the middle of a navigation. */
    private void leavePage() {
        tab.navigate("about:blank");
        await().until(() -> tab.isTrue("location.href === 'about:blank' && document.readyState === 'complete'"));
    }

    private void run(String sql, String expected) {
        view("sql", "Ctrl+Enter");
        tab.evaluate("document.querySelector('#query').value = " + Tab.quoted(sql));
        tab.click("#sql .primary");
        await().untilAsserted(() -> assertThat(tab.text("#view")).contains(expected));
    }

    @Test
    void asksAgainIfTokenDoesNotOpenThePage() {
        for (String token : List.of(LIMITED, "unknown-" + LIMITED)) {
            await().until(() -> tab.isTrue("document.querySelector('#login:not([hidden])')"));
            tab.evaluate("document.querySelector('#token').value = " + Tab.quoted(token));
            tab.click("#login .primary");
            String reason = token.equals(LIMITED) ? "restricted to some tables" : "unknown access token";
            await().until(() -> tab.text("#login-reason").contains(reason));
        }
        tab.ignoreErrors("403 ()");
        logIn(TestApplication.TOKEN);
    }

    @Test
    void opensOnServicesAndLeadsToWhatIsWrong() {
        logIn(TestApplication.TOKEN);

        assertThat(tab.text("#title")).isEqualTo("Services");
        assertThat(tab.text("#problems")).isEqualTo("(2 problems)");
        view("overview", "Replication lag");
        assertThat(tab.text("#verdict")).contains("2 problems");
        assertThat(tab.text(".attention"))
                .contains("Service payments is OUT, so it cannot be called. It reports DOWN: db: connection refused.");
        assertThat(tab.evaluate("document.title").asString()).isEqualTo("(2) shop-1 · Corrosion");
        tab.screenshot(TARGET.resolve("console-overview.png"));
        tab.click(".attention a");
        await().until(() -> tab.text("#verdict").isEmpty()); // the overview has the following text too
        await().until(() -> tab.text("#view").contains("It reports DOWN: db: connection refused."));
    }

    @Test
    void saysThatAllIsWellOnlyOfCurrentNode() {
        logIn(TestApplication.TOKEN);

        assertThat(tab.evaluate("""
                Promise.all([import('./overview.js'), import('./api.js').then(api => api.get('node'))])
                  .then(([page, node]) => {
                    const view = page.showOverview();
                    return [node.current, false].map(current => {
                      view.refresh({ ...node, attention: [], current });
                      return view.element.querySelector('h1').textContent;
                    }).join('|');
                  })""").asString()).isEqualTo("All is well|Operational, but the data may be out of date");
    }

    @Test
    void listAndPageOfServiceUseTheWordsOfSql() {
        logIn(TestApplication.TOKEN);

        view("services", "payments");
        assertThat(tab.text("#view thead")).containsSubsequence("UP", "SUSPECT", "KEPT", "OUT");
        assertThat(tab.text("#view tbody")).containsSubsequence("payments", "OUT", "stock", "OUT", "shop", "UP");
        view("instances/payments", "pay:1");
        assertThat(tab.text("#view .state")).isEqualTo("OUT");
    }

    @ParameterizedTest
    @CsvSource({
        "overview, Replication lag, light",
        "members, shop-2, light",
        "services, payments, light",
        "instances, connection refused, dark",
        "tables, orders, light",
        "rows/prices, 9007199254740993, dark",
        "sql, Live:, light",
        "listeners, 3 changes, light",
        "listener/mailer, no mail server, dark",
        "subscriptions, corrosion_members, dark",
        "config, 2 keys, light"
    })
    void isAccessibleAndFitsSmallScreen(String view, String expected, String scheme) {
        tab.prefer(scheme);
        logIn(TestApplication.TOKEN);
        if (view.equals("sql")) {
            run("SELECT id, item, quantity FROM orders ORDER BY id", expected);
        } else {
            view(view, expected);
        }
        String name = "console-" + view.replace('/', '-') + "-" + scheme;
        tab.screenshot(TARGET.resolve(name + ".png"));

        var result = tab.checkAccessibility();
        assertThat(result.get("violations"))
                .as(result.get("violations").toPrettyString())
                .isEmpty();

        tab.size(360, 740);
        List<String> wide = new ArrayList<>();
        tab.evaluate("""
                        [...document.querySelectorAll('body *')]
                            .filter(e => !e.closest('.scroll, nav') && !e.closest('.visually-hidden, thead'))
                            .filter(e => e.getBoundingClientRect().right > document.documentElement.clientWidth + 1)
                            .map(e => e.outerHTML.slice(0, 120))""").forEach(element -> wide.add(element.asString()));
        assertThat(wide).as("elements wider than the screen").isEmpty();
        tab.screenshot(TARGET.resolve(name + "-small.png"));

        tab.evaluate("document.querySelectorAll('details').forEach(group => group.open = true)");
        for (int width : List.of(320, 360, 730)) {
            tab.size(width, 740);
            assertThat(tab.evaluate(BROKEN_PORTS)).as("at %d px", width).isEmpty();
        }
    }

    @Test
    void groupsConfigurationByApplicationAndFiltersIt() {
        logIn(TestApplication.TOKEN);
        view("config", "64 found");
        assertThat(tab.text("#view .content"))
                .containsSubsequence(
                        MARKUP, "1 key", "application", "billing", "16 keys", "shop", "2 keys", "stock", "web")
                .doesNotContain("good evening");
        assertThat(tab.evaluate("document.documentElement.scrollHeight").asInt())
                .isLessThan(1400);

        tab.click(".group summary");
        assertThat(tab.text(".group")).contains(MARKUP + ":8080");
        assertThat(tab.isTrue("document.querySelector('#view img')")).isFalse();

        filter("SHOP", "2 found");
        assertThat(tab.text("#view")).contains("good evening", "db.password").doesNotContain("xyzzy", "billing");
        filter("%", "Nothing found.");

        filter("r1", "11 found");
        assertThat(tab.checkAccessibility().get("violations")).isEmpty();
        tab.screenshot(TARGET.resolve("console-config-filtered.png"));
        tab.size(360, 740);
        tab.screenshot(TARGET.resolve("console-config-filtered-small.png"));
    }

    private void filter(String text, String expected) {
        tab.evaluate("{ const field = document.querySelector('#view [type=search]'); field.value = " + Tab.quoted(text)
                + "; field.dispatchEvent(new Event('input')); }");
        await().until(() -> tab.text("#view [role=status]").equals(expected));
    }

    @Test
    void valuesStayText() {
        logIn(TestApplication.TOKEN);
        view("rows/prices", MARKUP);
        assertThat(tab.isTrue("document.querySelector('#view img')")).isFalse();

        run("SELECT item, region, cents, picture FROM prices ORDER BY item", MARKUP);
        await().untilAsserted(() -> assertThat(tab.text("#sql-result")).contains("9007199254740993", "x'00ff'"));
        assertThat(tab.isTrue("document.querySelector('#view img')")).isFalse();
        assertThat(tab.evaluate(
                                "import('./csv.js').then(csv => csv.csvLine(['=1+2', -7, '-7', '+1e3', '@x', '-2+3', 'a;b', null, '', `'=1`, `'a`, `'-7`, ' =1', [0, 255]]))")
                        .asString())
                .isEqualTo("'=1+2,-7,\"-7\",+1e3,'@x,'-2+3,\"a;b\",,\"\",''=1,'a,'-7,' =1,\\x00ff\r\n");
    }

    @Test
    void resultFollowsTheDatabase() {
        logIn(TestApplication.TOKEN);
        run("SELECT count(*) AS orders FROM orders", "240");

        application.write("INSERT INTO orders (id, item) VALUES (1000, 'late')");

        await().until(() -> tab.text("#sql-result").contains("241"));
        assertThat(tab.text("#sql-status")).contains("last changed at");
        application.write("DELETE FROM orders WHERE id = 1000");
    }

    @Test
    void writesOnlyAfterConfirmation() {
        logIn(WRITER);
        run("UPDATE orders SET item = 'sold' WHERE id <= 3", "would change 3 rows");
        assertThat(tab.text("dialog")).contains("Change 3 rows on all nodes?");
        tab.screenshot(TARGET.resolve("console-confirm.png"));
        assertThat(count("sold")).isZero();

        tab.click("dialog .danger");

        await().until(() -> tab.text("#sql-status").equals("Done: 3 rows changed."));
        assertThat(count("sold")).isEqualTo(3);
    }

    @Test
    void failedChangesAreDeliveredAgainOrForgotten() {
        logIn(WRITER);
        view("listener/mailer", MARKUP);
        assertThat(tab.isTrue("document.querySelector('#view img')")).isFalse();

        failAndOpen("rock 'n' roll");
        application.mailer().failing = false;
        tab.click("[aria-label=\"Retry: eu, 'rock ''n'' roll'\"]");
        await().until(() -> tab.text("dialog").contains("Retry 1 change?"));
        assertThat(application.mailer().mailed).isEmpty();
        tab.screenshot(TARGET.resolve("console-retry.png"));
        tab.click("dialog .primary");
        await().until(() -> application.mailer().mailed.contains("rock 'n' roll"));
        await().until(() -> !tab.text("#view").contains("rock"));
        application.mailer().failing = true;

        failAndOpen("spare");
        tab.click("[aria-label=\"Forget: eu, spare\"]");
        await().until(() -> tab.text("dialog").contains("Forget 1 change?"));
        tab.click("dialog .danger");
        await().until(() -> tab.text("#view").contains("1 change forgotten."));
        assertThat(failures()).isEqualTo(3);
        assertThat(application.mailer().mailed).hasSize(1);
    }

    private void failAndOpen(String item) {
        application.node().write(Statement.of("INSERT INTO prices VALUES (?, 'eu', -1, NULL)", item));
        view("listener/mailer", "no mail server for " + item);
    }

    private static int failures() {
        return application
                .node()
                .query(Statement.of("SELECT row_key FROM corrosion_failed_deliveries"))
                .size();
    }

    private static long count(String item) {
        return application
                .node()
                .query(Statement.of("SELECT id FROM orders WHERE item = ?", item))
                .size();
    }

    /** With the token that the console has made. */
    @Test
    void worksInWebFlux(@TempDir Path own) {
        try (TestApplication webFlux = TestApplication.start(
                WebApplicationType.REACTIVE,
                TestApplication.Open.class,
                own,
                "server.address=127.0.0.1",
                "spring.webflux.base-path=/inner",
                "corrosion.console.path=/tools/corrosion")) {
            tab.navigate(webFlux.address() + "/inner/tools/corrosion");
            enter(webFlux.ownToken().orElseThrow());
            await().until(() -> !tab.text("#view h1").isEmpty());
            view("overview", "All is well");
            run("SELECT count(*) AS orders FROM orders", "Live: 1 row");
            webFlux.write("INSERT INTO orders (id) VALUES (1)");
            await().until(() -> tab.text("#sql-result").contains("1"));
            tab.screenshot(TARGET.resolve("console-webflux.png"));
            leavePage();
        }
    }

    @Test
    void showsTagsMetadataAndChecksAsText() {
        logIn(TestApplication.TOKEN);
        view("instances/payments", "pay:1");
        assertThat(tab.text("#view")).contains("<b>eu</b>", "ping is critical: timeout");
        assertThat(tab.text(".metadata tbody").lines()).containsExactly("rack\tr7", "<b>key</b>\t" + MARKUP);
        assertThat(tab.isTrue("document.querySelector('#view img, #view b')")).isFalse();

        view("instances/stock", "metadata: {\"long\":\"<b>000");
    }

    @Test
    void overviewCountsTheMembersOfTheList() {
        logIn(TestApplication.TOKEN);
        view("overview", "2 of 2");
        view("members", "2 found");
        assertThat(tab.text("#view tbody")).containsSubsequence("shop-1 (this node)", "europe", "shop-2", "america");
    }

    @Test
    void marksAMemberThatCannotWrite() {
        logIn(TestApplication.TOKEN);
        FailingDisk.fail(other);
        try {
            assertThatThrownBy(() -> other.write(Statement.of("DELETE FROM orders WHERE id < 0")))
                    .isInstanceOf(CorrosionException.class);
            await().until(() -> !MemberQuery.unwritable(application.node()).isEmpty());
            view("members", "alive, cannot write");
            assertThat(tab.text("#view tbody")).containsSubsequence("shop-2", "cannot write", "shop-1");
        } finally {
            FailingDisk.repair(other);
            await().until(() -> MemberQuery.unwritable(application.node()).isEmpty());
        }
    }

    @Test
    void nameOfNodeLeadsToItsInstances() {
        logIn(TestApplication.TOKEN);
        view("members", "shop-2");
        tab.click("#view tbody a");
        await().until(() -> tab.text("#view").contains("pay:1"));
        assertThat(tab.text("#view")).contains("shop-1 (this node)", "europe").doesNotContain("stock:1");
        assertThat(tab.checkAccessibility().get("violations")).isEmpty();
        tab.screenshot(TARGET.resolve("console-member.png"));

        view("instances/stock", "stock:1");
        tab.click("#view tbody a");
        await().untilAsserted(() -> assertThat(tab.text("#view")).contains("No member with this ID", "stock:1"));
    }

    @Test
    void opensOnOverviewWithoutDiscovery(@TempDir Path own) {
        try (TestApplication plain = TestApplication.start(
                WebApplicationType.REACTIVE,
                TestApplication.Open.class,
                own,
                "server.address=127.0.0.1",
                "corrosion.discovery.enabled=false")) {
            tab.navigate(plain.address() + "/corrosion");
            enter(plain.ownToken().orElseThrow());
            await().until(() -> !tab.text("#view h1").isEmpty());
            assertThat(tab.text("#verdict")).isNotEmpty();
            leavePage();
        }
    }

    @Test
    void readerIsToldWhyItCannotWrite() {
        logIn(TestApplication.TOKEN);
        run("DELETE FROM orders", "token reader lacks the scope write");
        assertThat(tab.isTrue("document.querySelector('dialog')")).isFalse();
        view("overview", "Read-only: token reader lacks the scope write.");
        assertThat(tab.isTrue("document.querySelector('.operation button').disabled"))
                .isTrue();
        view("listener/mailer", "no mail server");
        assertThat(tab.isTrue("[...document.querySelectorAll('.actions button')].every(button => button.disabled)"))
                .isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"overview", "instances", "rows/orders", "sql", "listener/mailer"})
    void keyboardReachesEveryControl(String view) {
        logIn(WRITER);
        view(view, "");
        await().until(() -> tab.isTrue("document.activeElement.id === 'main'")); // the view has its data
        String controls =
                "[...document.querySelectorAll('a, button, input, select, textarea, summary, [tabindex=\"0\"]')]"
                        + ".filter(e => !e.matches(':disabled') && e.checkVisibility())";
        // A refresh replaces the links in lists, so controls are told apart by their position.
        String note = "reached.add(" + controls + ".indexOf(document.activeElement));";
        int expected = tab.evaluate(controls + ".length").asInt();
        tab.evaluate("document.activeElement.blur(); window.reached = new Set(); scrollTo(0, 0);"
                + " document.querySelector('.skip').focus(); " + note + " 0");
        for (int i = 1; i < expected; i++) {
            tab.press("Tab", 9);
            assertThat(tab.evaluate(note + " getComputedStyle(document.activeElement).outlineStyle")
                            .asString())
                    .as("visible focus")
                    .isEqualTo("solid");
        }
        assertThat(tab.evaluate(controls + ".filter((e, i) => !reached.has(i)).map(e => e.outerHTML.slice(0, 80))"))
                .isEmpty();
    }
}
