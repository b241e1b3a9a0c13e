package dev.corrosion.cli.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.corrosion.cli.TestAgent;
import dev.corrosion.cli.TestAgent.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Import stores the right value, or names the cause and writes nothing. */
@Tag("long")
@NullUnmarked
class ImportValuesTests {

    @TempDir
    static Path directory;

    private static TestAgent agent;

    @BeforeAll
    static void start() {
        agent = new TestAgent(directory, """
                CREATE TABLE t (id INTEGER PRIMARY KEY, a TEXT DEFAULT 'd', n INTEGER CHECK (n IS NOT 13), r REAL,
                    m DECIMAL(30, 2), b BOOLEAN, d DATE, u UUID, x, s TIMESTAMP, z TIMESTAMPTZ, h TIME);
                CREATE TABLE dates (id INTEGER PRIMARY KEY, d DATE, e TIMESTAMP);
                CREATE TABLE g (id TEXT PRIMARY KEY, size AS (length(a)), a TEXT);
                """);
    }

    @AfterAll
    static void stop() {
        agent.close();
    }

    @BeforeEach
    void clear() {
        agent.write("DELETE FROM t");
        agent.write("DELETE FROM g");
    }

    private static Result load(String table, String text, String... options) throws IOException {
        Path file = Files.writeString(directory.resolve("rows"), text);
        return agent.run(Stream.concat(Stream.of("import", table, file.toString()), Stream.of(options))
                .toArray(String[]::new));
    }

    static List<Arguments> accepted() {
        return List.of(
                arguments("id,a\n1,\"\"", "a", ""),
                arguments("id,a\n1,", "a", null),
                arguments("\"id\";\"a\"\n\"1\";\"x\"", "a", "x"),
                arguments("\"id\"\t\"a\"\n\"1\"\t\"\"", "a", null),
                arguments("\"id\",\"a\"\n1,\"\"", "a", ""),
                arguments("id;a\n1;5\" disk", "a", "5\" disk"),
                arguments("id, a\n1, \"x, y\"", "a", "x, y"),
                arguments("sep=;\n;id;a\n;1;x", "a", "x"),
                arguments("id,a\r\n1,\"x\r\ny\rz\"\r\n", "a", "x\r\ny\rz"),
                arguments("id;r\n1;1.234,5", "r", 1234.5),
                arguments("id;r\n1;1,234", "r", 1.234),
                arguments("id;r\n1;1.5", "r", 1.5),
                arguments("id\tr\n1\t\u22121\u00A0234,5", "r", -1234.5),
                arguments("id,r\n1,\"1,234.5\"", "r", 1234.5),
                arguments("id,n\n1, ", "n", null),
                arguments("id,n\n1,9007199254740993.0", "n", 9007199254740993L),
                arguments("id,b\n1,TRUE", "b", 1L),
                arguments("id,x\n1,007", "x", "007"),
                arguments("id,a\n1,x,", "a", "x"),
                arguments("id,u\n1,70", "u", 70L),
                arguments("id,r\n1,1.23457E+15", "r", 1.23457e15),
                arguments("id,d\n1,2461465.5", "d", 2461465.5),
                arguments("id;d\n1;14.03.2026", "d", "2026-03-14"),
                arguments("id;d\n1;3/14/2026", "d", "2026-03-14"),
                arguments("id;d\n1;2026/03/14", "d", "2026-03-14"),
                arguments("id;d\n1;2026-3-14", "d", "2026-03-14"),
                arguments("id;d\n1;14 Mar 2026", "d", "2026-03-14"),
                arguments("id;d\n1;14-MAR-2026", "d", "2026-03-14"),
                arguments("id;d\n1;Saturday, March 14th, 2026", "d", "2026-03-14"),
                arguments("id;d\n1;03/03/2026", "d", "2026-03-03"),
                arguments("id;s\n1;14.03.2026 8:30:05,25", "s", "2026-03-14T08:30:05.250000000"),
                arguments("id;s\n1;3/14/2026 12:30 AM", "s", "2026-03-14T00:30:00.000000000"),
                arguments("id;s\n1;Mar 14, 2026, 2:30\u202Fpm", "s", "2026-03-14T14:30:00.000000000"),
                arguments("id;s\n1;Sat, 14 Mar 2026 08:30:00 GMT", "s", "2026-03-14T08:30:00.000000000Z"),
                arguments("id;s\n1;2026/03/14 08:30:01 +0100", "s", "2026-03-14T07:30:01.000000000Z"),
                arguments("id,d\n1,2026-03-14 00:00:00", "d", "2026-03-14"),
                arguments("id;d\n1;14.03.2026 8:30", "d", "2026-03-14"),
                arguments("id,s\n1,2026-03-14 14:30:00.000", "s", "2026-03-14T14:30:00.000000000"),
                arguments("id,s\n1,2026-03-14", "s", "2026-03-14T00:00:00.000000000"),
                arguments("id,s\n1,2026-03-14 14:30:00+02", "s", "2026-03-14T12:30:00.000000000Z"),
                arguments("id,s\n1,\\text:2026-03-14 14:30", "s", "2026-03-14 14:30"),
                arguments("id,z\n1,2026-03-14 14:30:00", "z", "2026-03-14T14:30:00.000000000Z"),
                arguments("id,h\n1,8:30", "h", "08:30:00.000000000"),
                arguments("id,a\n1,2026-03-14 14:30:00", "a", "2026-03-14 14:30:00"),
                arguments(
                        "id,u\n1,{5D2F9C1E-7AB4-4C3D-9E8F-0A1B2C3D4E5F}", "u", "5d2f9c1e-7ab4-4c3d-9e8f-0a1b2c3d4e5f"),
                arguments("id,u\n1,5d2f9c1e7ab44c3d9e8f0a1b2c3d4e5f", "u", "5d2f9c1e-7ab4-4c3d-9e8f-0a1b2c3d4e5f"),
                arguments("id,b\n1,N", "b", 0L),
                arguments("{\"id\":1,\"d\":\"14.03.2026\"}", "d", "2026-03-14"),
                arguments("{\"id\":1,\"a\":true}", "a", "true"),
                arguments("{\"id\":1,\"u\":false}", "u", "false"),
                arguments("{\"id\":1,\"b\":true}", "b", 1L),
                arguments("{\"id\":1,\"a\":1.10}", "a", "1.10"),
                arguments(
                        "{\"id\":1,\"a\":[{\"p\":0.12345678901234567890}]}", "a", "[{\"p\":0.12345678901234567890}]"));
    }

