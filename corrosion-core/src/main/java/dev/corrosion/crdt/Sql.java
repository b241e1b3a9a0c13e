package dev.corrosion.crdt;

import dev.corrosion.sql.SqlNames;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Helpers for building SQL. */
public final class Sql {

    private Sql() {}

    public static String list(List<String> parts, Function<String, String> each) {
        return parts.stream().map(each).collect(Collectors.joining(", "));
    }

    public static String names(List<String> names) {
        return list(names, SqlNames::quote);
    }

    public static String placeholders(int count) {
        return String.join(", ", Collections.nCopies(count, "?"));
    }

    /** Returns {@code "a" = ? AND "b" = ?}. */
    public static String equalTo(List<String> names) {
        return names.stream().map(name -> SqlNames.quote(name) + " = ?").collect(Collectors.joining(" AND "));
    }
}
