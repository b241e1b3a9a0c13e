package dev.corrosion.named;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.CorrosionOptions;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class DatabaseLayoutTest {

    @Test
    void namedDatabaseDoesNotAdvertiseThePortOfTheGlobalNode() {
        CorrosionOptions application = CorrosionOptions.builder()
                .database(Path.of("data", "corrosion.db"))
                .advertisedHost("[fd00::5]:18787")
                .build();
        CorrosionOptions named = new DatabaseLayout("orders", true, name -> List.of())
                .named(application, "orders")
                .build();
        assertThat(named.cluster().advertisedHost()).isEqualTo("fd00::5");
    }
}
