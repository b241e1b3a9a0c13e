package dev.corrosion.postgres.server;

import dev.corrosion.http.SqlAccess;
import dev.corrosion.postgres.catalog.Catalog;
import java.util.Map;

/**
 * Authenticated client.
 *
 * @param parameters what it requested when it connected, such as its time zone
 */
record Client(Catalog.SessionInfo info, SqlAccess access, boolean mayWrite, Map<String, String> parameters) {}
