package dev.corrosion.spring;

import dev.corrosion.Corrosion;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * Databases of an application that has named ones. It is a bean if {@code corrosion.database.name} or
 * {@code corrosion.database.held} is set. The application context closes the databases.
 *
 * @param global the database that all nodes hold, with the service catalogue and the configuration
 * @param named the other ones by their names: that of the application, and those that it holds for others
 */
public record CorrosionDatabases(Corrosion global, Map<String, Corrosion> named) {

    public CorrosionDatabases {
        named = Collections.unmodifiableMap(new TreeMap<>(named));
    }
}
