package dev.corrosion.delivery;

/** Queries for people who look after listeners. They need the tables of {@link DeliveryTables#SCHEMA}. */
public final class ListenerQueries {

    /**
     * All listeners that have ever run, with the numbers of their rows: {@code listener}; {@code handled}, with those that were
     * given up, as long as they are in the result; {@code failed}, without those that are to be delivered again.
     */
    public static final String LISTENERS = """
            SELECT listener,
                (SELECT count(*) FROM corrosion_deliveries d WHERE d.listener = l.listener) AS handled,
                (SELECT count(*) FROM corrosion_failed_deliveries f WHERE f.listener = l.listener AND f.retry = 0) AS failed
            FROM (SELECT listener FROM corrosion_listener_queries UNION SELECT listener FROM corrosion_failed_deliveries) l
            ORDER BY listener""";

    /**
     * Instances that are running now: {@code listener}, {@code node} (its name) and {@code since} (milliseconds since 1970). Rows of
     * nodes that were killed remain in the table for a while.
     */
    public static final String INSTANCES = """
            SELECT l.listener, m.name AS node, l.started AS since
            FROM corrosion_listeners l JOIN corrosion_members m ON m.id = l.node AND m.started_at = l.started
            WHERE m.state IN ('ALIVE', 'SUSPECT') AND l.leaving = 0
            ORDER BY l.listener, m.name""";

    private ListenerQueries() {}
}
