package dev.corrosion.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Row;
import dev.corrosion.build.Project;
import dev.corrosion.test.TestCluster;
import dev.corrosion.test.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs each example of docs/guides/conflicts.md on two nodes that are cut off from each other. */
@Tag("long")
class ConflictExamplesTests {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private static final Pattern SQL_BLOCK = Pattern.compile("```sql\n([^`]*)```");

    /** A heading, the block below it, and the table that follows the block. */
    private static final Pattern EXAMPLE = Pattern.compile("""
            (?m)^#+ (.*)
            (?:(?!#|```).*
            )*```sql
            ([^`]*)-- On node A
            ([^`]*)-- On node B
            ([^`]*)-- On both nodes.*
            ([^`]*);
            ```

            ((?:\\|.*
            )+)""");

    /**
     * An example of the page.
     *
     * @param before tables and rows that both nodes have before the partition
     * @param result lines of the table on the page, without the line below its head
     */
    record Example(List<String> before, List<String> onA, List<String> onB, String query, List<String> result) {}

    static List<Named<Example>> examples() throws IOException {
        String page = Files.readString(Project.ROOT.resolve("docs/guides/conflicts.md"))
                .replace("\r\n", "\n");
        List<MatchResult> blocks = SQL_BLOCK.matcher(page).results().toList();
        String common = blocks.get(0).group(1);
        List<Named<Example>> examples = EXAMPLE.matcher(page)
                .results()
                .map(match -> Named.of(match.group(1), example(common, match)))
                .toList();
        assertThat(examples).as("an example for each block but the first").hasSize(blocks.size() - 1);
        return examples;
    }

    private static Example example(String common, MatchResult match) {
        return new Example(
                statements(common + match.group(2)),
                statements(match.group(3)),
                statements(match.group(4)),
                match.group(5),
                match.group(6).lines().filter(line -> !line.startsWith("| ---")).toList());
    }

    private static List<String> statements(String sql) {
        return List.of(sql.split(";", -1)).stream()
                .map(String::strip)
                .filter(statement -> !statement.isEmpty())
                .toList();
    }

    @ParameterizedTest
    @MethodSource("examples")
    void bothNodesEndWithTheResultOfThePage(Example example) {
        String schema = example.before().stream()
                .filter(sql -> sql.startsWith("CREATE"))
                .collect(Collectors.joining(";\n"));
        try (TestCluster cluster = TestCluster.of(2).schema(schema).start()) {
            TestNode a = cluster.node(0);
            TestNode b = cluster.node(1);
            example.before().stream().filter(sql -> !sql.startsWith("CREATE")).forEach(a::write);
            cluster.awaitConverged(TIMEOUT);
            List<String> start = table(b, example.query());

            cluster.isolate(b);
            example.onA().forEach(a::write);
            long written = System.currentTimeMillis();
            await("a later time for B's writes").until(() -> System.currentTimeMillis() > written);
            assertThat(table(b, example.query())).as("B during the partition").isEqualTo(start);
            example.onB().forEach(b::write);
            assertThat(table(b, example.query())).as("B during the partition").isNotEqualTo(table(a, example.query()));

            cluster.heal();
            cluster.awaitConverged(TIMEOUT);

            assertThat(table(a, example.query())).isEqualTo(example.result());
            assertThat(table(b, example.query())).isEqualTo(example.result());
        }
    }

    /** Returns the result of a query as the page shows it. */
    private static List<String> table(TestNode node, String query) {
        List<String> lines = new ArrayList<>();
        for (Row row : node.query(query)) {
            if (lines.isEmpty()) {
                lines.add(line(row.columns()));
            }
            lines.add(line(row.values()));
        }
        return lines;
    }

    private static String line(List<?> cells) {
        return cells.stream().map(String::valueOf).collect(Collectors.joining(" | ", "| ", " |"));
    }
}
