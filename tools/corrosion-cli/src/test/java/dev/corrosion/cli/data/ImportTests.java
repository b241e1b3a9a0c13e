package dev.corrosion.cli.data;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.cli.TestAgent;
import dev.corrosion.cli.TestAgent.Result;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Imports files as people and spreadsheets save them. */
@Tag("medium")
@NullUnmarked
class ImportTests {

    private static final List<Object> EXPECTED = List.of(1L, "milk, \"fresh\"", 1.5, 2L, "Brötchen", 2.0);

    @TempDir
    Path directory;

    private TestAgent agent;

    @BeforeEach
    void start() {
        agent = new TestAgent(directory);
    }

    @AfterEach
    void stop() {
        agent.close();
    }

    private Result load(String text, Charset charset, String... options) throws IOException {
        Path file = directory.resolve("todo.csv");
        Files.writeString(file, text, charset);
        String[] all = new String[options.length + 3];
        all[0] = "import";
        all[1] = "todo";
        all[2] = file.toString();
        System.arraycopy(options, 0, all, 3, options.length);
        return agent.run(all);
    }

    static List<Arguments> files() {
        String plain = "id,title,weight\n1,\"milk, \"\"fresh\"\"\",1.5\n2,Brötchen,2\n";
        String semicolons = "id;title;weight\n1;\"milk, \"\"fresh\"\"\";1,5\n2;Brötchen;2,0\n";
        return List.of(
                Arguments.argumentSet("plain", plain, StandardCharsets.UTF_8),
                Arguments.argumentSet("byte-order mark", "\uFEFF" + plain, StandardCharsets.UTF_8),
                Arguments.argumentSet("line ends of Windows", plain.replace("\n", "\r\n"), StandardCharsets.UTF_8),
                Arguments.argumentSet("no line end at the end", plain.strip(), StandardCharsets.UTF_8),
                Arguments.argumentSet("UTF-16", "\uFEFF" + plain, StandardCharsets.UTF_16LE),
                Arguments.argumentSet("semicolons", semicolons, StandardCharsets.UTF_8),
                Arguments.argumentSet(
                        "tabs",
                        "ID\tTitle\tWeight\n1\t\"milk, \"\"fresh\"\"\"\t1.5\n2\tBrötchen\t2\n",
                        StandardCharsets.UTF_8),
                Arguments.argumentSet(
                        "title above the header", "Shopping list;;\n;;\n" + semicolons, StandardCharsets.UTF_8),
                Arguments.argumentSet(
                        "empty rows and columns", plain.replace("\n", ",\n,,,\n\n"), StandardCharsets.UTF_8),
                Arguments.argumentSet(
                        "JSON lines",
                        "{\"id\":1,\"title\":\"milk, \\\"fresh\\\"\",\"weight\":1.5}\n\n{\"weight\":2,\"id\":2,\"title\":\"Brötchen\"}\n",
                        StandardCharsets.UTF_8));
    }

    @ParameterizedTest
    @MethodSource("files")
    void readsFilesAsPeopleSaveThem(String text, Charset charset) throws IOException {
        Result result = load(text, charset);

        assertThat(result.err()).isEqualTo("2 rows imported into todo\n");
        assertThat(agent.values("SELECT id, title, weight FROM todo ORDER BY id"))
                .isEqualTo(EXPECTED);
    }

    @Test
    void updatesExistingRowsAndKeepsOtherColumns() throws IOException {
        agent.write("INSERT INTO todo (id, title, weight) VALUES (1, 'old', 3)");

        load("id,title\n1,new\n", StandardCharsets.UTF_8);

        assertThat(agent.values("SELECT id, title, weight FROM todo")).containsExactly(1L, "new", 3.0);
    }

    @Test
    void readsOtherEncodingsIfTheyAreNamed() throws IOException {
        Charset windows = Charset.forName("windows-1252");

        assertThat(load("id,title\n1,Brötchen\n", windows).err())
                .contains("is not UTF-8: save it as UTF-8, or name its encoding with --encoding");
        assertThat(load("{\"id\":1}\n".repeat(50_000) + "{\"id\":2,\"title\":\"ö\"}", windows)
                        .err())
                .contains("is not UTF-8");
        assertThat(load("id,title\n1,Baguette\n", StandardCharsets.UTF_16LE).err())
                .contains("looks like UTF-16");
        assertThat(load("\uFEFF\"id\",title\n1,x\n", StandardCharsets.UTF_8, "--encoding=utf-8")
                        .status())
                .isZero();
        assertThat(load("id,title\n1,Brötchen\n", windows, "--encoding=windows-1252")
                        .status())
                .isZero();
        assertThat(agent.values("SELECT title FROM todo")).containsExactly("Brötchen");
    }

    @Test
    void byteOrderMarkWinsOverTheNamedEncoding() throws IOException {
        for (Charset charset : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE, StandardCharsets.UTF_16BE)) {
            String title = "Brötchen in " + charset;
            load("\uFEFFExport\nid,title\n1," + title + "\n", charset, "--encoding=windows-1252");

            assertThat(agent.values("SELECT title FROM todo")).containsExactly(title);
        }
    }

    @Test
    void namesLineOfError() throws IOException {
        assertThat(load("id,title,colour\n1,a,red\n", StandardCharsets.UTF_8).err())
                .contains("line 1: the table todo has no column colour; it has id, title, weight, data");
        assertThat(load("id,title\n1,a\n\n2,b,c\n", StandardCharsets.UTF_8).err())
                .contains("line 4, has 3 fields, but the header has 2");
        assertThat(load("id,title\n1,a\nx,b\n", StandardCharsets.UTF_8).err())
                .contains("line 3: ")
                .contains("0 rows before it were imported");
        assertThat(load("{\"id\":1}\n{\"id\":2,\"colour\":1}\n", StandardCharsets.UTF_8)
                        .err())
                .contains("line 2: the table todo has no column colour");
        assertThat(agent.values("SELECT count(*) FROM todo")).containsExactly(0L);
    }

    @Test
    void exportsWhatCanBeImported() throws IOException {
        agent.write("INSERT INTO todo VALUES (1, 'a;b' || char(10) || '\"', 1.25, x'0aff'), (2, '', NULL, NULL)");
        List<Object> all = agent.values("SELECT id, title, weight, hex(data) FROM todo ORDER BY id");

        for (String format : List.of("--csv", "--json")) {
            String text = agent.run("export", "todo", format).out();
            agent.write("DELETE FROM todo");
            assertThat(load(text, StandardCharsets.UTF_8).err()).isEqualTo("2 rows imported into todo\n");
            assertThat(agent.values("SELECT id, title, weight, hex(data) FROM todo ORDER BY id"))
                    .isEqualTo(all);
        }
    }

    @Test
    void writesLargeFilesInSeveralTransactions() throws IOException {
        StringBuilder text = new StringBuilder("id,title\n");
        for (int i = 0; i < 1200; i++) {
            text.append(i).append(",title\n");
        }

        assertThat(load(text.toString(), StandardCharsets.UTF_8).err()).isEqualTo("1200 rows imported into todo\n");
        assertThat(agent.values("SELECT count(DISTINCT db_version) FROM corrosion_changes"))
                .containsExactly(3L);
    }
}
