package dev.corrosion.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.cli.TestAgent.Result;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** A spreadsheet runs no cell of a CSV file, and an import undoes what that takes. */
@NullUnmarked
class FormulaTests {

    @TempDir
    static Path directory;

    private static TestAgent agent;

    @BeforeAll
    static void start() {
        agent = new TestAgent(directory, """
                CREATE TABLE cells (id INTEGER NOT NULL PRIMARY KEY, title TEXT, amount NUMERIC);
                CREATE TABLE names ("=a" TEXT NOT NULL PRIMARY KEY, "'=a" TEXT, " @b" TEXT, "'-c" TEXT);""");
    }

    @AfterAll
    static void stop() {
        agent.close();
    }

    @BeforeEach
    void empty() {
        agent.write("DELETE FROM cells");
        agent.write("DELETE FROM names");
    }

    private static Result load(String table, String text) throws IOException {
        Result result = agent.run(
                "import",
                table,
                Files.writeString(directory.resolve("rows.csv"), text).toString());
        assertThat(result.status()).as(result.err()).isZero();
        return result;
    }

    static List<Arguments> texts() {
        return List.of(
                Arguments.of("=1+1", "'=1+1"),
                Arguments.of("@SUM(1;1)", "\"'@SUM(1;1)\""),
                Arguments.of("+1+1", "'+1+1"),
                Arguments.of("-1+1", "'-1+1"),
                Arguments.of("=HYPERLINK(\"a\",A1)", "\"'=HYPERLINK(\"\"a\"\",A1)\""),
                Arguments.of("\t=1", "\"'\t=1\""),
                Arguments.of("\r=1", "\"'\r=1\""),
                Arguments.of(" =1", "\"' =1\""),
                Arguments.of("＝1", "'＝1"),
                Arguments.of("a;=1", "\"a;=1\""),
                Arguments.of("a\t=1", "\"a\t=1\""),
                Arguments.of("'=1", "''=1"),
                Arguments.of("''@a", "'''@a"),
                Arguments.of("'tis", "'tis"),
                Arguments.of("'", "'"),
                Arguments.of("'-5", "'-5"),
                Arguments.of("-5", "-5"),
                Arguments.of("1-1", "1-1"));
    }

    @ParameterizedTest
    @MethodSource("texts")
    void writesTextAsTextAndReadsItBack(String text, String field) throws IOException {
        agent.write("INSERT INTO cells VALUES (-1, ?, -1.5e-7)", text);
        String file = "id,title,amount\r\n-1," + field + ",-1.5E-7\r\n";

        assertThat(agent.run("export", "cells").out()).isEqualTo(file);
        assertThat(agent.run("query", "--csv", "SELECT * FROM cells").out()).isEqualTo(file);

        empty();
        load("cells", file);
        assertThat(agent.values("SELECT * FROM cells")).containsExactly(-1L, text, -1.5e-7);
    }

    @Test
    void guardsTheHeader() throws IOException {
        agent.write("INSERT INTO names VALUES ('', '', '', '')");
        String file = "'=a,''=a,\"' @b\",''-c\r\n\"\",\"\",\"\",\"\"\r\n";

        assertThat(agent.run("export", "names").out()).isEqualTo(file);
        assertThat(agent.run("query", "--csv", "SELECT * FROM names").out()).isEqualTo(file);

        empty();
        load("names", file);
        load("names", "=a,'-c\nkey,value\n");
        assertThat(agent.values("SELECT * FROM names ORDER BY 1"))
                .containsExactly("", "", "", "", "key", null, null, "value");
    }

    @Test
    void guardsNegativeInfinityWhichIsNoNumberToASpreadsheet() throws IOException {
        agent.write("INSERT INTO cells VALUES (1, NULL, -9e999)");
        String file = agent.run("export", "cells").out();
        empty();

        load("cells", file);

        assertThat(file).endsWith("1,,'-Infinity\r\n");
        assertThat(agent.values("SELECT amount FROM cells")).containsExactly(Double.NEGATIVE_INFINITY);
    }

    @ParameterizedTest
    @ValueSource(strings = {"=1+1", "-", "+49 30 1234", "@ann", "'007", "'-7", "'quoted'", "''"})
    void importsOtherTextsAsTheyAre(String text) throws IOException {
        assertThat(load("cells", "id;title\n1;" + text + "\n").err()).doesNotContain("Note");

        assertThat(agent.values("SELECT title FROM cells")).containsExactly(text);
    }

    @Test
    void readsAnExportThatASpreadsheetHasSavedAndSaysWhatItRemoves() throws IOException {
        Result result = load("cells", "\"id\";\"title\"\n\"1\";\"'+49 30 1234\"\n");

        assertThat(agent.values("SELECT title FROM cells")).containsExactly("+49 30 1234");
        assertThat(result.err()).contains("apostrophe", "line 2");
    }

    @Test
    void guardsTheRowsOfWatch() throws InterruptedException {
        agent.write("INSERT INTO cells VALUES (-1, '=1', NULL)");
        StringWriter out = new StringWriter();
        CommandLine line =
                CorrosionCommand.create().setOut(new PrintWriter(out)).setErr(new PrintWriter(Writer.nullWriter()));
        Thread watch =
                new Thread(() -> line.execute("watch", "--agent=" + agent.address(), "--csv", "SELECT * FROM cells"));
        watch.start();
        await().until(() -> out.toString().endsWith("\n"));
        watch.interrupt();
        watch.join();

        assertThat(out.toString()).startsWith("insert,\"-1\",\"'=1\",");
    }

    @Test
    void leavesJsonAlone() throws IOException {
        agent.write("INSERT INTO cells (id, title) VALUES (1, '=1'), (2, '''=1')");
        String file = agent.run("export", "cells", "--json").out();
        empty();

        agent.run(
                "import",
                "cells",
                Files.writeString(directory.resolve("rows.json"), file).toString());

        assertThat(file).contains("\"=1\"", "\"'=1\"");
        assertThat(agent.values("SELECT title FROM cells ORDER BY id")).containsExactly("=1", "'=1");
    }
}
