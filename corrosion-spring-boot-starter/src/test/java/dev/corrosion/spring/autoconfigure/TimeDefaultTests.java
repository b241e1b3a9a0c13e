package dev.corrosion.spring.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

@ExtendWith(OutputCaptureExtension.class)
class TimeDefaultTests {

    @Test
    void warnsOfDefaultsThatDoNotCompareWithInstants(@TempDir Path directory, CapturedOutput log) {
        String schema = "CREATE TABLE t (id INT PRIMARY KEY, a DEFAULT current_timestamp, b DEFAULT (datetime('now')),"
                + " advised DEFAULT (strftime('%Y-%m-%dT%H:%M:%fZ')), number DEFAULT (unixepoch()))";
        try (Corrosion node = Corrosion.open(CorrosionOptions.builder()
                .database(directory.resolve("node.db"))
                .schema(schema)
                .port(0)
                .build())) {
            node.write(Statement.of("INSERT INTO t (id) VALUES (1)"));
            Row compared = node.query(Statement.of(
                            "SELECT ?1 < advised, unixepoch(?1) < unixepoch(a),"
                                    + " unixepoch(?1, 'subsec') < unixepoch('now', '-5 minutes', 'subsec') FROM t",
                            Instant.now().minus(Duration.ofMinutes(10))))
                    .get(0);
            assertThat(compared.values()).containsExactly(1L, 1L, 1L);
        }
        assertThat(log)
                .contains("DEFAULT of the column a of", "DEFAULT of the column b of")
                .doesNotContain("column advised", "column number");
    }
}
