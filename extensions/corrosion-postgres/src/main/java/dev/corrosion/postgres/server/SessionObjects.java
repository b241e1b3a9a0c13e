package dev.corrosion.postgres.server;

import dev.corrosion.postgres.type.PgException;
import java.util.HashMap;
import java.util.Map;

/** Prepared statements and portals of a session by name; the unnamed ones have an empty name. Not thread-safe. */
final class SessionObjects {

    private static final int MAX_PORTALS = 100;

    /** Each unread result occupies one of the node's 16 JDBC readers. */
    private static final int MAX_OPEN_RESULTS = 6;

    private final int maxStatements;

    /** Maximum size of all statements and parameters together. */
    private final long maxBytes;

    private final Map<String, Prepared> statements = new HashMap<>();
    private final Map<String, Portal> portals = new HashMap<>();

    SessionObjects(PostgresLimits limits) {
        this.maxStatements = limits.statements();
        this.maxBytes = 2L * limits.messageBytes();
    }

    /** Adds a statement. Only the unnamed one may exist. */
    void add(String name, Prepared statement) {
        if (!name.isEmpty() && statements.containsKey(name)) {
            throw new PgException("42P05", "prepared statement \"" + name + "\" already exists");
        }
        if (!name.isEmpty() && statements.size() - (statements.containsKey("") ? 1 : 0) >= maxStatements) {
            throw new PgException(
                    "54000",
                    "the connection has " + maxStatements
                            + " prepared statements: close those that it no longer needs");
        }
        statements.remove(name);
        requireRoom(statement.size());
        statements.put(name, statement);
    }

    void add(String name, Portal portal) {
        if (!name.isEmpty() && portals.containsKey(name)) {
            throw new PgException("42P03", "cursor \"" + name + "\" already exists");
        }
        closePortal(name);
        if (portals.size() >= MAX_PORTALS) {
            throw new PgException(
                    "54000",
                    "the connection has " + MAX_PORTALS + " open cursors: close those that it no longer needs");
        }
        requireRoom(portal.size());
        portals.put(name, portal);
    }

    private void requireRoom(int size) {
        long used = 0;
        for (Prepared statement : statements.values()) {
            used += statement.size();
        }
        for (Portal portal : portals.values()) {
            used += portal.size();
        }
        if (used + size > maxBytes) {
            throw new PgException(
                    "54000",
                    "the prepared statements and cursors of the connection exceed " + maxBytes
                            + " bytes: close those that it no longer needs");
        }
    }

    /** Called before a result is opened. */
    void requireFewOpenResults() {
        if (portals.size() > MAX_OPEN_RESULTS
                && portals.values().stream().filter(Portal::isOpen).count() >= MAX_OPEN_RESULTS) {
            throw new PgException(
                    "54000", "the connection has " + MAX_OPEN_RESULTS + " unread results: read or close them first");
        }
    }

    Prepared statement(String name) {
        Prepared found = statements.get(name);
        if (found == null) {
            throw new PgException("26000", "prepared statement \"" + name + "\" does not exist");
        }
        return found;
    }

    Portal portal(String name) {
        Portal found = portals.get(name);
        if (found == null) {
            throw new PgException("34000", "portal \"" + name + "\" does not exist");
        }
        return found;
    }

    void closeStatement(String name) {
        statements.remove(name);
    }

    void closeStatements() {
        statements.clear();
    }

    void closePortal(String name) {
        Portal closed = portals.remove(name);
        if (closed != null) {
            closed.close();
        }
    }

    /** Called at the end of each transaction. */
    void closePortals() {
        portals.values().forEach(Portal::close);
        portals.clear();
    }
}
