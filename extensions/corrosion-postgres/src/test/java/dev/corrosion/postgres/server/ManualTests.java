package dev.corrosion.postgres.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.corrosion.build.Project;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The server accepts the statements that the manual shows, one on each line. */
class ManualTests {

    private static final Pattern BLOCK = Pattern.compile("(?s)```pgsql\n(.*?)```");

    private static final String SCHEMA = """
            CREATE TABLE todo (id TEXT PRIMARY KEY, title TEXT);
            CREATE TABLE todos (id UUID PRIMARY KEY, title TEXT, due TIMESTAMP);
            """;

    @ParameterizedTest
    @ValueSource(strings = {"docs/guides/postgres.md", "docs/reference/postgres-sql.md"})
    void preparesEachExample(String page, @TempDir Path directory) throws IOException, SQLException {
        List<String> statements = BLOCK.matcher(Files.readString(Project.ROOT.resolve(page)))
                .results()
                .flatMap(block -> block.group(1).lines())
                .filter(line -> !line.startsWith("--"))
                .toList();
        assertThat(statements).isNotEmpty();
        try (TestNode node = new TestNode(directory, PostgresOptions.local(0), SCHEMA);
                Connection connection = node.connect()) {
            for (String sql : statements) {
                try (PreparedStatement statement = connection.prepareStatement(sql.replace("$1", "?"))) {
                    assertThatCode(statement::getParameterMetaData).as(sql).doesNotThrowAnyException();
                }
            }
        }
    }
}