    @ParameterizedTest
    @MethodSource("accepted")
    void storesTheValue(String text, String column, Object expected) throws IOException {
        assertThat(load("t", text).err()).isEqualTo("1 rows imported into t\n");
        assertThat(agent.values("SELECT " + column + " FROM t")).containsExactly(expected);
    }

    static List<Arguments> refused() {
        return List.of(
                arguments("id,a\n1,\"x\n2,y\n", "line 2: a quote is not closed"),
                arguments("id,a\r\n1,\"x\r\n2,\"y\"\r\n", "line 2: a quote is not closed"),
                arguments("id;n\n1;12.000", "line 2: column n: '12.000' may have decimals or thousands"),
                arguments("id;n\n1;12,000", "--decimal"),
                arguments("id,r\n1,\"12,000\"", "--decimal"),
                arguments("id\tr\n1\t12.000\n2\t1,5", "'12.000' may have"),
                arguments("id,n\n1,n/a", "line 2: column n: 'n/a' is not a number"),
                arguments("id,r\n1,NaN", "'NaN' is not a number"),
                arguments("id,r\n1,1e999", "would lose digits"),
                arguments("id,r\n1,9007199254740993", "would lose digits"),
                arguments("id,n\n1,9223372036854775808", "would lose digits"),
                arguments("id,m\n1,12345678901234567.89", "would lose digits"),
                arguments("id,b\n1,maybe", "is not true, false"),
                arguments("id,d\n1,01/02/2027", "line 2: column d: '01/02/2027' may begin with the day or"),
                arguments("id,d\n1,14 Mar 2026\n2,01.02.2026\n3,2026/03/14", "line 3: column d: '01.02.2026' may"),
                arguments("id,d\n1,14/03/2026\n2,03/14/2026", "in line 2 begins with the day, but '03/14/2026'"),
                arguments("id,d\n1,14.03.26", "all digits of the year"),
                arguments("id,d\n1,29.02.2026", "is not a date"),
                arguments("id,d\n1,2028-02-29\n2,2026-02-29", "'2026-02-29' is not a date"),
                arguments("id,d\n1,2026-04-31T10:00:00Z", "is not a date"),
                arguments("id,d\n1,01.02.2026\n2,01.13.2026", "is not a date"),
                arguments("id,d\n1,14.03.2026 13:00 AM", "is not a date"),
                arguments("id,d\n1,14.03.2026 13:00 CST", "is not a date"),
                arguments("id,d\n1,45352", "is not a date"),
                arguments("id,d\n1,01.03", "is not a date"),
                arguments("id,d\n1,2027.10", "is not a date"),
                arguments("id,d\n1,010327", "is not a date"),
                arguments("id,u\n1,0930", "would store '0930' as 930"),
                arguments("{\"id\":1,\"u\":\"12e3\"}", "would store '12e3' as 12000"),
                arguments("id,a\n1.23457E+15,x", "rounded by a spreadsheet"),
                arguments("id;n\n1;4,00638E+12", "rounded by a spreadsheet"),
                arguments("id,r,n\n1,1,5,\n2,2,", "line 2, has 4 fields"),
                arguments("id,r,n\n1,2,\n2,1,5,", "line 3, has 4 fields"),
                arguments("id,a\n,x", "line 2: column id needs a value"),
                arguments("id,a,n\n1,x,1\n2,y", "line 3, has 2 fields"),
                arguments("idd;a\n1;x", "has no column idd"),
                arguments("id,a,A\n1,x,y", "named twice"),
                arguments("a\nx", "the column id is missing"),
                arguments("1,y", "has no header"),
                arguments("", "is empty"),
                arguments("id,n\n1,1\n2,13", "line 3: "),
                arguments("{\"id\":1}\n{\"a\":\"x\"}", "line 2: the column id is missing"),
                arguments("{\"id\":null}", "column id needs a value"),
                arguments("{\"id\":1,\"n\":\"n/a\"}", "is not a number"),
                arguments("{\"id\":1,\"n\":1,\"n\":2}", "named twice"),
                arguments("{\"id\":1,\"a\":\"\\ud800\"}", "surrogate"),
                arguments("{\"id\":1}\n{\"id\":2,\"a\":[1", "line 2, is not valid JSON"),
                arguments("[{\"id\":1}]", "without an array"));
    }

