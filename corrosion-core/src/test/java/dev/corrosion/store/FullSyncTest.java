package dev.corrosion.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.sql.PlainSql;
import dev.corrosion.store.sqlite.ConnectionFactory;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FullSyncTest {

    @Test
    void writerAndCheckpointsFlushTheCacheOfTheDrive(@TempDir Path directory) throws SQLException {
        Path file = directory.resolve("a.db");
        try (Connection writer = ConnectionFactory.openWriter(file);
                Connection reader = ConnectionFactory.openReader(file, 0)) {
            assertThat(PlainSql.number(writer, "PRAGMA fullfsync")).isOne();
            assertThat(PlainSql.number(reader, "PRAGMA fullfsync")).isOne();
        }
    }
}
