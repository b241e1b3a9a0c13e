package dev.corrosion.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.client.diagnosis.CallReason;
import dev.corrosion.delivery.DeliveryTables;
import dev.corrosion.discovery.catalog.CatalogTables;
import dev.corrosion.http.ApiException;
import dev.corrosion.http.ApiExtension;
import dev.corrosion.http.ApiRequest;
import dev.corrosion.http.ApiResponse;
import dev.corrosion.spring.StandardJsonParser;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the data of the page with a node, without a web server. */
@NullUnmarked
class ConsoleDataTests {

    @TempDir
    Path directory;

    private Corrosion node;
    private ConsoleData data;

    @BeforeEach
    void open() {
        node = Corrosion.open(CorrosionOptions.builder()
                .database(directory.resolve("node.db"))
                .schema("""
                        CREATE TABLE "odd ""name" (a TEXT NOT NULL, b BLOB NOT NULL, note TEXT, PRIMARY KEY (b, a));
                        CREATE TABLE orders (id INTEGER NOT NULL PRIMARY KEY, item TEXT, quantity INTEGER);""")
                .schema(DeliveryTables.SCHEMA)
                .host("127.0.0.1")
                .port(0)
                .build());
        data = new ConsoleData(node, "global", List.of());
    }

    @AfterEach
    void close() {
        node.close();
    }

    private Map<String, Object> ask(String method, String path, String body, String... parameters) {
        Map<String, String> query = new HashMap<>();
        for (int i = 0; i < parameters.length; i += 2) {
            query.put(parameters[i], parameters[i + 1]);
        }
        ApiExtension.Permissions all = new ApiExtension.Permissions() {
            @Override
            public void requireRead(String table) {}

            @Override
            public void requireWrite(String table) {}
        };
        ApiResponse response = data.answer(new ApiExtension.Call(
                method, "/api/" + path, query, ApiRequest.each(query), body.getBytes(StandardCharsets.UTF_8), all));
        byte[] json = ((ApiResponse.Content) response.body()).bytes();
        return StandardJsonParser.INSTANCE.parseMap(new String(json, StandardCharsets.UTF_8));
    }

    @Test
    void showsConflictAndNoServicesOnNodeThatOnlyKeepsThem() {
        try (Corrosion other = Corrosion.open(CorrosionOptions.builder()
                .database(directory.resolve("other.db"))
                .schema("CREATE TABLE services (id TEXT PRIMARY KEY);"
                        + "CREATE TABLE orders (id INTEGER PRIMARY KEY, item REAL)")
                .allowDestructiveSchema(true)
                .host("127.0.0.1")
                .port(0)
                .bootstrap(List.of("127.0.0.1:" + node.status().address().getPort()))
                .build())) {
            await().until(() -> !node.status().warnings().isEmpty()
                    && !other.status().warnings().isEmpty());

            Map<String, Object> page = ask("GET", "node", "");

            assertThat(page.get("attention")).asString().contains("has (item REAL)");
            assertThat(page).containsEntry("views", List.of("listeners"));
        }
    }

    @ParameterizedTest
    @CsvSource({"Weight, '', '',", "Weight, 2, 2h, 2", "Drain, 2, '',", "Drain, 2, 2h, 2", "Drain, '', '', 24"})
    void onlyDrainWithoutVersionExpiresByDefault(String action, String version, String time, Long hours) {
        try (Corrosion agent = Corrosion.open(CorrosionOptions.builder()
                .database(directory.resolve("agent.db"))
                .schema(CatalogTables.SCHEMA.sql())
                .host("127.0.0.1")
                .port(0)
                .build())) {
            data = new ConsoleData(agent, "global", List.of());
            String form = "action=%s,version=%s,for=%s,service=orders,namespace=default,share=5%%,force=true";

            ask("PUT", "traffic", "", form.formatted(action, version, time).split("[,=]"));

            assertThat(agent.query(Statement.of("SELECT (expires_at - updated_at) / 3600000 FROM traffic_rules")))
                    .map(row -> row.get(0))
                    .containsExactly(hours);
        }
    }

    /** The values of the second column have all types, and 1, '1' and x'31' are different keys. */
    @Test
    void pagesContainEachRowOnce() {
        node.write(Statement.of("""
                INSERT INTO "odd ""name" WITH RECURSIVE n(v) AS (SELECT 1 UNION ALL SELECT v + 1 FROM n WHERE v < 90)
                    SELECT 'a,&=' || v, CASE k WHEN 0 THEN v WHEN 1 THEN v + 0.5 WHEN 2 THEN '' || v ELSE CAST('' || v AS BLOB) END, k
                    FROM n, (SELECT column1 AS k FROM (VALUES (0), (1), (2), (3)))"""));

        List<Object> rows = new ArrayList<>();
        Object next = "";
        int pages = 0;
        while (next != null) {
            Map<String, Object> page = ask("GET", "rows", "", "table", "odd \"name", "after", next.toString());
            rows.addAll((List<?>) page.get("rows"));
            next = page.get("next");
            pages++;
        }

        assertThat(rows).hasSize(360).doesNotHaveDuplicates();
        assertThat(pages).isEqualTo(4);
    }

