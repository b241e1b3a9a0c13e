package dev.corrosion.postgres.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.Statement;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyIn;
import org.postgresql.copy.CopyManager;

/** Tests COPY with PostgreSQL's JDBC driver. */
@NullUnmarked
class CopyTests {

    @TempDir
    static Path directory;

    private static TestNode node;

    @BeforeAll
    static void start() {
        node = TestNode.start(directory);
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @BeforeEach
    void clear() {
        node.corrosion.write(Statement.of("DELETE FROM todo"));
    }

    private static CopyManager copy(Connection connection) throws SQLException {
        return connection.unwrap(PGConnection.class).getCopyAPI();
    }

    private static Object rows(String aggregate) {
        return node.corrosion
                .query(Statement.of("SELECT " + aggregate + " FROM todo"))
                .get(0)
                .values()
                .get(0);
    }

    @Test
    void copiesTextInAndOut() throws SQLException, IOException {
        StringBuilder data = new StringBuilder();
        for (int i = 1; i <= 20_000; i++) {
            data.append(i).append("\ttitle\\t").append(i).append(i % 2 == 0 ? "\t\\N\n" : "\t0.5\n");
        }
        try (Connection connection = node.connect()) {
            long count = copy(connection)
                    .copyIn("COPY todo (id, title, weight) FROM STDIN", new StringReader(data.toString()));

            assertThat(count).isEqualTo(20_000);
            assertThat(rows("sum(weight)")).isEqualTo(5000.0);
            assertThat(rows("max(title)")).isEqualTo("title\t9999");

            StringWriter out = new StringWriter();
            count = copy(connection).copyOut("COPY (SELECT id, title, weight FROM todo ORDER BY id) TO STDOUT", out);
            assertThat(count).isEqualTo(20_000);
            assertThat(out.toString()).isEqualTo(data.toString());
        }
    }

    @Test
    void copiesCsvWithHeader() throws SQLException, IOException {
        String data = "id,title,weight\n1,\"a, \"\"b\"\"\",1.5\n2,\"\",\n";
        try (Connection connection = node.connect()) {
            copy(connection)
                    .copyIn("COPY todo (id, title, weight) FROM STDIN (FORMAT csv, HEADER)", new StringReader(data));
            StringWriter out = new StringWriter();
            copy(connection)
                    .copyOut(
                            "COPY (SELECT id, title, weight FROM todo ORDER BY id) TO STDOUT (FORMAT csv, HEADER)",
                            out);

            assertThat(out.toString()).isEqualTo(data);
        }
    }

    @Test
    void copiesBinary() throws SQLException, IOException {
        node.corrosion.write(
                Statement.of("INSERT INTO todo (id, title, weight) VALUES (1, 'brëad', 2.5)"),
                Statement.of("INSERT INTO todo (id, title) VALUES (4000000000, '')"));
        try (Connection connection = node.connect()) {
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            copy(connection)
                    .copyOut("COPY (SELECT id, title, weight FROM todo ORDER BY id) TO STDOUT (FORMAT binary)", out);
            node.corrosion.write(Statement.of("DELETE FROM todo"));
            long count = copy(connection)
                    .copyIn(
                            "COPY todo (id, title, weight) FROM STDIN (FORMAT binary)",
                            new ByteArrayInputStream(out.toByteArray()));

            assertThat(count).isEqualTo(2);
            assertThat(rows("group_concat(id || title || ifnull(weight, '-'), ' ' ORDER BY id)"))
                    .isEqualTo("1brëad2.5 4000000000-");
        }
    }

    @Test
    void errorWritesNothingAndConnectionContinues() throws SQLException {
        try (Connection connection = node.connect()) {
            String command = "COPY todo (id, title) FROM STDIN";
            assertThatThrownBy(() -> copy(connection).copyIn(command, new StringReader("1\ta\nx\tb\n")))
                    .isInstanceOfSatisfying(
                            SQLException.class, e -> assertThat(e.getSQLState()).isEqualTo("22P02"))
                    .hasMessageContaining("row 2, column 1");
            assertThatThrownBy(() -> copy(connection).copyIn(command, new StringReader("1\ta\n2\n")))
                    .hasMessageContaining("no value for column 2, row 2");
            assertThatThrownBy(() -> copy(connection).copyIn(command, new StringReader("1\ta\n1\tb\n")))
                    .isInstanceOfSatisfying(
                            SQLException.class, e -> assertThat(e.getSQLState()).isEqualTo("23505"));

            CopyIn cancelled = copy(connection).copyIn(command);
            byte[] row = "3\tc\n".getBytes(java.nio.charset.StandardCharsets.UTF_8);
            cancelled.writeToCopy(row, 0, row.length);
            cancelled.cancelCopy();

            assertThat(connection.isValid(5)).isTrue();
            assertThat(rows("count(*)")).isEqualTo(0L);
        }
    }

    @Test
    void waitingForDataDoesNotBlockWriters() throws SQLException {
        try (Connection connection = node.connect()) {
            CopyIn copying = copy(connection).copyIn("COPY todo (id, title) FROM STDIN");
            byte[] row = "3\tc\n".getBytes(java.nio.charset.StandardCharsets.UTF_8);
            copying.writeToCopy(row, 0, row.length);
            copying.flushCopy();

            node.corrosion.write(Statement.of("INSERT INTO todo (id) VALUES (1)"));

            assertThat(copying.endCopy()).isEqualTo(1);
            assertThat(rows("count(*)")).isEqualTo(2L);
        }
    }
}
