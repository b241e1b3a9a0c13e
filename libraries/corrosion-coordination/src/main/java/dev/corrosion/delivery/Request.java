package dev.corrosion.delivery;

import dev.corrosion.Row;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Row of {@link DeliveryTables#FAILED} that asks for a call: somebody wants a retry, or an instance has stored an {@link Arrival}.
 * The text in {@code error} tells which, so these texts must stay as they are.
 *
 * @param change kind of the change; empty if it was inserted by hand
 * @param content the row as JSON
 * @param row that row; null if there is none, or if it lacks a column of the present query
 */
record Request(
        String change,
        @Nullable String content,
        @Nullable String error,
        @Nullable Row row) {

    static final String WAITING = "Not delivered yet";

    /** The row left the result before its call. The request is dropped if these values are recorded as handled. */
    static final String LEFT = WAITING + ": it has left the result";

    /**
     * The last instance stopped before the call. The number of its query follows, since a later query may exclude the
     * row on purpose.
     */
    static final String STOPPED = WAITING + ": the last instance stopped, with query ";

    /** The row has returned to the result. It needs a call even if its earlier stay is recorded as handled. */
    static final String AGAIN = WAITING + ": it has entered the result again";

    private static final Pattern QUERY = Pattern.compile("(?:^" + STOPPED + "|\\[query )(\\d{1,8})");

    /** Returns the suffix of an error that tells to which of several {@link Sides} the row belongs. */
    static String tag(int query) {
        return " [query " + query + "]";
    }

    static Request of(Row stored, List<String> columns) {
        String content = stored.getString("content");
        return new Request(
                String.valueOf(stored.get("change")),
                content,
                stored.getString("error"),
                content == null ? null : RowJson.decode(content, columns));
    }

    /** Returns whether an instance has saved this undelivered row, as opposed to an operator who wants a retry. */
    boolean isArrival() {
        return error != null && error.startsWith(WAITING);
    }

    /** Returns whether its call may have happened without the knowledge of the instance that stored it. */
    boolean isUnsure() {
        return error != null && isArrival() && !error.startsWith(AGAIN);
    }

    /** Returns the number of the query under which the row was stored; 0 if that is unknown. */
    int query() {
        Matcher found = QUERY.matcher(error == null ? "" : error);
        return found.find() ? Integer.parseInt(found.group(1)) : 0;
    }

    /** Returns why it cannot be delivered while its row is not in the result, or null if it can. */
    @Nullable String obstacle(int query) {
        if (row == null && content != null && !content.equals("{}")) {
            return "It has left the result, and its content lacks a column of the present query: add the column with"
                    + " json_set and set retry = 1, or forget it";
        }
        if (error != null && error.startsWith(STOPPED) && !error.equals(STOPPED + query)) {
            return "It waited under an earlier query, and is not in the result of the present one: set retry = 1 to deliver"
                    + " it nevertheless, or forget it";
        }
        return null;
    }
}
