package dev.corrosion.query.routing;

import dev.corrosion.query.plan.Table;
import dev.corrosion.sql.SqlNames;
import java.util.List;

/** One occurrence of a table in a query or its views, with what must hold for a row to affect the result there. */
final class TableUse {

    private final Table table;
    private Facts required = Facts.NONE;
    private List<TableUse> isolated = List.of();

    TableUse(Table table) {
        this.table = table;
    }

    Table table() {
        return table;
    }

    String tableName() {
        return SqlNames.lower(table.name());
    }

    Facts required() {
        return required;
    }

    void restrict(Facts facts) {
        required = required.and(isolated.isEmpty() ? facts : facts.without(isolated));
    }

    /**
     * Keeps later facts about these uses from restricting them. Below a LIMIT, for example, a row that fails an outer condition
     * can displace a row that meets it.
     */
    static void isolate(List<TableUse> uses) {
        uses.forEach(use -> use.isolated = uses);
    }
}
