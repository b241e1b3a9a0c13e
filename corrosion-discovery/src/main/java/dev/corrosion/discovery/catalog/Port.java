package dev.corrosion.discovery.catalog;

import dev.corrosion.Row;

/** The address of an instance, and the node that has registered it. */
public record Port(String nodeId, String host, int number) {

    /** Returns the port of a row that is {@linkplain CatalogRow#isCallable callable}. */
    public static Port of(Row row) {
        return new Port(Columns.text(row, "node_id"), Columns.text(row, "host"), (int) row.getLong("port"));
    }
}
