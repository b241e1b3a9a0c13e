package dev.corrosion.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.internal.ReservedTables;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class DeliveryTablesTest {

    @Test
    void nodesReserveExactlyTheseTables() {
        assertThat(Pattern.compile("CREATE TABLE (\\w+)")
                        .matcher(DeliveryTables.SCHEMA)
                        .results()
                        .map(table -> table.group(1)))
                .containsExactlyInAnyOrderElementsOf(ReservedTables.NAMES);
    }
}
