package dev.corrosion.discovery.writer;

import java.util.Locale;

/** A table of the catalogue. */
public enum Table {
    MACHINES,
    SERVICES,
    CHECKS;

    String sqlName() {
        return name().toLowerCase(Locale.ROOT);
    }
}
