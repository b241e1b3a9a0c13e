package dev.corrosion.config;

import dev.corrosion.config.ConfigTable.Entry;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Imported rows of the current environment, used to detect changes. Not thread-safe. */
final class LoadedConfig {

    private final Map<ConfigSelection, List<Entry>> imports = new LinkedHashMap<>();

    /** Whether rows were read from the database of another application, so that the node may lack them. */
    boolean isFromPeer;

    void put(ConfigSelection selection, List<Entry> entries) {
        imports.put(selection, entries);
    }

    Map<ConfigSelection, List<Entry>> imports() {
        return Map.copyOf(imports);
    }
}
