package dev.corrosion.crdt;

import dev.corrosion.sql.SqlNames;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Helpers for building SQL. */
public final class Sql {

    private Sql() {}

    public static <T> String list(List<T> parts, Function<T, String> each) {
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

    /** Returns a further condition, such as {@code AND (a, b) > (?, ?)}, with a parameter for each part of the key; none for an empty key. */
    public static String andKey(String columns, String operator, List<ScanPosition.Part> key) {
        // Without the plus, CAST would give the column text affinity, and SQLite would not use the primary key.
        String values = list(key, part -> part.isText() ? "+CAST(? AS TEXT)" : "?");
        return key.isEmpty() ? "" : " AND (" + columns + ")" + operator + "(" + values + ")";
    }
}
