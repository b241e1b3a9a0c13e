package dev.corrosion.spring.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Member;
import dev.corrosion.Statement;
import dev.corrosion.node.NodeProvider;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.util.FileSystemUtils;

class LocalNodesTests {

    private final Path directory;

    LocalNodesTests(@TempDir Path directory) {
        this.directory = directory;
    }

    private LocalNodes registry(String group, String name) {
        return new LocalNodes(directory.resolve("nodes"), group, directory.resolve(name));
    }

    private CorrosionOptions.Builder options(String name) {
        return CorrosionOptions.builder()
                .database(directory.resolve(name))
                .name(name)
                .port(0);
    }

    private Corrosion open(String name) {
        return new NodeProvider().open(options(name).build(), registry("", name));
    }

    @Test
    void listsRunningNodesOfItsGroupAlsoAfterTemporaryFilesWereDeleted() throws IOException {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
        try (LocalNodes a = registry("", "a")) {
            a.register(address);
            FileSystemUtils.deleteRecursively(directory.resolve("nodes"));
            assertThat(a.addresses()).isEmpty();
            assertThat(registry("", "b").addresses()).containsExactly(address);
            assertThat(registry("other", "b").addresses()).isEmpty();
        }
        assertThat(directory.resolve("nodes")).isEmptyDirectory();
    }

    @Test
    void doesNotJoinAnUnrelatedNodeAtTheAddressOfAFormerMember() {
        int port;
        try (Corrosion a = open("a");
                Corrosion b = open("b")) { // b stops first, and remembers a as alive
            port = a.status().address().getPort();
            await().until(() ->
                    b.query(Statement.of("SELECT * FROM corrosion_members")).size() == 2);
        }
        try (Corrosion unrelated =
                        Corrosion.open(options("unrelated").port(port).build());
                Corrosion b = open("b");
                Corrosion c = open("c")) {
            await().until(() ->
                    b.status().members().stream().anyMatch(member -> member.id().equals(c.actorId())));
            assertThat(unrelated.status().members()).isEmpty();
        }
    }

    @Test
    void nodeWithSeedNodesCanJoin() {
        try (Corrosion a = open("a");
                Corrosion b = Corrosion.open(options("b")
                        .bootstrap(List.of("127.0.0.1:" + a.status().address().getPort()))
                        .build())) {
            await().until(() -> b.status().activity().sync().synced());
            await().untilAsserted(() ->
                    assertThat(a.status().members()).extracting(Member::name).containsExactly("b"));
        }
    }
}
