package dev.corrosion.stored;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.ActorId;
import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Statement;
import dev.corrosion.TableStatus;
import dev.corrosion.build.DiskClone;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * An unpacked copy of the files that a release has written. See {@code testing/compatibility/stored-data}.
 *
 * @param version the last version that {@code WriteRows} has written; an agent has added more
 */
public record StoredData(Path folder, ActorId actor, long version, UUID subscription) {

    /** The longest that a node accepts. By default, it would collect the tombstones once the files are a day old. */
    public static final Duration TOMBSTONE_RETENTION = Duration.ofDays(10_000);

    private static final Path ARCHIVES = Path.of("../compatibility/stored-data");

    /** Returns the releases whose archives have a file or folder. */
    public static List<String> releasesWith(String entry) throws IOException {
        List<String> releases = new ArrayList<>();
        try (var archives = Files.newDirectoryStream(ARCHIVES, "*.zip")) {
            for (Path archive : archives) {
                try (FileSystem zip = FileSystems.newFileSystem(archive)) {
                    if (Files.exists(zip.getPath(entry))) {
                        releases.add(archive.getFileName().toString().replace(".zip", ""));
                    }
                }
            }
        }
        return releases.stream().sorted().toList();
    }

    /** Unpacks the files so that a node takes them for the originals, as after an upgrade, and not for copies. */
    public static StoredData unpack(String release, Path directory) throws IOException {
        Path folder = directory.resolve("stored");
        Path copies = directory.resolve("copies");
        List<String> databases = new ArrayList<>();
        try (FileSystem zip = FileSystems.newFileSystem(ARCHIVES.resolve(release + ".zip"));
                Stream<Path> entries = Files.walk(zip.getPath("/"))) {
            for (Path entry : entries.filter(Files::isRegularFile).toList()) {
                String name = entry.toString().substring(1);
                boolean isDatabase = name.endsWith("corrosion.db");
                Path target = (isDatabase || name.endsWith(".actor") ? copies : folder).resolve(name);
                Files.createDirectories(target.resolveSibling(""));
                Files.copy(entry, target);
                if (isDatabase) {
                    databases.add(name);
                }
            }
        }
        for (String database : databases) {
            DiskClone.copy(copies.resolve(database), folder.resolve(database));
        }
        Properties written = new Properties();
        try (Reader reader = Files.newBufferedReader(folder.resolve("written.properties"))) {
            written.load(reader);
        }
        return new StoredData(
                folder,
                ActorId.parse(written.getProperty("actor")),
                Long.parseLong(written.getProperty("version")),
                UUID.fromString(written.getProperty("subscription")));
    }

    public Path data() {
        return folder.resolve("data");
    }

    public Path schema() {
        return folder.resolve("schema");
    }

    public Path backup() {
        return folder.resolve("backup.db");
    }

    public CorrosionOptions.Builder options(Path data) throws IOException {
        return CorrosionOptions.builder()
                .database(data.resolve("corrosion.db"))
                .schema(Files.readString(schema().resolve("tables.sql")))
                .tombstoneRetention(TOMBSTONE_RETENTION)
                .host("127.0.0.1")
                .port(0);
    }

    /** Asserts what {@code WriteRows} has left. */
    public static void assertStoredRows(Corrosion node) {
        assertThat(rows(node, "SELECT id, title, quote(count), quote(price), quote(image) FROM items ORDER BY id"))
                .containsExactly(
                        "[1, Zoë 漢, -9223372036854775808, 0.5, X'00FF']",
                        "[2, after, 2, NULL, NULL]",
                        "[4, second life, NULL, NULL, NULL]");
        assertThat(rows(node, "SELECT item, quote(tag) FROM tags")).containsExactly("[kept, X'01']");
        for (String name : List.of("items", "tags")) {
            TableStatus table = node.operations().table(name).orElseThrow();
            assertThat(table.tombstones()).as("tombstones of %s", name).hasValue(1);
        }
    }

    public static List<String> rows(Corrosion node, String query) {
        return node.query(Statement.of(query)).stream()
                .map(row -> row.values().toString())
                .toList();
    }
}