    @ParameterizedTest
    @CsvSource({
        "item, contains, O'NEIL, 1",
        "item, contains, %, 1",
        "quantity, greater, 9, 2",
        "quantity, less, 10, 1",
        "quantity, equal, 10, 1",
        "item, null, , 1"
    })
    void filterComparesByTypeOfTheColumn(String column, String comparison, String value, int found) {
        node.write(Statement.of("INSERT INTO orders VALUES (1, 'o''neil', 9), (2, '100 %', 10), (3, NULL, 100)"));

        Map<String, Object> answer = ask(
                "GET",
                "rows",
                "",
                "table",
                "orders",
                "column",
                column,
                "is",
                comparison,
                "value",
                value == null ? "" : value);

        assertThat((List<?>) answer.get("rows")).hasSize(found);
        assertThat(node.query(Statement.of(answer.get("sql").toString())))
                .as("the query that the page shows")
                .hasSize(found);
    }

    @Test
    void failedChangesOfAListenerArePagedLatestFirst() {
        node.write(
                Statement.of(
                        "INSERT INTO corrosion_listener_queries (listener, query) VALUES ('mailer', 1), ('idle', 1)"),
                Statement.of("INSERT INTO corrosion_deliveries VALUES ('mailer', 'a', 1), ('mailer', 'b', 1)"),
                Statement.of(
                        "INSERT INTO corrosion_failed_deliveries (listener, row_key, change, error, failed_at)"
                                + " WITH RECURSIVE n(v) AS (SELECT 1 UNION ALL SELECT v + 1 FROM n WHERE v < 230)"
                                + " SELECT 'mailer', 'order ' || v, 'INSERT', 'timeout', iif(v = 7, NULL, '2026-03-01T02:00:0' || v % 4) FROM n"));

        List<Map<?, ?>> rows = new ArrayList<>();
        Object next = "";
        while (next != null) {
            Map<String, Object> page = ask("GET", "failures", "", "listener", "mailer", "after", next.toString());
            ((List<?>) page.get("rows")).forEach(row -> rows.add((Map<?, ?>) row));
            next = page.get("next");
        }

        assertThat(rows).hasSize(230).doesNotHaveDuplicates();
        assertThat(rows).extracting(row -> row.get("at").toString()).isSortedAccordingTo(Comparator.reverseOrder());
        assertThat((List<?>) ask("GET", "failures", "", "listener", "mailer", "text", "ORDER 23")
                        .get("rows"))
                .hasSize(2);
        assertThat((List<?>) ask("GET", "failures", "", "listener", "idle").get("rows"))
                .isEmpty();
        assertThat((List<?>) ask("GET", "listeners", "").get("rows"))
                .isEqualTo(List.of(
                        Map.of("name", "mailer", "instances", 0, "handled", 2, "failed", 230),
                        Map.of("name", "idle", "instances", 0, "handled", 0, "failed", 0)));
    }

    @Test
    void writeIsCommittedOnlyIfItConcernsTheConfirmedRows() {
        node.write(Statement.of("INSERT INTO orders (id) VALUES (1), (2)"));
        String delete = "DELETE FROM orders";

        assertThat(ask("PUT", "write", delete)).isEqualTo(Map.of("rows", 2, "committed", false));
        node.write(Statement.of("INSERT INTO orders (id) VALUES (3)"));
        assertThat(ask("PUT", "write", delete, "rows", "2")).isEqualTo(Map.of("rows", 3, "committed", false));
        assertThat(node.query(Statement.of("SELECT id FROM orders"))).hasSize(3);
        assertThat(ask("PUT", "write", delete, "rows", "3")).isEqualTo(Map.of("rows", 3, "committed", true));
        assertThat(node.query(Statement.of("SELECT id FROM orders"))).isEmpty();

        assertThatThrownBy(() -> ask("PUT", "write", "DELETE FROM orders; DELETE FROM orders"))
                .isInstanceOf(ApiException.class)
                .hasMessageContaining("more than one SQL statement");
        assertThatThrownBy(() -> ask("PUT", "write", "DROP TABLE orders")).isInstanceOf(ApiException.class);
    }

    @ParameterizedTest
    @CsvSource({
        "OUT, true, DOWN, no disk, , ALIVE, false, It reports DOWN: no disk",
        "OUT, true, UP, , http: 503, ALIVE, false, A check is critical: http: 503",
        "OUT, true, UP, , , , false, Its node is not a member of the cluster",
        "OUT, true, UP, , , ALIVE, true, 'Its node has restarted, and the instance has not registered again'",
        "OUT, true, UP, , , LEFT, false, Its node has left",
        "OUT, true, UP, , , DOWN, false, Its node is down",
        "SUSPECT, true, UP, , , SUSPECT, false, Its node is suspect; called only if no instance is UP",
        "UP, false, UP, , , ALIVE, false, It is registered without a valid host and port",
        "UP, true, UP, , , ALIVE, false, ''"
    })
    void reasonSaysWhyAnInstanceIsNotCalled(
            String standing,
            boolean callable,
            String status,
            String detail,
            String critical,
            String node,
            boolean outdated,
            String expected) {
        Row instance = Row.of(
                List.of(
                        "standing",
                        "callable",
                        "status",
                        "detail",
                        "critical",
                        "state",
                        "outdated",
                        "source",
                        "drained"),
                standing,
                callable ? 1L : 0L,
                status,
                detail,
                critical,
                node,
                outdated ? 1L : 0L,
                "",
                null);
        assertThat(CallReason.text(instance)).isEqualTo(expected);
    }
}
