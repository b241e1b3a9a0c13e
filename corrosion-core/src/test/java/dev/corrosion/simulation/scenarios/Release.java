package dev.corrosion.simulation.scenarios;

/** Releases of the application whose cluster {@link OperatorScenario} operates. They differ in their constraints. */
enum Release {
    /** Allows no refunds, and knows no customers. */
    FIRST("kind TEXT CHECK (kind IN ('order'))"),
    /** Fits all rows. */
    LENIENT("kind TEXT CHECK (kind IN ('order', 'refund')), customer TEXT"),
    /** Requires a customer. */
    STRICT("kind TEXT CHECK (kind IN ('order', 'refund')), customer TEXT NOT NULL");

    /** In each table, the column {@code n} only grows: it counts the updates of a row, or is the end of a lease. */
    final String schema;

    Release(String columns) {
        this.schema = """
            CREATE TABLE orders (id INTEGER PRIMARY KEY NOT NULL, n INTEGER, %s);
            CREATE TABLE outbox (id INTEGER PRIMARY KEY NOT NULL, n INTEGER);
            CREATE TRIGGER announce AFTER INSERT ON orders BEGIN INSERT INTO outbox VALUES (NEW.id, 0); END;
            CREATE TABLE leases (
              -- @corrosion expires-at n
              id INTEGER PRIMARY KEY NOT NULL, n INTEGER);
            """.formatted(columns);
    }
}
