package dev.corrosion.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.Statement;
import dev.corrosion.SubscriptionEvent;
import dev.corrosion.SubscriptionEvent.EndOfQuery;
import dev.corrosion.SubscriptionEvent.RowChange;
import dev.corrosion.SubscriptionLimits;
import dev.corrosion.SubscriptionOptions;
import dev.corrosion.sql.PlainSql;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** No file of a stopped node has a value that was deleted or overwritten. */
class DeletedContentTest {

    private static final String GONE = "Quillfeather";

    private final Path directory;
    private final TestCluster cluster;

    DeletedContentTest(@TempDir Path directory) {
        this.directory = directory;
        this.cluster = new TestCluster(directory);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void neitherTheWriterNorItsPeerNorABackupHasIt() throws IOException {
        Corrosion a = cluster.start("a");
        Corrosion b = cluster.start("b");
        insert(a);
        TestCluster.awaitSame(a, b);

        erase(a);
        TestCluster.awaitSame(a, b);
        b.backup(directory.resolve("backup.db"));
        cluster.close();

        assertThat(filesWith(GONE)).isEmpty();
        assertThat(filesWith("Stayer")).hasSize(3);
    }

    @Test
    void transactionThatIsOpenAtTheStopKeepsNoWal() throws Exception {
        Corrosion node = cluster.start("a");
        insert(node);
        try (Connection reader = node.dataSource().getConnection()) {
            reader.setReadOnly(true);
            reader.setAutoCommit(false);
            assertThat(PlainSql.number(reader, "SELECT count(*) FROM todo")).isEqualTo(4);

            erase(node);
            cluster.stop(node);

            assertThat(filesWith(GONE)).isEmpty();
        }
    }

    /** A node that is killed never comes to its stop. */
    @Test
    void checkpointOfARunningNodeOverwritesSmallValues() throws Exception {
        Corrosion node = cluster.start("a");
        insert(node, 1);
        erase(node);

        try (Connection other = DriverManager.getConnection("jdbc:sqlite:" + cluster.database("a"))) {
            await().until(() -> PlainSql.number(other, "PRAGMA wal_checkpoint(FULL)") == 0);
        }

        assertThat(Files.readString(cluster.database("a"), StandardCharsets.ISO_8859_1))
                .matches(content -> content.contains("Stayer") && !content.contains(GONE), "has only what stays");
    }

    @Test
    @Tag("medium")
    void journalDropsTheLastChangeOfAQuietQuery() throws Exception {
        Duration brief = Duration.ofMillis(1);
        Corrosion node = cluster.start(cluster.options("a", TestCluster.NO_SECRET)
                .subscriptions(SubscriptionLimits.builder()
                        .age(brief)
                        .journalAge(brief)
                        .build()));
        insert(node);
        List<SubscriptionEvent> events = new CopyOnWriteArrayList<>();
        node.subscribe(Statement.of("SELECT id, title FROM todo"), SubscriptionOptions.DEFAULT.durable())
                .subscribe(events::add);
        await().until(() -> events.stream().anyMatch(EndOfQuery.class::isInstance));

        erase(node);
        await().until(() -> events.stream().anyMatch(RowChange.class::isInstance));
        await().until(() -> changesInJournal() == 0);
        cluster.stop(node);

        assertThat(filesWith(GONE)).isEmpty();
        assertThat(filesWith("Stayer")).hasSize(2);
    }

    private long changesInJournal() throws SQLException {
        try (Connection journal =
                DriverManager.getConnection("jdbc:sqlite:" + cluster.database("a") + "-subscriptions")) {
            return PlainSql.number(journal, "SELECT count(*) FROM change");
        }
    }

    private static void insert(Corrosion node) {
        insert(node, 3000);
    }

    private static void insert(Corrosion node, int repeats) {
        node.write(Statement.of(
                "INSERT INTO todo (id, title) VALUES ('small', ?1), ('changed', ?1), ('large', ?2), ('stays', 'Stayer')",
                "Zara " + GONE + " of a long family name",
                GONE.repeat(repeats)));
    }

    private static void erase(Corrosion node) {
        node.write(
                Statement.of("DELETE FROM todo WHERE id IN ('small', 'large')"),
                Statement.of("UPDATE todo SET title = NULL WHERE id = 'changed'"));
    }

    private List<Path> filesWith(String text) throws IOException {
        List<Path> found = new ArrayList<>();
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path file : all.filter(path -> path.toFile().length() > 0 && Files.isRegularFile(path))
                    .toList()) {
                if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(text)) {
                    found.add(file);
                }
            }
        }
        return found;
    }
}
