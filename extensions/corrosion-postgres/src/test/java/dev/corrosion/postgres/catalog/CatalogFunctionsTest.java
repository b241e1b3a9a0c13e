package dev.corrosion.postgres.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.sql.SQLException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The expected values are those of a PostgreSQL server, except for names of this test. */
class CatalogFunctionsTest {

    private static NodeDatabase node;

    @BeforeAll
    static void create(@TempDir Path directory) throws SQLException {
        node = new NodeDatabase(
                directory,
                "CREATE TABLE \"Mixed case\" (id INTEGER PRIMARY KEY)",
                "CREATE TABLE t (a TEXT PRIMARY KEY)");
    }

    @AfterAll
    static void close() {
        node.close();
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '`', textBlock = """
            format_type(1043, 24); character varying(20)
            format_type(1700, 655366); numeric(10,2)
            format_type(1184, 3); timestamp(3) with time zone
            format_type(1007, NULL); integer[]
            format_type(18, -1); "char"
            format_type(99999, -1); ???
            pg_regtype('pg_catalog.int4'); 23
            pg_regtype('timestamp with time zone'); 1184
            pg_regtype('varchar(10)[]'); 1015
            pg_regtype(1009); text[]
            pg_regclass('pg_class'); 1259
            pg_regclass('1259'); 1259
            pg_regclass(1259); pg_class
            pg_regclass(pg_regclass('"Mixed case"')); "Mixed case"
            pg_regclass(pg_regclass('public.t')); t
            pg_regclass(pg_regclass('information_schema.tables')); information_schema.tables
            to_regclass('missing'); -
            regclassout(pg_regclass('t')); t
            regclassout('t'); t
            regtypeout(pg_regtype('int4')); integer
            regprocout(750); array_in
            pg_regproc('pg_catalog.array_in'); 750
            pg_regnamespace(2200); public
            pg_regnamespace('pg_catalog'); 11
            pg_regrole(10); alice
            pg_table_is_visible(1259); 1
            pg_table_is_visible(pg_regclass('information_schema.tables')); 0
            pg_get_function_arguments(pg_regproc('replace')); text, text, text
            pg_get_function_result(750); anyarray
            quote_ident('plain_1'); plain_1
            quote_ident('Select'); "Select"
            quote_ident('select'); "select"
            quote_ident('a"b'); "a""b"
            pg_size_pretty(10239); 10239 bytes
            pg_size_pretty(10240); 10 kB
            pg_size_pretty(1572864); 1536 kB
            pg_size_pretty(123456789); 118 MB
            pg_regex('orders', '^(ord.*)$'); 1
            pg_regex('Orders', '^(ord.*)$'); 0
            pg_iregex('Orders', '^(ord.*)$'); 1
            pg_regex('a1', '^[[:alpha:]][[:digit:]]$'); 1
            pg_regex(NULL, 'a'); -
            current_schemas(1); ["pg_catalog","public"]
            current_setting('server_version_num'); 170000
            current_setting('timezone'); UTC
            current_setting('no.such', 1); -
            has_table_privilege('t', 'SELECT'); 1
            pg_encoding_to_char(6); UTF8
            """)
    void returnsWhatPostgresReturns(String expression, String expected) throws SQLException {
        assertThat(node.rows("SELECT " + expression)).containsExactly(expected);
    }

    @Test
    void reportsUnknownNames() {
        assertThatThrownBy(() -> node.rows("SELECT pg_regclass('missing')"))
                .hasMessageContaining("relation \"missing\" does not exist");
        assertThatThrownBy(() -> node.rows("SELECT current_setting('no.such')"))
                .hasMessageContaining("unknown setting \"no.such\"");
    }

    @Test
    void limitsRegularExpressions() {
        assertThatThrownBy(() -> node.rows("SELECT pg_regex('" + "a".repeat(200) + "', '(.*)(.*)(.*)(.*)(.*)\\1x')"))
                .hasMessageContaining("takes too long");
    }
}
