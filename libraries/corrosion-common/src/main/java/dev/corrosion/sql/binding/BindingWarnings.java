package dev.corrosion.sql.binding;

import dev.corrosion.internal.NodeLog;
import dev.corrosion.internal.Texts;
import dev.corrosion.sql.binding.Place.Use;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Warns once for each statement whose result may be wrong, since SQLite compares the JSON of a value. */
final class BindingWarnings {

    private static final NodeLog log = new NodeLog(ParameterBinder.class);

    /** Generated statements may all differ. */
    private static final int MAX_WARNINGS = 1000;

    private static final int MAX_SQL_LENGTH = 4000;
    private static final Set<Integer> WARNED = ConcurrentHashMap.newKeySet();

    private BindingWarnings() {}

    static void check(String sql, String parameter, Object value, String stored, Use use) {
        String problem = use == Use.OTHER || use == Use.COLUMN ? null : problem(stored, use);
        if (problem != null && WARNED.size() < MAX_WARNINGS && WARNED.add(Objects.hash(sql, problem))) {
            log.warn(
                    "Parameter {} ({}) {}. Statement: {}",
                    Texts.printable(parameter),
                    value.getClass().getSimpleName(),
                    problem,
                    Texts.oneLine(Texts.shortened(sql, MAX_SQL_LENGTH)));
        }
    }

    private static @Nullable String problem(String stored, Use use) {
        if (stored.startsWith("\"")) {
            return "is a JSON string with quotes, so it differs from the same text without them. Pass a String, or"
                    + " declare a Converter in CorrosionConversions. To keep the quotes, write json(?)";
        }
        if (use != Use.STORED && (stored.startsWith("[") || stored.startsWith("{"))) {
            return "is compared as one JSON text. To compare the elements of a list, write column IN (?). To compare"
                    + " JSON, write json(?)";
        }
        return null;
    }
}
