package dev.corrosion.node.security;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.ActorId;
import dev.corrosion.Secrets;
import dev.corrosion.build.Capability;
import dev.corrosion.build.Needs;
import dev.corrosion.transport.identity.ClusterAuthority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each instance of the secret stands for a process. */
class DevelopmentSecretTest {

    private static final String KNOWN = "random-key:" + "A".repeat(43) + "=";

    private final Path folder;
    private final Path file;

    DevelopmentSecretTest(@TempDir Path temporary) {
        this.folder = temporary.resolve("private");
        this.file = folder.resolve("secret");
    }

    @Test
    void processesThatStartTogetherAgree() throws Exception {
        int processes = 8;
        CyclicBarrier together = new CyclicBarrier(processes);
        Callable<ClusterAuthority> start = () -> {
            DevelopmentSecret secret = new DevelopmentSecret(folder);
            together.await();
            return read(secret);
        };
        ExecutorService threads = Executors.newFixedThreadPool(processes);
        List<ClusterAuthority> authorities = new ArrayList<>();
        try {
            for (Future<ClusterAuthority> result : threads.invokeAll(Collections.nCopies(processes, start))) {
                authorities.add(result.get());
            }
        } finally {
            threads.shutdownNow();
        }

        assertThat(authorities).allMatch(this::isStored);
        assertThat(folder.toFile().list()).containsExactly("secret");
        assertThat(Files.readString(file)).matches(Secrets::isRandomKey);
    }

    @Test
    @Needs(Capability.UNIX_FILES)
    void replacesASecretThatOthersCouldRead() throws IOException {
        DevelopmentSecret running = new DevelopmentSecret(folder);
        ClusterAuthority exposed = read(running);
        Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));

        assertThat(read(running)).matches(this::isStored);
        assertThat(isStored(exposed)).isFalse();
        assertThat(Files.getPosixFilePermissions(folder)).isEqualTo(PosixFilePermissions.fromString("rwx------"));
        assertThat(Files.getPosixFilePermissions(file)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }

    @Test
    @Needs(Capability.CHANGING_OWNERS)
    void replacesTheFileOfAnotherUser() throws IOException {
        plant(file, KNOWN);
        Files.setAttribute(file, "unix:uid", (int) Files.getAttribute(file, "unix:uid") + 1);

        assertThat(isSame(read(new DevelopmentSecret(folder)), ClusterAuthority.development(KNOWN)))
                .isFalse();
    }

    @Test
    @Needs({Capability.UNIX_FILES, Capability.SYMBOLIC_LINKS})
    void replacesALinkAndLeavesItsTarget() throws IOException {
        Path target = plant(folder.resolve("elsewhere"), KNOWN);
        Files.createSymbolicLink(file, target);

        assertThat(isSame(read(new DevelopmentSecret(folder)), ClusterAuthority.development(KNOWN)))
                .isFalse();
        assertThat(target).hasContent(KNOWN);
    }

    @Test
    void replacesAFileThatAPowerFailureHasEmptied() throws IOException {
        read(new DevelopmentSecret(folder));
        Files.writeString(file, "");

        assertThat(read(new DevelopmentSecret(folder))).matches(this::isStored);
    }

    @Test
    void runningProcessPutsItsSecretBackAfterTheFolderWasDeleted() throws IOException {
        DevelopmentSecret running = new DevelopmentSecret(folder);
        ClusterAuthority before = read(running);
        Files.delete(file);
        Files.delete(folder);

        read(running);

        assertThat(isStored(before)).isTrue();
    }

    @Test
    void processHasASecretOfItsOwnWhileNoFolderCanBeCreated() throws IOException {
        Files.createFile(folder);
        DevelopmentSecret one = new DevelopmentSecret(folder);
        DevelopmentSecret.Reading first = one.read();

        assertThat(first.failure()).get().asString().contains(file.toString(), "java.io.tmpdir");
        assertThat(isSame(first.authority(), one.read().authority())).isTrue();
        assertThat(isSame(
                        first.authority(), new DevelopmentSecret(folder).read().authority()))
                .isFalse();
    }

    private Path plant(Path path, String content) throws IOException {
        Files.createDirectories(folder);
        return Files.setPosixFilePermissions(
                Files.writeString(path, content), PosixFilePermissions.fromString("rw-------"));
    }

    private static ClusterAuthority read(DevelopmentSecret secret) {
        DevelopmentSecret.Reading reading = secret.read();
        assertThat(reading.failure()).isEmpty();
        return reading.authority();
    }

    private boolean isStored(ClusterAuthority authority) {
        return isSame(authority, read(new DevelopmentSecret(folder)));
    }

    private static boolean isSame(ClusterAuthority one, ClusterAuthority other) {
        return one.isTrustedBy(other.issue(new ActorId(new UUID(0, 1)), Instant.EPOCH, List.of()));
    }
}
