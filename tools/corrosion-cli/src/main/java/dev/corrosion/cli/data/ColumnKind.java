package dev.corrosion.cli.data;

import dev.corrosion.sql.Affinity;
import java.util.Locale;

/** What a column is meant to hold. SQLite's affinity does not tell: it is the same for DECIMAL, DATE and UUID. */
enum ColumnKind {
    TEXT,
    INTEGER,
    REAL,
    DECIMAL,
    BOOLEAN,
    DATE,
    /** A date with a time, which is local unless it has a zone. */
    TIMESTAMP,
    /** A date with a time, which is in UTC unless it has a zone. */
    INSTANT,
    TIME,
    UUID,
    /** Keeps each value with its storage class. */
    ANY,
    /** Holds any text, but SQLite converts one that looks like a number. */
    OTHER;

    static ColumnKind of(String declared) {
        String type = declared.toUpperCase(Locale.ROOT);
        Affinity affinity = Affinity.of(type, true);
        if (affinity == Affinity.TEXT) {
            return TEXT;
        } else if (affinity == Affinity.BLOB) {
            return ANY;
        } else if (type.matches(".*(POINT|INTERVAL|RANGE|ARRAY|\\[).*")) {
            return OTHER;
        } else if (affinity == Affinity.INTEGER || type.contains("SERIAL")) {
            return INTEGER;
        } else if (affinity == Affinity.REAL) {
            return REAL;
        } else if (type.matches("(NUM|DEC|MONEY).*")) {
            return DECIMAL;
        } else if (type.matches("BOOL.*|BIT(\\(1\\))?")) {
            return BOOLEAN;
        }
        if (type.matches("(DATETIME|TIMESTAMP).*")) {
            return type.matches("TIMESTAMPTZ.*|DATETIMEOFFSET.*|.* WITH .*") ? INSTANT : TIMESTAMP;
        } else if (type.matches("UUID|GUID|UNIQUEIDENTIFIER")) {
            return UUID;
        }
        return type.startsWith("DATE") ? DATE : type.startsWith("TIME") ? TIME : OTHER;
    }

    /** Returns whether it holds any text that has no form of its type. */
    boolean isOther() {
        return this == OTHER || this == TIME || this == UUID;
    }
}
