package dev.corrosion.config;

import dev.corrosion.config.ConfigTable.Entry;
import dev.corrosion.spring.autoconfigure.ImportedConfig;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Rows that the start has imported. Not thread-safe. */
final class LoadedConfig implements ImportedConfig {

    final Set<ConfigSelection> selections = new LinkedHashSet<>();

    /** The rows of the selections, by namespace. */
    final Map<String, List<Entry>> rows = new HashMap<>();

    /** Whether rows were read from the database of another application, so that the node may lack them. */
    boolean isFromPeer;

    /** Whether the node has been opened to get the rows of its peers. Once is enough for all imports. */
    boolean hasAskedPeers;

    boolean required;

    @Override
    public boolean isRequired() {
        return required;
    }
}
