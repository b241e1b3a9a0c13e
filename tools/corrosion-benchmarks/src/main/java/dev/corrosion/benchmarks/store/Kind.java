package dev.corrosion.benchmarks.store;

import java.util.Locale;

/** Type of the compared databases. */
enum Kind {
    PLAIN,
    CORROSION,
    CRSQLITE;

    /** Returns the name in the report. */
    String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
