package dev.corrosion.discovery.consul;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.discovery.catalog.CatalogTables;
import dev.corrosion.discovery.entries.CatalogEntities;
import dev.corrosion.discovery.entries.CatalogReader;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.mockito.Mockito;

class CatalogReaderTests {

    /** Any program may write a status. An instance whose check is shown as critical must not be called. */
    @ParameterizedTest
    @CsvSource({"passing,passing", "Warning,warning", "critical,critical", "failed,critical", "'',critical"})
    void showsTheStatusThatDecides(String written, String shown, @TempDir Path directory) {
        try (Corrosion node = Corrosion.open(CorrosionOptions.builder()
                .database(directory.resolve("data.db"))
                .schema(CatalogTables.SCHEMA.sql())
                .port(0)
                .build())) {
            node.write(
                    Statement.of("INSERT INTO services (instance_id, service, host, port, status, source)"
                            + " VALUES ('w', 'web', '127.0.0.1', 80, 'UP', 'api')"),
                    Statement.of("INSERT INTO checks (instance_id, check_id, status) VALUES ('w', 'ttl', ?)", written));

            var instance = new CatalogReader(node).instances("default", "web").get(0);

            assertThat(instance.checks()).last().returns(shown, CatalogEntities.Check::status);
            assertThat(instance.chosen()).isEqualTo(!shown.equals("critical"));
        }
    }

    /** Otherwise {@code ?passing} may return an instance with a critical check. */
    @Test
    void readsAnInstanceAndItsChecksAtOneMoment(@TempDir Path directory) {
        try (Corrosion node = Corrosion.open(CorrosionOptions.builder()
                .database(directory.resolve("data.db"))
                .schema(CatalogTables.SCHEMA.sql())
                .port(0)
                .build())) {
            node.write(
                    Statement.of(
                            "INSERT INTO services (instance_id, service, host, port, status, source) VALUES ('w', 'web', '127.0.0.1', 80, 'UP', 'api')"),
                    Statement.of(
                            "INSERT INTO checks (instance_id, check_id, status, output) VALUES ('w', 'ttl', 'PASSING', x'ff')"));
            Corrosion changing = Mockito.mock(Corrosion.class, call -> {
                List<Row> rows = node.query(call.getArgument(0));
                node.write(Statement.of("UPDATE checks SET status = 'CRITICAL'"));
                return rows;
            });

            assertThat(new CatalogReader(changing).instances("default", "web"))
                    .singleElement()
                    .satisfies(instance -> {
                        assertThat(instance.chosen()).isTrue();
                        assertThat(instance.checks())
                                .last()
                                .extracting(CatalogEntities.Check::status)
                                .isEqualTo("passing");
                    });
        }
    }
}
