package dev.corrosion.delivery;

import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.internal.ReservedTables;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;

/** Claims the names of {@link DeliveryTables}, and warns of rows that listeners have failed to handle. */
public final class ReservedForDelivery implements ReservedTables {

    private static final List<String> NAMES = Pattern.compile("CREATE TABLE (\\w+)")
            .matcher(DeliveryTables.SCHEMA)
            .results()
            .map(table -> table.group(1))
            .toList();

    private static final Statement GIVEN_UP = Statement.of("SELECT listener, count(*) AS n FROM "
            + DeliveryTables.FAILED + " WHERE retry = 0 GROUP BY listener LIMIT 10");

    @Override
    public List<String> names() {
        return NAMES;
    }

    @Override
    public List<String> warnings(List<String> tables, Function<Statement, List<Row>> query) {
        List<Row> failed = tables.contains(DeliveryTables.FAILED) ? query.apply(GIVEN_UP) : List.of();
        return failed.stream()
                .map(row -> "changes that listener " + row.get("listener") + " has given up after failures: "
                        + row.getLong("n") + ". See the console, 'corrosion listeners' or the table "
                        + DeliveryTables.FAILED + ", where retry = 1 delivers them again")
                .toList();
    }
}
