package dev.corrosion.simulation.scenarios;

import java.util.List;
import java.util.stream.Collectors;

/** Applications of a fleet, each with two releases. */
enum FleetApplication {
    /** Its second release adds a column. */
    SHOP,
    /** Shares tables with two others. Its second release drops a column. */
    BILLING,
    /** Its second release adds a table, and the first column to another one. */
    SETTINGS,
    /** Has no tables. */
    GATEWAY,
    /** Joins at the end, with all tables and columns that any release has. */
    AUDIT;

    /** Table of the shop that is filled and emptied at once, to measure space. */
    static final String ARCHIVE = "CREATE TABLE archive (id INTEGER PRIMARY KEY NOT NULL, a TEXT, b TEXT, c TEXT);\n";

    List<FleetTable> tables(boolean second) {
        return switch (this) {
            case SHOP ->
                List.of(
                        second ? FleetTable.ORDERS_WITH_NOTE : FleetTable.ORDERS,
                        FleetTable.LINES,
                        FleetTable.KV,
                        FleetTable.SLOTS);
            case BILLING ->
                List.of(FleetTable.ORDERS, second ? FleetTable.INVOICES : FleetTable.INVOICES_WITH_FAX, FleetTable.KV);
            case SETTINGS ->
                second
                        ? List.of(FleetTable.KV, FleetTable.SLOTS, FleetTable.TAGS_WITH_COLOR, FleetTable.FLAGS)
                        : List.of(FleetTable.KV, FleetTable.SLOTS, FleetTable.TAGS);
            case GATEWAY -> List.of();
            case AUDIT ->
                List.of(
                        FleetTable.ORDERS_WITH_NOTE,
                        FleetTable.LINES,
                        FleetTable.INVOICES_WITH_FAX,
                        FleetTable.KV,
                        FleetTable.SLOTS,
                        FleetTable.TAGS_WITH_COLOR,
                        FleetTable.FLAGS);
        };
    }

    String schema(boolean second) {
        return tables(second).stream().map(FleetTable::declaration).collect(Collectors.joining())
                + (this == SHOP ? ARCHIVE : "");
    }
}
