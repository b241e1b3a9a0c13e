package dev.corrosion.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.Corrosion;
import dev.corrosion.Statement;
import dev.corrosion.stored.StoredData;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Restores the backups that releases have really written. */
@Tag("long")
class StoredBackupsTests {

    static List<String> releases() throws IOException {
        return StoredData.releasesWith("backup.db");
    }

    @ParameterizedTest
    @MethodSource("releases")
    void restoredNodeHasTheRowsAndWrites(String release, @TempDir Path directory) throws IOException {
        StoredData stored = StoredData.unpack(release, directory);
        Path restored = directory.resolve("restored");
        StringWriter output = new StringWriter();
        PrintWriter printer = new PrintWriter(output, true);

        int code = CorrosionCommand.create()
                .setOut(printer)
                .setErr(printer)
                .execute("restore", stored.backup().toString(), "--directory", restored.toString());

        assertThat(code).as("%s", output).isZero();
        try (Corrosion node = Corrosion.open(stored.options(restored).build())) {
            StoredData.assertStoredRows(node);
            assertThat(node.actorId()).isNotEqualTo(stored.actor());
            node.write(Statement.of("INSERT INTO items (id, title) VALUES (3, 'new')"));
            assertThat(StoredData.rows(node, "SELECT title FROM items WHERE id = 3"))
                    .containsExactly("[new]");
        }
    }
}
