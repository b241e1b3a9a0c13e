package dev.corrosion.spring.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Statement;
import dev.corrosion.SyncState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node deletes only the backups from which the data of its cluster descends. */
@Tag("medium")
class BackupRotationTests {

    private static final int KEEP = 2;

    private final Path directory;
    private final BackupDirectory backups;
    private final List<Corrosion> nodes = new ArrayList<>();
    private Instant now = Instant.parse("2027-03-01T12:00:00Z");
    private int rows;

    BackupRotationTests(@TempDir Path directory) {
        this.directory = directory;
        this.backups = new BackupDirectory(directory.resolve("backups"));
        backups.create();
    }

    @AfterEach
    void close() {
        nodes.forEach(Corrosion::close);
    }

    private Path nextDatabase() {
        return directory.resolve("node" + nodes.size()).resolve("corrosion.db");
    }

    private CorrosionOptions.Builder options() {
        return CorrosionOptions.builder()
                .database(nextDatabase())
                .schema("CREATE TABLE orders (id INTEGER PRIMARY KEY NOT NULL);")
                .port(0);
    }

    private Corrosion open(CorrosionOptions.Builder options) {
        Corrosion node = Corrosion.open(options.build());
        nodes.add(node);
        return node;
    }

    private Corrosion join(Corrosion seed) {
        Corrosion node = open(options()
                .bootstrap(List.of("127.0.0.1:" + seed.status().address().getPort())));
        Stream.of(seed, node).forEach(BackupRotationTests::awaitCurrent);
        return node;
    }

    private static void awaitCurrent(Corrosion node) {
        await().until(() -> node.syncState().phase() == SyncState.Phase.CURRENT);
    }

    private Corrosion restore(Path backup, boolean keepsIdentity) throws IOException {
        Files.createDirectories(nextDatabase().getParent());
        Files.copy(backup, nextDatabase());
        Corrosion restored = open(options().keepIdentity(keepsIdentity));
        join(restored);
        return restored;
    }

    private void write(Corrosion node) {
        node.write(Statement.of("INSERT INTO orders VALUES (?)", ++rows));
    }

    private void check(Corrosion node) {
        new BackupSchedule(
                        node,
                        new BackupProperties(backups.path(), "@daily", KEEP, "0600"),
                        Clock.fixed(now, ZoneOffset.UTC))
                .check();
    }

    /** Makes a backup each night, and returns them. */
    private List<Path> nights(int count, Corrosion node, boolean writes) {
        List<Path> made = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            if (writes) {
                write(node);
            }
            now = now.plus(Duration.ofDays(1));
            check(node);
            assertThat(backups.file(now)).exists();
            made.add(backups.file(now));
        }
        return made;
    }

    private static String warnings(Corrosion node) {
        return String.join("\n", node.status().warnings());
    }

    private static List<String> names(List<Path> files) {
        return files.stream().map(file -> file.getFileName().toString()).toList();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void clusterThatHasBegunEmptyKeepsAndNamesTheEarlierBackups(boolean getsTheRowsAgain) throws IOException {
        List<Path> earlier = nights(KEEP, open(options()), true);
        Corrosion empty = open(options());
        check(empty);
        assertThat(warnings(empty)).as("before its first backup").contains(names(earlier));
        rows = 0;

        List<Path> own = nights(KEEP + 2, empty, getsTheRowsAgain);

        assertThat(earlier).allMatch(Files::exists);
        assertThat(backups.list()).hasSize(2 * KEEP);
        assertThat(warnings(empty)).contains(names(earlier)).doesNotContain(names(own));
        for (Path file : earlier) {
            Files.delete(file);
        }
        check(empty);
        assertThat(warnings(empty)).isEmpty();
    }

    @Test
    void clustersThatShareADirectoryEachKeepTheirNumber() {
        Corrosion shop = open(options());
        Corrosion billing = open(options());
        List<Path> ofShop = nights(KEEP, shop, true);
        List<Path> ofBilling = nights(KEEP + 1, billing, true);
        nights(1, shop, true);

        assertThat(ofShop.get(1)).exists();
        assertThat(ofBilling.subList(1, KEEP + 1)).allMatch(Files::exists);
        assertThat(backups.list()).hasSize(2 * KEEP);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void replacingAllNodesOneByOnePilesUpNothing(boolean writes) {
        Corrosion node = open(options());
        nights(KEEP, node, writes);
        for (int i = 0; i < 3; i++) {
            Corrosion next = join(node);
            await().until(() ->
                    next.query(Statement.of("SELECT id FROM orders")).size() == rows
                            && next.query(Statement.of("SELECT id FROM __corrosion_member"))
                                            .size()
                                    > 1);
            nights(1, next, writes);
            node.close();
            node = next;
        }

        assertThat(backups.list()).hasSize(KEEP);
        assertThat(warnings(node)).doesNotContain("backup");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void restoringTheNewestBackupPilesUpNothing(boolean writes) throws IOException {
        Corrosion lost = open(options());
        Path newest = nights(KEEP, lost, writes).get(KEEP - 1);
        lost.close();
        Corrosion restored = restore(newest, false);

        nights(KEEP, restored, writes);

        assertThat(backups.list()).hasSize(KEEP);
        assertThat(warnings(restored)).doesNotContain("backup");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void restoringAnOlderBackupKeepsTheNewerOne(boolean keepsIdentity) throws IOException {
        Corrosion lost = open(options());
        List<Path> earlier = nights(KEEP, lost, true);
        lost.close();
        Corrosion restored = restore(earlier.get(0), keepsIdentity);

        nights(KEEP + 2, restored, true);

        assertThat(earlier.get(0)).doesNotExist();
        assertThat(earlier.get(1)).exists();
        assertThat(backups.list()).hasSize(KEEP + 1);
        assertThat(warnings(restored))
                .contains("transactions that this cluster lacks", names(earlier).get(1));
    }

    @Test
    void keepsAndNamesAFileThatItCannotRead() throws IOException {
        Path damaged = Files.writeString(backups.file(now), "the first page is lost");
        Corrosion node = open(options());

        nights(KEEP + 1, node, true);

        assertThat(damaged).exists();
        assertThat(backups.list()).hasSize(KEEP + 1);
        assertThat(warnings(node))
                .contains("cannot be read", damaged.getFileName().toString());
    }
}
