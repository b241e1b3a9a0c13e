package dev.corrosion.postgres.catalog;

import dev.corrosion.postgres.catalog.Catalog.SessionInfo;
import java.util.Map;

/**
 * A session as functions see it.
 *
 * @param settings settings by their names in lower case, as far as they differ from the defaults; {@code set_config} changes them
 */
record SessionContext(SessionInfo info, Map<String, String> settings) {

    /** Context while no session uses a connection. */
    static final SessionContext NONE = new SessionContext(new SessionInfo("", "", 0), Map.of());
}
