package dev.corrosion.spring.listener;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.SubscriptionOptions.Position;
import dev.corrosion.internal.FileMode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PositionFileTests {

    private final Path database;
    private final PositionFile file;

    PositionFileTests(@TempDir Path directory) {
        this.database = directory.resolve("corrosion.db");
        this.file = new PositionFile(database, "cache");
    }

    @Test
    void storesTheLastPositionEvenIfTheThreadIsInterrupted() throws IOException {
        UUID subscription = UUID.randomUUID();
        assertThat(file.read()).isNull();
        file.write(new Position(subscription, 1));
        Thread.currentThread().interrupt();
        file.write(new Position(subscription, 2));
        file.write(new Position(subscription, 3));
        assertThat(Thread.interrupted()).isTrue();
        file.close();

        assertThat(new PositionFile(database, "cache").read()).isEqualTo(new Position(subscription, 3));
        if (FileMode.isSupported(database)) {
            assertThat(Files.getPosixFilePermissions(database.resolveSibling("corrosion.db-listener-cache")))
                    .isEqualTo(FileMode.PRIVATE.permissions());
        }
    }

    @Test
    void beginsAnewWithAForeignFile() throws IOException {
        Files.writeString(database.resolveSibling("corrosion.db-listener-cache"), "something that is no position");
        assertThat(file.read()).isNull();

        Position position = new Position(UUID.randomUUID(), 1);
        file.write(position);
        assertThat(file.read()).isEqualTo(position);
        file.close();
    }
}
