package dev.corrosion.postgres.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CatalogTest {

    private static final String[] SCHEMA = {
        "CREATE TABLE customers (id INTEGER PRIMARY KEY, name VARCHAR(40) NOT NULL DEFAULT '')",
        """
        CREATE TABLE "Order items" (
          order_id TEXT, line INTEGER, customer INTEGER REFERENCES customers, price NUMERIC(10, 2) DEFAULT 0 CHECK (price >= 0),
          amount INT CONSTRAINT positive CHECK (amount > 0), total AS (price * amount) STORED, day DATE,
          PRIMARY KEY (order_id, line))""",
        "CREATE INDEX items_customer ON \"Order items\" (customer, day DESC) WHERE amount > 1",
        "CREATE INDEX customers_lower ON customers (lower(name))",
        "CREATE VIEW totals (customer, total) AS SELECT customer, sum(total) FROM \"Order items\" GROUP BY 1",
        "CREATE TRIGGER audit AFTER UPDATE ON customers WHEN __corrosion_recording() AND (new.id > 1) BEGIN SELECT 1; END",
        "CREATE TABLE __corrosion_meta (key TEXT PRIMARY KEY)",
        "CREATE VIEW __corrosion_view AS SELECT 1"
    };

    private NodeDatabase node;

    @BeforeEach
    void create(@TempDir Path directory) throws SQLException {
        node = new NodeDatabase(directory, SCHEMA);
    }

    @AfterEach
    void close() {
        node.close();
    }

    @Test
    void listsTablesIndexesAndViewsOfUsers() throws SQLException {
        assertThat(node.rows("SELECT relname, relkind FROM pg_class WHERE relnamespace = 2200 ORDER BY relname"))
                .containsExactly(
                        "Order items|r",
                        "Order items_pkey|i",
                        "customers|r",
                        "customers_lower|i",
                        "customers_pkey|i",
                        "items_customer|i",
                        "totals|v");
        assertThat(
                        node.rows(
                                "SELECT table_name, table_type FROM information_schema.tables WHERE table_schema = 'public' ORDER BY 1"))
                .containsExactly("Order items|BASE TABLE", "customers|BASE TABLE", "totals|VIEW");
    }

    @Test
    void describesColumns() throws SQLException {
        assertThat(node.rows("""
                        SELECT a.attname, format_type(a.atttypid, a.atttypmod), a.attnotnull, pg_get_expr(d.adbin, d.adrelid),
                          a.attidentity, a.attgenerated
                        FROM pg_catalog.pg_attribute a LEFT JOIN pg_catalog.pg_attrdef d ON d.adrelid = a.attrelid AND d.adnum = a.attnum
                        WHERE a.attrelid IN (pg_regclass('customers'), pg_regclass('public."Order items"'))
                        ORDER BY a.attrelid = pg_regclass('customers') DESC, a.attnum"""))
                .containsExactly(
                        "id|bigint|1|-|d|",
                        "name|character varying(40)|1|''||",
                        "order_id|text|1|-||",
                        "line|bigint|1|-||",
                        "customer|bigint|0|-||",
                        "price|numeric(10,2)|0|0||",
                        "amount|bigint|0|-||",
                        "total|text|0|(price * amount)||s",
                        "day|date|0|-||");
        assertThat(node.rows("""
                        SELECT column_name, data_type, character_maximum_length, numeric_precision, numeric_scale, is_nullable, column_default
                        FROM information_schema.columns WHERE table_catalog = 'node' AND table_schema = 'public' AND column_name IN ('name', 'price')"""))
                .containsExactlyInAnyOrder("name|character varying|40|-|-|NO|''", "price|numeric|-|10|2|YES|0");
    }

    @Test
    void describesIndexesAndConstraints() throws SQLException {
        assertThat(node.rows("SELECT indexdef FROM pg_indexes ORDER BY indexname"))
                .containsExactly(
                        "CREATE UNIQUE INDEX \"Order items_pkey\" ON public.\"Order items\" USING btree (order_id, line)",
                        "CREATE INDEX customers_lower ON public.customers USING btree ((lower(name)))",
                        "CREATE UNIQUE INDEX customers_pkey ON public.customers USING btree (id)",
                        "CREATE INDEX items_customer ON public.\"Order items\" USING btree (customer, day DESC) WHERE (amount > 1)");
        assertThat(
                        node.rows(
                                "SELECT conname, contype, conkey, pg_get_constraintdef(oid) FROM pg_constraint ORDER BY conname"))
                .containsExactly(
                        "Order items_customer_fkey|f|[3]|FOREIGN KEY (customer) REFERENCES customers(id)",
                        "Order items_pkey|p|[1,2]|PRIMARY KEY (order_id, line)",
                        "Order items_price_check|c|[4]|CHECK ((price >= 0))",
                        "customers_pkey|p|[1]|PRIMARY KEY (id)",
                        "positive|c|[5]|CHECK ((amount > 0))");
        assertThat(
                        node.rows(
                                "SELECT i.relname FROM pg_constraint c JOIN pg_class i ON i.oid = c.conindid WHERE c.contype = 'f'"))
                .containsExactly("customers_pkey");
        assertThat(
                        node.rows(
                                "SELECT constraint_name, unique_constraint_name FROM information_schema.referential_constraints"))
                .containsExactly("Order items_customer_fkey|customers_pkey");
        assertThat(node.rows("SELECT pg_get_triggerdef(oid) FROM pg_trigger"))
                .containsExactly(
                        "CREATE TRIGGER audit AFTER UPDATE ON customers WHEN (new.id > 1) BEGIN SELECT 1; END");
        assertThat(node.rows("SELECT definition FROM pg_views WHERE schemaname = 'public'"))
                .containsExactly("SELECT customer, sum(total) FROM \"Order items\" GROUP BY 1;");
    }

    @Test
    void followsTheSchema() throws SQLException {
        List<String> before = node.rows("SELECT oid FROM pg_class WHERE relname = 'customers'");
        node.execute("CREATE TABLE added (id TEXT PRIMARY KEY)", "DROP VIEW totals");
        assertThat(node.rows("SELECT tablename FROM pg_tables WHERE schemaname = 'public' ORDER BY 1"))
                .containsExactly("Order items", "added", "customers");
        assertThat(node.rows("SELECT oid FROM pg_class WHERE relname = 'customers'"))
                .isEqualTo(before);
    }

    @Test
    void toleratesWhatSqlitePermits() throws SQLException {
        node.execute(
                "CREATE TABLE \"007\" (\"a \"\"b\" TEXT CHECK (\"a \"\"b\" <> ')'), c REFERENCES missing, PRIMARY KEY (c)) WITHOUT ROWID",
                "CREATE TABLE gone (id INTEGER PRIMARY KEY)",
                "CREATE VIEW broken AS SELECT id FROM gone",
                "DROP TABLE gone");
        assertThat(node.rows(
                        "SELECT c.relname, c.relnatts, typeof(c.relname) FROM pg_class c WHERE relname IN ('007', 'broken')"
                                + " ORDER BY 1"))
                .containsExactly("007|2|text", "broken|0|text");
        assertThat(node.rows(
                        "SELECT conname, pg_get_constraintdef(oid) FROM pg_constraint WHERE conrelid = pg_regclass('\"007\"')"
                                + " ORDER BY 1"))
                .containsExactly("007_a \"b_check|CHECK ((\"a \"\"b\" <> ')'))", "007_pkey|PRIMARY KEY (c)");
    }

    @Test
    void answersForTheSession() throws SQLException {
        assertThat(node.rows("SELECT current_user(), current_database(), pg_backend_pid(), pg_get_userbyid(relowner)"
                        + " FROM pg_class WHERE relname = 'customers'"))
                .containsExactly("alice|node|42|alice");
        assertThat(node.rows("SELECT datname, rolname FROM pg_database JOIN pg_roles ON datdba = pg_roles.oid"))
                .containsExactly("node|alice");
    }

    @Test
    void cannotBeChanged() {
        assertThatThrownBy(() -> node.rows("INSERT INTO pg_class (relname) VALUES ('x') RETURNING oid"))
                .hasMessageContaining("readonly");
        assertThatThrownBy(() -> node.rows("ATTACH ':memory:' AS other"))
                .hasMessageContaining("does not return results");
    }
}
