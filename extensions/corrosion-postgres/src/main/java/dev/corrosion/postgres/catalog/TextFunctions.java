package dev.corrosion.postgres.catalog;

import static dev.corrosion.postgres.catalog.CatalogFunction.strict;

import dev.corrosion.postgres.catalog.CatalogFunction.Arguments;
import dev.corrosion.postgres.type.JsonArray;
import java.util.List;
import java.util.Map;

/** Functions for texts that SQLite does not have. */
final class TextFunctions {

    private static final List<String> UNITS = List.of("kB", "MB", "GB", "TB", "PB");

    private static final long KIB = 1024;
    private static final long NEXT_UNIT = 10 * KIB;

    private TextFunctions() {}

    static void addTo(Map<String, CatalogFunction> functions) {
        Patterns patterns = new Patterns();
        functions.put("pg_regex", strict(arguments -> patterns.find(arguments.text(0), arguments.text(1), false)));
        functions.put("pg_iregex", strict(arguments -> patterns.find(arguments.text(0), arguments.text(1), true)));
        functions.put("quote_ident", strict(arguments -> Identifiers.quote(arguments.text(0))));
        functions.put("parse_ident", strict(arguments -> JsonArray.write(Identifiers.parse(arguments.text(0)))));
        functions.put("pg_size_pretty", strict(TextFunctions::size));
    }

    /** Changes to the next unit from 10 240 on, with halves rounded away from zero as in PostgreSQL. */
    private static Object size(Arguments arguments) {
        long size = arguments.number(0);
        if (Math.abs(size) < NEXT_UNIT) {
            return size + " bytes";
        }
        long halves = size / (KIB / 2);
        int unit = 0;
        while (unit < UNITS.size() - 1 && Math.abs(halves) >= 2 * NEXT_UNIT - 1) {
            halves /= KIB;
            unit++;
        }
        return (halves + Long.signum(halves)) / 2 + " " + UNITS.get(unit);
    }
}