    @ParameterizedTest
    @MethodSource("refused")
    void namesTheCause(String text, String cause) throws IOException {
        Result result = load("t", text);

        assertThat(result.err()).contains(cause);
        assertThat(result.status()).isEqualTo(1);
        assertThat(agent.values("SELECT id FROM t")).isEmpty();
    }

    @Test
    void leavesColumnsThatALineDoesNotName() throws IOException {
        agent.write("INSERT INTO t (id, a, n) VALUES (1, 'one', 1), (2, 'two', 2)");

        load("t", "{\"id\":1,\"a\":\"new\"}\n{\"id\":2,\"n\":8}\n{\"id\":3}");

        assertThat(agent.values("SELECT a, n FROM t ORDER BY id")).containsExactly("new", 1L, "two", 8L, "d", null);
    }

    @Test
    void optionsDecideWhatTheFileDoesNot() throws IOException {
        load("t", "id;n\n1;12.000", "--decimal=comma");
        load("t", "id;n\n2;12.000", "--decimal=point");
        load("t", "id;n\n3;n/a\n1", "--lenient");

        assertThat(agent.values("SELECT n FROM t ORDER BY id")).containsExactly(12000L, 12L, "n/a");
        assertThat(load("t", "id,a\n1,ü", "--encoding=US-ASCII").err()).contains("is not US-ASCII");
    }

    @Test
    void lenientAcceptsDoubtfulRows() throws IOException {
        load("t", "id,u,n\n1,007,1.5E+12,\n2,8,9", "--lenient");

        assertThat(agent.values("SELECT u, n FROM t ORDER BY id")).containsExactly(7L, 1_500_000_000_000L, 8L, 9L);
    }

    @Test
    void exportMentionsThatThereAreNoRows() {
        assertThat(agent.run("export", "t").err()).contains("has no rows");
        agent.write("INSERT INTO t (id) VALUES (1)");
        assertThat(agent.run("export", "t").err()).isEmpty();
    }

    @Test
    void checksTheWholeFileFirst() throws IOException {
        assertThat(load("g", "id,a\n" + "k,x\n".repeat(600) + ",y").err()).contains("line 602: the primary key");
        assertThat(agent.values("SELECT id FROM g")).isEmpty();
    }

    @Test
    void mentionsWhatMayNotBeIntended() throws IOException {
        assertThat(load("g", "k,x\nid,a\nl,y \nid,a").err())
                .contains("above the header", "spaces", "repeats the header");
    }

    @Test
    void readsExportsOfEarlierReleases() throws IOException {
        load("t", "id,a,n,r,m,b,d,u,x\r\n1,\\x00,1.125,Infinity,1.0E20,1,1709251200000,12-ab,\\x0a\r\n");
        load("g", "id,a\r\n,1,x\r\nk,,\r\n");
        load("g", "{\"id\":\"l\",\"size\":2,\"a\":\"yz\"}\n");

        assertThat(agent.values("SELECT id, a, n, r, m, b, d, u, x FROM t"))
                .containsExactly(
                        1L, "\\x00", 1.125, Double.POSITIVE_INFINITY, 1e20, 1L, 1709251200000L, "12-ab", new byte[] {10
                        });
        assertThat(agent.values("SELECT id, a FROM g ORDER BY id")).containsExactly("", "x", "k", null, "l", "yz");
    }

    @Test
    void lastDateDecidesTheOrderOfItsColumn() throws IOException {
        load("dates", "id,d,e\n" + "1,01/02/2026,01/02/2026\n".repeat(600) + "2,14/03/2026,03/14/2026");

        assertThat(agent.values("SELECT d, e FROM dates WHERE id = 1"))
                .containsExactly("2026-02-01", "2026-01-02T00:00:00.000000000");
    }

    @Test
    void contradictoryDatesStayTextWithLenientAndThroughAnExport() throws IOException {
        load("t", "id,d\n1,14/03/2026\n2,03/14/2026\n3,01/02/2026", "--lenient");
        String exported = agent.run("export", "t").out();
        clear();
        load("t", exported);

        assertThat(agent.values("SELECT d FROM t ORDER BY id"))
                .containsExactly("14/03/2026", "03/14/2026", "01/02/2026");
    }
}
