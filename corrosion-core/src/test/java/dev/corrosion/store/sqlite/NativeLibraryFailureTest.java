package dev.corrosion.store.sqlite;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.internal.OpeningException.Reason;
import java.nio.file.Path;
import java.sql.SQLException;
import org.junit.jupiter.api.Test;
import org.sqlite.NativeLibraryNotFoundException;

class NativeLibraryFailureTest {

    @Test
    void missingLibraryHasItsReason() {
        SQLException failure = new SQLException("Error opening connection", new NativeLibraryNotFoundException("none"));

        assertThat(ConnectionFactory.explain(Path.of("node.db"), failure))
                .hasFieldOrPropertyWithValue("reason", Reason.NATIVE_LIBRARY)
                .hasMessageContaining("SQLite cannot be loaded");
    }
}
