package dev.corrosion.simulation.scenarios;

import java.util.List;
import java.util.stream.Collectors;

/** Table as one release of an application declares it: an integer key {@code id} and these integer columns. */
record FleetTable(String name, List<String> columns) {

    static final FleetTable ORDERS = of("orders", "customer", "state");
    static final FleetTable ORDERS_WITH_NOTE = of("orders", "customer", "state", "note");
    static final FleetTable LINES = of("lines", "item", "amount", "price", "tax");
    static final FleetTable INVOICES_WITH_FAX = of("invoices", "fax", "total");
    static final FleetTable INVOICES = of("invoices", "total");
    static final FleetTable KV = of("kv", "v");
    static final FleetTable TAGS = of("tags");
    static final FleetTable TAGS_WITH_COLOR = of("tags", "color");
    static final FleetTable FLAGS = of("flags");

    /** The only table whose keys are used again. Its rows must be whole, and the same everywhere in the end. */
    static final FleetTable SLOTS = of("slots", "holder", "since");

    private static FleetTable of(String name, String... columns) {
        return new FleetTable(name, List.of(columns));
    }

    String declaration() {
        return "CREATE TABLE " + name + " (id INTEGER PRIMARY KEY NOT NULL"
                + columns.stream().map(column -> ", " + column + " INTEGER").collect(Collectors.joining()) + ");\n";
    }

    /** Returns the names of key and columns, for SQL. */
    String names() {
        return columns.isEmpty() ? "id" : "id, " + String.join(", ", columns);
    }

    String select() {
        return "SELECT " + names() + " FROM " + name;
    }
}
