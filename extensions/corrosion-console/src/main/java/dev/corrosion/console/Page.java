package dev.corrosion.console;

import dev.corrosion.http.ApiException;
import dev.corrosion.http.ApiExtension.Call;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Part of a list in memory, and parameters of requests for it. */
final class Page {

    /** Maximum number of rows in a response. */
    static final int SIZE = 100;

    private Page() {}

    /** Returns the rows from the position in the parameter {@code from}, with the number of all rows. */
    static <T> Fields of(List<T> all, Call call, Function<T, Fields> mapping) {
        int from = Math.min(number(call, "from"), all.size());
        int to = Math.min(from + SIZE, all.size());
        return new Fields()
                .with("total", all.size())
                .with("from", from)
                .with("next", to < all.size() ? String.valueOf(to) : null)
                .with("rows", all.subList(from, to).stream().map(mapping).toList());
    }

    /**
     * Returns a page of a query that asked for one row more than {@link #SIZE}.
     *
     * @param cursor returns the position after a row
     */
    static <T> Fields ofQuery(List<T> rows, Function<T, String> cursor) {
        boolean more = rows.size() > SIZE;
        return new Fields()
                .with("next", more ? cursor.apply(rows.get(SIZE - 1)) : null)
                .with("rows", more ? rows.subList(0, SIZE) : rows);
    }

    private static int number(Call call, String name) {
        try {
            return Math.max(0, Integer.parseInt(call.query().getOrDefault(name, "0")));
        } catch (NumberFormatException e) {
            throw ApiException.badRequest("parameter " + name + " must be a number");
        }
    }

    /** Returns a parameter, or an empty text. */
    static String text(Call call, String name) {
        return call.query().getOrDefault(name, "");
    }

    /** Whether one of the texts contains what the request asks for, without regard to case. */
    static boolean matches(Call call, @Nullable String... texts) {
        String wanted = text(call, "text").strip();
        for (String text : texts) {
            if (text != null && TextSearch.contains(text, wanted)) {
                return true;
            }
        }
        return false;
    }
}
