package dev.corrosion.cli.backup;

import static dev.corrosion.cli.TestFiles.mode;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.corrosion.build.Capability;
import dev.corrosion.build.Needs;
import dev.corrosion.cli.TestAgent;
import dev.corrosion.cli.TestAgent.Result;
import dev.corrosion.cli.TestFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A backup goes into the database that it is of, and into no other. */
@NullUnmarked
class RestoreDatabaseTests {

    private static final Map<String, Path> BACKUPS = new HashMap<>();

    @TempDir
    Path data;

    @BeforeAll
    static void backUp(@TempDir Path home) {
        try (TestAgent global = new TestAgent(home);
                TestAgent shop = TestAgent.named(home, "shop", "")) {
            Map.of("global", global, "shop", shop).forEach((name, agent) -> {
                agent.write("INSERT INTO todo (id, title) VALUES (1, ?)", name);
                Path backup = agent.node.backup(home.resolve(name + ".db")).file();
                BACKUPS.put(name, backup);
                BACKUPS.put(
                        "earlier " + name,
                        Backups.edited(backup, "DELETE FROM __corrosion_meta WHERE name = 'database'"));
            });
        }
    }

    private static Result restore(String backup, String... options) {
        return TestAgent.runWithoutAgent(
                Stream.concat(Stream.of("restore", BACKUPS.get(backup).toString()), Stream.of(options))
                        .toArray(String[]::new));
    }

    private List<String> files() throws IOException {
        try (Stream<Path> all = Files.walk(data)) {
            return all.filter(Files::isRegularFile)
                    .map(file -> data.relativize(file).toString().replace('\\', '/'))
                    .toList();
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            shop           | .                 | shop   | databases/shop/corrosion.db  | other holders of shop
            shop           | databases/shop    |        | databases/shop/corrosion.db  | other holders of shop
            shop           | databases/shop/.  | shop   | databases/shop/corrosion.db  | other holders of shop
            global         | .                 | global | corrosion.db                 | Start this node first
            global         | databases/app     | global | databases/app/corrosion.db   | Start this node first
            earlier global | .                 |        | corrosion.db                 | Start this node first
            earlier shop   | .                 | other  | databases/other/corrosion.db | does not name its database
            shop           | .                 |        |                              | of the database shop, not of global
            shop           | .                 | other  |                              | of the database shop, not of other
            shop           | databases         | shop   |                              | the folder of the named databases
            shop           | databases/other   |        |                              | of the database shop, not of other
            global         | .                 | shop   |                              | of the database global, not of shop
            global         | databases/shop    |        |                              | of the database global, not of shop
            earlier global | .                 | shop   |                              | of the database global, not of shop
            earlier shop   | .                 |        |                              | of a named database, not of global
            shop           | .                 | ../x   |                              | is not the name of a database
            """)
    void goesWhereItWasToldOrIsRefused(String backup, String directory, String database, String file, String message)
            throws IOException {
        List<String> options = new ArrayList<>(List.of("--directory=" + data.resolve(directory)));
        if (database != null) {
            options.add("--database=" + database);
        }

        Result result = restore(backup, options.toArray(String[]::new));

        assertThat(files()).isEqualTo(Stream.ofNullable(file).toList());
        assertThat(result.err()).contains(message);
        assertThat(result.status()).isEqualTo(file == null ? 1 : 0);
    }

    @Test
    void refusesRowsOfAnotherDatabase() {
        try (TestAgent agent = new TestAgent(data)) {
            String address = "--agent=" + agent.address();
            assertThat(restore("shop", address, "--table=todo").err()).contains("not of global");
            assertThat(restore("earlier shop", address, "--table=todo").err()).contains("not of global");
            assertThat(restore("global", address, "--table=todo", "--database=shop")
                            .err())
                    .contains("not of shop");
            assertThat(restore("shop", address, "--table=todo", "--database=other")
                            .err())
                    .contains("not of other");
            assertThat(agent.values("SELECT * FROM todo")).isEmpty();
        }
    }

    @Test
    @Needs(Capability.UNIX_FILES)
    void restoresBothDatabasesOfANodeInAnyOrderWithPrivateFolders() throws IOException {
        assertThat(restore("shop", "--directory=" + data, "--database=shop", "--dry-run")
                        .err())
                .contains("would be restored to");
        assertThat(data).isEmptyDirectory();

        restore("shop", "--directory=" + data, "--database=shop");
        restore("global", "--directory=" + data);

        assertThat(files()).containsExactlyInAnyOrder("corrosion.db", "databases/shop/corrosion.db");
        assertThat(mode(data.resolve("databases"))).isEqualTo("rwx------");
        assertThat(mode(data.resolve("databases/shop"))).isEqualTo("rwx------");
        assertThat(restore("global", "--directory=" + data.resolve("databases/shop"), "--database=global")
                        .err())
                .contains("is the directory of the database shop");
    }

    @Test
    void givesAllFoldersToTheNamedOwner() throws IOException {
        assumeTrue(Capability.CHANGING_OWNERS.isPresent());

        restore("shop", "--directory=" + data, "--database=shop", "--owner=54321:54322");

        for (String name : List.of(".", "databases", "databases/shop", "databases/shop/corrosion.db")) {
            assertThat(TestFiles.owner(data.resolve(name))).isEqualTo("54321:54322");
        }
    }

    @Test
    void replacesWhatAStartWithoutDataHasLeftOnceItsNodeHasStopped() throws IOException {
        try (TestAgent waiting = TestAgent.named(data, "shop", "")) {
            Files.createFile(waiting.database.resolveSibling("incomplete"));
            assertThat(restore("shop", "--directory=" + data, "--database=shop").err())
                    .contains("a running node");
        }

        assertThat(restore("shop", "--directory=" + data, "--database=shop").err())
                .contains("were moved to", "Restored to");

        assertThat(files())
                .doesNotContain("databases/shop/incomplete")
                .anyMatch(file -> file.matches("databases/shop/before-restore-\\d+/corrosion.db"));
        try (TestAgent restored = TestAgent.named(data, "shop", "")) {
            assertThat(restored.values("SELECT title FROM todo")).containsExactly("shop");
        }
        assertThat(restore("shop", "--directory=" + data, "--database=shop").err())
                .contains("there is already");
    }
}
