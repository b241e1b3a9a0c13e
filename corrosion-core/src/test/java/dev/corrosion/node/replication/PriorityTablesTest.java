package dev.corrosion.node.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.Statement;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PriorityTablesTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            INSERT INTO services VALUES (1)                         | true
            INSERT OR REPLACE INTO services VALUES (1)              | true
            replace into Services values (1)                        | true
            UPDATE OR IGNORE "services" SET id = 1                  | true
            /* why */ DELETE FROM main.services                     | true
            WITH old AS (SELECT 1) DELETE FROM services             | true
            INSERT INTO todo SELECT * FROM services                 | false
            DELETE FROM services$old                                | false
            DELETE FROM services WHERE                              | false
            """)
    void recognizesTheWrittenTable(String sql, boolean expected) {
        PriorityTables priority = new PriorityTables();
        priority.set(Set.of("services"));

        assertThat(priority.areWrittenBy(List.of(Statement.of(sql)))).isEqualTo(expected);
    }
}
