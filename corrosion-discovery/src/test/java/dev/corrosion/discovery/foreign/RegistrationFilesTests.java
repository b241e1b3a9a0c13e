package dev.corrosion.discovery.foreign;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.discovery.foreign.RegistrationFiles.Owner;
import dev.corrosion.discovery.foreign.RegistrationFiles.Stored;
import dev.corrosion.internal.FileMode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NullUnmarked
class RegistrationFilesTests {

    private static final Owner RUN = new Owner("a", 1, "kernel");

    private final Map<String, LocalService> services = new TreeMap<>();
    private Path database;
    private Path folder;
    private Path log;
    private RegistrationFiles files;

    @BeforeEach
    void begin(@TempDir Path directory) throws IOException {
        database = Files.createFile(directory.resolve("data.db"));
        folder = directory.resolve("data.db-registrations");
        log = folder.resolve("log");
        files = new RegistrationFiles(database, services.values());
        files.begin(RUN);
        register("web", "one\ntwo \u00e4");
    }

    @Test
    void changesSurviveCrashInOnePrivateFile() throws IOException {
        long size = Files.size(log);
        register("gone", "");
        files.delete("gone");
        services.remove("gone");
        files.save(new Owner("a", 1, null));

        assertThat(read().services).isEqualTo(services);
        assertThat(read().owner).isEqualTo(new Owner("a", 1, null));
        assertThat(folder.toFile().list()).containsExactly("log");
        assertThat(log).hasSize(size);
        assertThat(FileMode.of(log)).isEqualTo(FileMode.PRIVATE);
    }

    @Test
    void powerFailureLosesOnlyTheChangeThatWasBeingWritten() throws IOException {
        byte[] before = Files.readAllBytes(log);
        files.save(service("torn", ""));
        byte[] after = Files.readAllBytes(log);
        int start = Arrays.mismatch(before, after);
        for (int cut = start + 1; after[cut + 1] != 0; cut += 7) {
            for (boolean headIsWritten : List.of(true, false)) {
                byte[] torn = (headIsWritten ? before : after).clone();
                System.arraycopy(headIsWritten ? after : before, start, torn, start, cut - start);
                Files.write(log, torn);
                Stored stored = read();
                assertThat(stored.services).isEqualTo(services);
                assertThat(stored.damaged).isFalse();
            }
        }
    }

    @Test
    void damagedLineIsReportedAndOthersAreRead() throws IOException {
        register("db", "");
        Files.writeString(log, Files.readString(log, UTF_8).replace("two", "tw0"), UTF_8);
        assertThat(read().damaged).isTrue();
        assertThat(read().services).containsOnlyKeys("db");
    }

    @Test
    void truncatedLogIsReportedAsDamaged() throws IOException {
        register("db", "");
        byte[] whole = Files.readAllBytes(log);
        for (int length = 1; whole[length - 1] != 0; length++) {
            Files.write(log, Arrays.copyOf(whole, length));
            Stored stored = read();
            assertThat(stored.damaged || stored.owner == null)
                    .as("rows are used after a cut at %d", length)
                    .isTrue();
        }
    }

    @Test
    void logDoesNotGrowWithTheNumberOfChanges() throws IOException {
        for (int i = 0; i < 200; i++) {
            register("large", i + "x".repeat(10_000));
            assertThat(Files.size(log)).isLessThan(300_000);
        }
        assertThat(read().services).isEqualTo(services);
    }

    @Test
    void changeAfterFailedOneRestoresTheLog() throws IOException {
        Files.delete(log);
        Path obstacle = Files.createDirectories(folder.resolve("new.tmp/obstacle"));
        assertThatThrownBy(() -> register("refused", "")).hasMessageContaining("check its permissions");
        Files.delete(obstacle);
        register("db", "");
        assertThat(read().services).containsOnlyKeys("web", "db");
    }

    @Test
    void readsTheFilesOfAReleaseWithoutALogOnlyIfThatHasRunSince() throws IOException {
        String web = Files.readAllLines(log, UTF_8).get(2);
        register("db", "");
        files.close();
        assertThat(folder.toFile().list()).containsExactly("log");

        Files.writeString(folder.resolve(name("web")), web.substring(web.indexOf('{')), UTF_8);
        String owner = Files.readAllLines(log, UTF_8).get(0);
        Files.writeString(folder.resolve("node.json"), owner.substring(owner.indexOf('{')), UTF_8);
        assertThat(read().services).isEqualTo(services);

        Files.writeString(folder.resolve("node.json"), "{\"nodeId\": \"a\", \"started\": 2}", UTF_8);
        services.remove("db");
        assertThat(read().services).isEqualTo(services);
        assertThat(read().owner).isEqualTo(new Owner("a", 2, null));

        new RegistrationFiles(database, services.values()).begin(new Owner("a", 3, null));
        assertThat(folder.toFile().list()).containsExactly("log");
        assertThat(read().services).isEqualTo(services);
    }

    private void register(String id, String text) {
        files.save(service(id, text));
        services.put(id, service(id, text));
    }

    private Stored read() {
        return new RegistrationFiles(database, List.of()).read();
    }

    private static String name(String id) {
        return "service-" + UUID.nameUUIDFromBytes(id.getBytes(UTF_8)) + ".json";
    }

    private static LocalService service(String id, String text) {
        var address = new ForeignService.Address("127.0.0.1", 80, "http", "", 1, List.of(), Map.of());
        return new LocalService(new ForeignService(id, id, "default", address, false, List.of()), true, text, "");
    }
}
