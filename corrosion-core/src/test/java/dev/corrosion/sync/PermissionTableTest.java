package dev.corrosion.sync;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.SyncState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The architecture page shows the table of the code. */
class PermissionTableTest {

    @ParameterizedTest
    @EnumSource
    void pageHasTheStatesOf(SyncState.Permission permission) throws IOException {
        String states = Files.readAllLines(Path.of("../docs/internals/architecture.md")).stream()
                .filter(line -> line.startsWith("| `" + permission + "` |"))
                .findFirst()
                .orElseThrow()
                .split("\\|", -1)[2];

        for (SyncState.Phase phase : SyncState.Phase.values()) {
            assertThat(new SyncState(phase, false, false, "", false, false, false).may(permission))
                    .as("%s", phase)
                    .isEqualTo(states.contains(phase.name()) != states.contains("all but"));
        }
    }
}
