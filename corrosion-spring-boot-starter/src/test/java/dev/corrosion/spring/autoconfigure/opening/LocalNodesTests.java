package dev.corrosion.spring.autoconfigure.opening;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Member;
import dev.corrosion.Statement;
import dev.corrosion.build.Capability;
import dev.corrosion.build.ForeignProcess;
import dev.corrosion.build.Needs;
import dev.corrosion.internal.SeedRegistry;
import dev.corrosion.node.NodeProvider;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileOwnerAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.core.OverridingClassLoader;
import org.springframework.util.FileSystemUtils;

class LocalNodesTests {

    private static final InetSocketAddress ADDRESS = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);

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
        try (LocalNodes a = registry("", "a")) {
            a.register(ADDRESS);
            FileSystemUtils.deleteRecursively(directory.resolve("nodes"));
            assertThat(a.addresses()).isEmpty();
            assertThat(registry("", "b").addresses()).containsExactly(ADDRESS);
            assertThat(registry("other", "b").addresses()).isEmpty();
        }
        assertThat(directory.resolve("nodes")).isEmptyDirectory();
    }

    @Test
    void listsTheNodeOfAnotherWarInThisProcessAndLeavesItsLock() throws Exception {
        ClassLoader war = new OverridingClassLoader(getClass().getClassLoader()) {
            @Override
            protected boolean isEligibleForOverriding(String name) {
                return name.startsWith(LocalNodes.class.getPackageName());
            }
        };
        Constructor<?> ofWar =
                war.loadClass(LocalNodes.class.getName()).getDeclaredConstructor(Path.class, String.class, Path.class);
        ofWar.setAccessible(true);
        try (SeedRegistry a =
                (SeedRegistry) ofWar.newInstance(directory.resolve("nodes"), "", directory.resolve("a"))) {
            a.register(ADDRESS);

            assertThat(registry("", "b").others())
                    .containsExactly(new LocalNodes.Node(ADDRESS, directory.resolve("a")));
            assertThat(ForeignProcess.findsLocked(entry())).isTrue();
        }
    }

    @Test
    void deletesTheFilesOfAKilledNode() throws IOException {
        Path killed = directory.resolve("killed");
        try (LocalNodes a = registry("", "a")) {
            a.register(ADDRESS);
            FileSystemUtils.copyRecursively(directory.resolve("nodes"), killed);
        }

        assertThat(new LocalNodes(killed, "", directory.resolve("b")).others()).isEmpty();
        assertThat(killed).isEmptyDirectory();
    }

    private Path entry() throws IOException {
        try (Stream<Path> files = Files.list(directory.resolve("nodes"))) {
            return files.filter(file -> file.toString().endsWith(".node"))
                    .findFirst()
                    .orElseThrow();
        }
    }

    @Test
    @Needs(Capability.CHANGING_OWNERS)
    void refusesADirectoryOfAnotherUser() throws IOException {
        giveAway(Files.createDirectory(directory.resolve("nodes")));

        assertThatThrownBy(() -> registry("", "a"))
                .hasMessageContainingAll(directory.resolve("nodes") + " belongs to the user nobody", "java.io.tmpdir");
    }

    @Test
    @Needs({Capability.CHANGING_OWNERS, Capability.SYMBOLIC_LINKS})
    void followsALinkOnlyIfItAndItsTargetBelongToThisUser() throws IOException {
        Path target = Files.createDirectory(directory.resolve("target"));
        Path link = Files.createSymbolicLink(directory.resolve("nodes"), target);
        assertThat(registry("", "a").others()).isEmpty();

        giveAway(link);
        assertThatThrownBy(() -> registry("", "a")).hasMessageContaining("belongs to the user nobody");

        Files.delete(link);
        Files.createSymbolicLink(link, giveAway(target));
        assertThatThrownBy(() -> registry("", "a")).hasMessageContaining("belongs to the user nobody");
    }

    @Test
    @Needs(Capability.CHANGING_OWNERS)
    void keepsOthersOutOfItsDirectoryAndIgnoresWhatTheyHaveLeft() throws IOException {
        Path nodes = Files.createDirectory(directory.resolve("nodes"));
        Files.setPosixFilePermissions(nodes, PosixFilePermissions.fromString("rwxrwxrwx"));
        try (LocalNodes a = registry("", "a");
                LocalNodes deep = new LocalNodes(directory.resolve("new/nodes"), "", directory.resolve("c"))) {
            a.register(ADDRESS);
            deep.register(ADDRESS);
            for (String name : List.of("nodes", "new", "new/nodes")) {
                assertThat(Files.getPosixFilePermissions(directory.resolve(name)))
                        .isEqualTo(PosixFilePermissions.fromString("rwx------"));
            }

            giveAway(entry());
            assertThat(registry("", "b").others()).isEmpty();
        }
    }

    @Test
    @Needs(Capability.CHANGING_OWNERS)
    void leavesADirectoryThatAnotherUserHasCreatedAnew() throws IOException {
        try (LocalNodes a = registry("", "a")) {
            a.register(ADDRESS);
            FileSystemUtils.deleteRecursively(directory.resolve("nodes"));
            giveAway(Files.createDirectory(directory.resolve("nodes")));

            assertThat(a.addresses()).isEmpty();
            assertThat(directory.resolve("nodes")).isEmptyDirectory();
        }
    }

    private static Path giveAway(Path file) throws IOException {
        Files.getFileAttributeView(file, FileOwnerAttributeView.class, LinkOption.NOFOLLOW_LINKS)
                .setOwner(file.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName("nobody"));
        return file;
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
