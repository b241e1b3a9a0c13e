package dev.corrosion.sql;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** How SQLite's date and time functions read the clock. Names are in lower case. */
public final class TimeFunctions {

    /** Keywords for the present, with the function that gives the same value. */
    public static final Map<String, String> KEYWORDS =
            Map.of("current_date", "date", "current_time", "time", "current_timestamp", "datetime");

    private TimeFunctions() {}

    /** Returns the indexes of the arguments that are times; none for other functions. An omitted time is the present. */
    public static List<Integer> timeArguments(String function) {
        return switch (function) {
            case "date", "time", "datetime", "julianday", "unixepoch" -> List.of(0);
            case "strftime" -> List.of(1);
            case "timediff" -> List.of(0, 1);
            default -> List.of();
        };
    }

    /** Returns whether a value means the present where a time is expected. */
    public static boolean isNow(@Nullable Object value) {
        return value instanceof String text
                && (SqlNames.same(text, "now") || SqlNames.same(text, "subsec") || SqlNames.same(text, "subsecond"));
    }
}
