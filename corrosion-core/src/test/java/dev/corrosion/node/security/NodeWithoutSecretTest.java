package dev.corrosion.node.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Member;
import dev.corrosion.Statement;
import dev.corrosion.build.Capability;
import dev.corrosion.build.Needs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A user is imitated by the two system properties from which a node finds its private folder. */
class NodeWithoutSecretTest {

    private final Path machine;

    NodeWithoutSecretTest(@TempDir Path machine) {
        this.machine = machine;
    }

    @Test
    void admitsTheNodesOfItsUserAndNoOthers() {
        try (Corrosion shop = open("alice", "shop");
                Corrosion agent = open("alice", "agent", shop)) {
            shop.write(Statement.of("INSERT INTO users VALUES ('private')"));
            await().until(() -> rows(agent) == 1);

            try (Corrosion stranger = open("bob", "stranger", shop)) {
                await().until(() -> rows(stranger) > 0 || isRefused(stranger));

                assertThat(rows(stranger)).isZero();
                assertThat(stranger.status().members()).isEmpty();
                assertThat(shop.status().members()).extracting(Member::name).containsExactly("agent");
            }
        }
    }

    @Test
    @Tag("medium")
    @Needs(Capability.CHANGING_OWNERS)
    void reportsAFolderOfAnotherUserAndTakesTheSecretOfItsUserOnceThatIsPossible() throws IOException {
        Path folder = Files.createDirectory(machine.resolve("corrosion-development-alice"));
        Object own = Files.getAttribute(folder, "unix:uid");
        Files.setAttribute(folder, "unix:uid", (int) own + 1);
        try (Corrosion shop = open("alice", "shop")) {
            assertThat(shop.status().warnings()).anyMatch(text -> text.contains(folder + " belongs to the user"));
            assertThat(folder).isEmptyDirectory();

            // As if the folder had been deleted, and another process of the user had been first.
            open("carol", "first").close();
            Files.move(machine.resolve("corrosion-development-carol/secret"), folder.resolve("secret"));
            Files.setAttribute(folder, "unix:uid", own);
            await().until(() -> shop.status().warnings().stream().noneMatch(text -> text.contains("belongs to")));

            try (Corrosion agent = open("carol", "agent", shop)) {
                await().until(() -> !agent.status().members().isEmpty());
            }
        }
    }

    private static int rows(Corrosion node) {
        return node.query(Statement.of("SELECT * FROM users")).size();
    }

    private static boolean isRefused(Corrosion node) {
        return Stream.concat(node.status().problems().stream(), node.status().warnings().stream())
                .anyMatch(text -> text.contains("refuses it"));
    }

    private Corrosion open(String user, String name, Corrosion... seeds) {
        Corrosion.preload(); // the native libraries stay out of the test's directory
        List<String> addresses = Stream.of(seeds)
                .map(seed -> "127.0.0.1:" + seed.status().address().getPort())
                .toList();
        String realUser = System.setProperty("user.name", user);
        String realDirectory = System.setProperty("java.io.tmpdir", machine.toString());
        try {
            return Corrosion.open(CorrosionOptions.builder()
                    .database(machine.resolve(name).resolve("corrosion.db"))
                    .schema("CREATE TABLE users (id TEXT NOT NULL PRIMARY KEY);")
                    .name(name)
                    .port(0)
                    .bootstrap(addresses)
                    .build());
        } finally {
            System.setProperty("user.name", realUser);
            System.setProperty("java.io.tmpdir", realDirectory);
        }
    }
}
