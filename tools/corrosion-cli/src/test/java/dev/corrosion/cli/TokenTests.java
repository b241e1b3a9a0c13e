package dev.corrosion.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.cli.TestAgent.Result;
import dev.corrosion.http.HttpApiLimits;
import dev.corrosion.http.HttpApiOptions;
import dev.corrosion.internal.access.AccessToken;
import dev.corrosion.internal.access.Scope;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands with tokens that are restricted to a table or a scope. */
@NullUnmarked
class TokenTests {

    private static final String TODO = "todo-0123456789abcdef";
    private static final String WRITER = "writer-0123456789abcdef";

    @TempDir
    static Path directory;

    private static TestAgent agent;

    @BeforeAll
    static void start() {
        agent = new TestAgent(
                directory,
                "",
                new HttpApiOptions(
                        List.of(
                                new AccessToken("todo", TODO, Set.of(Scope.READ, Scope.WRITE), Set.of("todo")),
                                new AccessToken("writer", WRITER, Set.of(Scope.WRITE), Set.of())),
                        true,
                        HttpApiLimits.DEFAULT));
    }

    @AfterAll
    static void stop() {
        agent.close();
    }

    @BeforeEach
    void fill() {
        agent.write("REPLACE INTO todo (id, title) VALUES (1, 'xyzzy')");
    }

    @Test
    void exportsAndImportsWhatTheTokenPermits() throws IOException {
        Path file = Files.writeString(
                directory.resolve("todo.csv"),
                agent.run("export", "todo", "--token", TODO).out());
        for (String token : List.of(TODO, WRITER)) {
            agent.write("DELETE FROM todo");
            assertThat(agent.run("import", "todo", file.toString(), "--token", token)
                            .err())
                    .isEqualTo("1 rows imported into todo\n");
            assertThat(agent.values("SELECT title FROM todo")).containsExactly("xyzzy");
        }
        assertThat(agent.run("import", "config", file.toString(), "--token", TODO)
                        .err())
                .contains("no access to table config");
        assertThat(agent.run("export", "todo", "--token", WRITER).err()).contains("lacks the scope read");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "DELETE FROM todo returning title",
                "UPDATE todo SET weight = 1 RETURNING*",
                "INSERT INTO todo (id) VALUES (2) RETURNING (SELECT max(title) FROM todo)",
                "WITH t AS (SELECT title FROM todo) SELECT * FROM t",
                "WITH replace AS (SELECT 1) VALUES ((SELECT title FROM todo))"
            })
    void writeReturnsNoRowsWithoutTheScopeRead(String sql) {
        Result result = agent.run("exec", sql, "--token", WRITER);

        assertThat(result.out()).isEmpty();
        assertThat(result.err()).contains("lacks the scope read");
        assertThat(agent.values("SELECT title, weight FROM todo")).containsExactly("xyzzy", null);
    }

    @Test
    void permitsOtherWrites() {
        assertThat(agent.run("exec", "WITH t AS (SELECT 1) UPDATE todo SET title = 'RETURNING'", "--token", WRITER)
                        .status())
                .isZero();
        assertThat(agent.run("exec", "DELETE FROM todo RETURNING title", "--token", TODO)
                        .out())
                .contains("RETURNING");
    }
}
