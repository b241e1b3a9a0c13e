package dev.corrosion.postgres.server;

import dev.corrosion.Statement;
import dev.corrosion.internal.DatabaseNames;
import dev.corrosion.internal.ModuleSql;
import dev.corrosion.postgres.protocol.FatalException;
import java.util.Map;

/**
 * The databases of a server, by the names with which clients select them.
 *
 * @param named all but the global one
 */
record Backends(Backend global, Map<String, Backend> named) {

    /** Returns the named database, or the global one. {@link #requireKnown} must follow. */
    Backend select(String name) {
        return named.getOrDefault(name, global);
    }

    /**
     * Any name stands for the global database, unless the client may mean another one: on a node that holds named databases, or if
     * one of this name exists elsewhere.
     */
    void requireKnown(String name) {
        if (!name.equals(DatabaseNames.GLOBAL)
                && !named.containsKey(name)
                && (!named.isEmpty() || existsElsewhere(name))) {
            throw new FatalException("3D000", DatabaseNames.notHeld(name, named.keySet()));
        }
    }

    private boolean existsElsewhere(String name) {
        return finds("SELECT 1 FROM sqlite_schema WHERE name = ?", DatabaseNames.HOLDERS)
                && finds("SELECT 1 FROM " + DatabaseNames.HOLDERS + " WHERE name = lower(?) LIMIT 1", name);
    }

    private boolean finds(String query, String parameter) {
        return !ModuleSql.query(global.corrosion(), Statement.of(query, parameter))
                .isEmpty();
    }

    void close() {
        global.catalog().close();
        named.values().forEach(backend -> backend.catalog().close());
    }
}
