package dev.corrosion.test.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.spring.CorrosionDatabases;
import dev.corrosion.spring.CorrosionSchema;
import dev.corrosion.spring.CorrosionTemplate;
import dev.corrosion.test.TestCluster;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Bean;

/** The cluster of a test has the named database of the application. */
@SpringBootTest(classes = NamedDatabaseTest.Application.class, properties = "corrosion.database.name=notes")
@AutoConfigureCorrosion(nodes = 2)
class NamedDatabaseTest {

    static class Application {

        @Bean
        static CorrosionSchema notes() {
            return new CorrosionSchema("notes", "CREATE TABLE notes (id TEXT PRIMARY KEY);");
        }
    }

    @Test
    void peersHaveTheTablesOfTheApplication(
            @Autowired TestCluster cluster,
            @Autowired CorrosionTemplate template,
            @Autowired CorrosionDatabases databases) {
        template.execute("INSERT INTO notes VALUES ('a')").block();
        cluster.awaitConverged(Duration.ofMinutes(2));

        assertThat(cluster.node(1).query("SELECT id FROM notes")).hasSize(1);
        assertThat(databases.global().status().tables()).containsExactly("named_database_holders");
    }
}
