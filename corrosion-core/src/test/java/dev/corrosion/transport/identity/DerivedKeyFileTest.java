package dev.corrosion.transport.identity;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.build.Capability;
import dev.corrosion.build.Needs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyPair;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DerivedKeyFileTest {

    private static final String SECRET = "a secret of the test";
    private static final KeyPair KEYS = SecretKeys.fromRandomKey("any key");

    private final Path path;
    private final DerivedKeyFile file;

    DerivedKeyFileTest(@TempDir Path directory) {
        path = directory.resolve("corrosion.db.key");
        file = new DerivedKeyFile(path);
    }

    @Test
    void returnsKeyForItsSecretOnly() throws IOException {
        assertThat(file.read(SECRET)).isEmpty();
        file.write(SECRET, KEYS);

        assertThat(file.read(SECRET)).hasValueSatisfying(keys -> {
            assertThat(keys.getPrivate()).isEqualTo(KEYS.getPrivate());
            assertThat(keys.getPublic()).isEqualTo(KEYS.getPublic());
        });
        assertThat(file.read(SECRET + "!")).isEmpty();
        try (Stream<Path> files = Files.list(path.getParent())) {
            assertThat(files).containsExactly(path);
        }
    }

    @Test
    void ignoresDamagedFile() throws IOException {
        ignoresDamageAtEvery(70);
    }

    @Tag("medium")
    @Test
    void ignoresDamageAnywhereInTheFile() throws IOException {
        ignoresDamageAtEvery(7);
    }

    private void ignoresDamageAtEvery(int bytes) throws IOException {
        file.write(SECRET, KEYS);
        byte[] content = Files.readAllBytes(path);
        for (int i = 0; i < content.length; i += bytes) {
            byte[] damaged = content.clone();
            damaged[i] ^= 1;
            Files.write(path, damaged);
            assertThat(file.read(SECRET)).as("byte %d", i).isEmpty();
        }
        Files.write(path, new byte[0]);
        assertThat(file.read(SECRET)).isEmpty();
    }

    @Test
    @Needs(Capability.UNIX_FILES)
    void isReadableByItsOwnerOnly() throws IOException {
        file.write(SECRET, KEYS);
        assertThat(Files.getPosixFilePermissions(path)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }

    @Test
    void keepsKeyThatWasDerivedBeforeTheDirectoryExisted() throws IOException {
        Path directory = path.resolveSibling("data");
        DerivedKeyFile later = new DerivedKeyFile(directory.resolve("corrosion.db.key"));
        String secret = "derived without a directory";
        KeyPair derived = SecretKeys.fromSecret(secret, later);
        assertThat(directory).doesNotExist();

        Files.createDirectory(directory);
        SecretKeys.fromSecret(secret, later);
        assertThat(later.read(secret))
                .hasValueSatisfying(kept -> assertThat(kept.getPrivate()).isEqualTo(derived.getPrivate()));
    }

    @Tag("medium")
    @Test
    void derivesKeyOnceAndAgainForAnotherSecret() {
        String secret = "used by this test only";
        KeyPair derived = SecretKeys.fromSecret(secret, file);
        assertThat(file.read(secret)).isPresent();
        assertThat(derived.getPrivate())
                .isEqualTo(SecretKeys.fromSecret(secret, null).getPrivate());

        SecretKeys.fromSecret("another one of this test", file);
        assertThat(file.read(secret)).isEmpty();
        assertThat(file.read("another one of this test")).isPresent();
    }
}
