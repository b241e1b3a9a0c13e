package dev.corrosion.console;

import dev.corrosion.NodeStatus;
import dev.corrosion.http.ApiExtension.Call;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** {@code failures}: changes that a listener has given up, the latest first. */
record FailureList(Database database, Supplier<NodeStatus> status) {

    private static final String FOUND = TextSearch.sql("concat_ws(' ', row_key, error, content)", "?4");

    /** Every text is less than the blob that stands for the position before the first row. */
    private static final String QUERY = String.format(Locale.ROOT, """
            SELECT row_key, change, content, error, attempts, coalesce(failed_at, '') AS at, retry
            FROM corrosion_failed_deliveries
            WHERE listener = ?1 AND (coalesce(failed_at, ''), row_key) < (coalesce(?2, x''), coalesce(?3, x''))
                AND %s
            ORDER BY at DESC, row_key DESC LIMIT %d""", FOUND, Page.SIZE + 1);

    /** Parameters: {@code listener}, {@code after} a row, {@code text}. */
    Fields answer(Call call) {
        if (!ListenerList.isPresent(status.get())) {
            return new Fields().with("next", null).with("rows", List.of());
        }
        List<@Nullable Object> after = KeyCursor.decode(Page.text(call, "after"));
        boolean first = after.size() != 2;
        List<Fields> rows = database.query(
                QUERY,
                FailureList::row,
                Page.text(call, "listener"),
                first ? null : after.get(0),
                first ? null : after.get(1),
                Page.text(call, "text").strip());
        return Page.ofQuery(rows, KeyCursor.of("at", "key"));
    }

    private static Fields row(ResultSet row) throws SQLException {
        return new Fields()
                .with("key", row.getString("row_key"))
                .with("change", row.getString("change"))
                .with("content", CellText.of(row.getString("content")))
                .with("error", CellText.of(row.getString("error")))
                .with("attempts", row.getLong("attempts"))
                .with("at", row.getString("at"))
                .with("retry", row.getBoolean("retry"));
    }
}
