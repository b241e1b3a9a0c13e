package dev.corrosion.simulation.scenarios;

import dev.corrosion.Row;
import dev.corrosion.simulation.simulator.NodeRun;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Rows of some tables, as a reader sees them at one moment. */
record FleetView(Set<String> tables, Map<FleetHistory.Key, Row> rows) {

    static FleetView of(NodeRun process, List<FleetTable> tables) {
        FleetView view = new FleetView(new HashSet<>(), new LinkedHashMap<>());
        for (FleetTable table : tables) {
            view.tables.add(table.name());
            for (Row row : process.node().query(table.select())) {
                view.rows.put(new FleetHistory.Key(table.name(), row.getLong("id")), row);
            }
        }
        return view;
    }
}
