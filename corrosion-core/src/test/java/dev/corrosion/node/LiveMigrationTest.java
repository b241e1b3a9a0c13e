package dev.corrosion.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions.SchemaSource;
import dev.corrosion.Row;
import dev.corrosion.SchemaException;
import dev.corrosion.Statement;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.Disposable;

/** Tests that nodes migrate to another schema while they run and replicate. */
class LiveMigrationTest {

    private static final List<SchemaSource> WITH_NOTES = List.of(new SchemaSource(
            "new",
            "CREATE TABLE todo (id TEXT PRIMARY KEY, title TEXT, done INTEGER NOT NULL DEFAULT 0, due TEXT);"
                    + "CREATE TABLE label (todo_id TEXT NOT NULL, name TEXT NOT NULL, PRIMARY KEY (todo_id, name));"
                    + "CREATE TABLE note (id TEXT PRIMARY KEY, text TEXT);"
                    + "CREATE VIEW due_today AS SELECT id FROM todo WHERE due = 'today';"));

    private final Path directory;

    LiveMigrationTest(@TempDir Path directory) {
        this.directory = directory;
    }

    private static List<Object> values(Corrosion node, String sql) {
        return node.query(Statement.of(sql)).stream().map(row -> row.get(0)).toList();
    }

    @Test
    void replicatesNewTablesAndColumnsAsSoonAsNodesHaveThem() {
        try (TestCluster cluster = new TestCluster(directory)) {
            Corrosion first = cluster.start("first");
            Corrosion second = cluster.start("second");
            first.write(Statement.of("INSERT INTO todo (id, title) VALUES ('1', 'old')"));
            await().until(() -> values(second, "SELECT title FROM todo").equals(List.of("old")));
            List<Row> seen = new CopyOnWriteArrayList<>();
            Disposable subscription = first.live(Statement.of("SELECT id, title FROM todo ORDER BY id"))
                    .subscribe(rows -> {
                        seen.clear();
                        seen.addAll(rows);
                    });

            assertThat(first.migrate(WITH_NOTES, false).toString())
                    .contains("add the column due to the table todo")
                    .contains("create the table note")
                    .contains("create the view due_today");
            first.write(
                    Statement.of("INSERT INTO todo (id, title, due) VALUES ('2', 'new', 'today')"),
                    Statement.of("INSERT INTO note VALUES ('n', 'text')"));
            await().until(() ->
                    values(second, "SELECT title FROM todo ORDER BY id").equals(List.of("old", "new")));
            second.migrate(WITH_NOTES, false);

            assertThat(values(second, "SELECT text FROM note")).containsExactly("text");
            assertThat(values(second, "SELECT id FROM due_today")).containsExactly("2");
            await().until(() -> seen.size() == 2);
            subscription.dispose();
            second.write(Statement.of("UPDATE note SET text = 'changed'"));
            await().until(() -> values(first, "SELECT text FROM note").equals(List.of("changed")));
            assertThat(first.migrate(WITH_NOTES, false).isEmpty()).isTrue();
        }
    }

    @Test
    void changesNothingIfSchemaIsInvalid() {
        try (TestCluster cluster = new TestCluster(directory)) {
            Corrosion node = cluster.start("node");
            node.write(Statement.of("INSERT INTO todo (id, title) VALUES ('1', 'kept')"));
            List<SchemaSource> invalid =
                    List.of(new SchemaSource("broken.sql", "CREATE TABLE a (id TEXT PRIMARY KEY);\nCREATE TABEL b;"));
            List<SchemaSource> otherTitle =
                    List.of(new SchemaSource("new", "CREATE TABLE todo (id TEXT PRIMARY KEY, title INT)"));
            List<SchemaSource> withoutTitle =
                    List.of(new SchemaSource("new", "CREATE TABLE todo (id TEXT PRIMARY KEY)"));

            assertThatThrownBy(() -> node.migrate(invalid, false))
                    .isInstanceOf(SchemaException.class)
                    .hasMessageContaining("broken.sql, line 2");
            assertThatThrownBy(() -> node.migrate(otherTitle, false))
                    .isInstanceOf(SchemaException.class)
                    .hasMessageContaining("title");

            assertThat(values(node, "SELECT title FROM todo")).containsExactly("kept");
            assertThat(node.status().tables()).containsExactlyInAnyOrder("todo", "label");
            node.write(Statement.of("INSERT INTO todo (id, title) VALUES ('2', 'written')"));
            assertThat(node.migrate(withoutTitle, true).isDestructive()).isTrue();
            assertThat(values(node, "SELECT count(*) FROM todo")).containsExactly(2L);
        }
    }
}
