package dev.corrosion.named;

/** Treatment of the rows that the global database has for a table of a named one. */
public enum ExistingTables {
    /** The database is not used, and an application does not start. */
    REFUSE,
    /** The rows are copied once, with what shared listeners have handled. */
    MOVE,
    /** The rows belong to another application, and the table begins empty. */
    IGNORE
}
