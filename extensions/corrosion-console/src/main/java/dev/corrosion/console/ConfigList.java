package dev.corrosion.console;

import dev.corrosion.NodeStatus;
import dev.corrosion.http.ApiExtension.Call;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * {@code config}: the table {@code config}, and the last change of each of its rows, the latest first. The database keeps when a row was
 * last written or deleted, and by which node, but not its earlier values.
 */
record ConfigList(Database database, Supplier<NodeStatus> status) {

    private static final String FOUND = TextSearch.sql("concat_ws(' ', namespace, application, profile, key)", "?5");

    private static final String QUERY = String.format(Locale.ROOT, """
            SELECT namespace, application, profile, key, value, format FROM config
            WHERE (namespace, application, profile, key) > (?1, ?2, ?3, ?4)
                AND %s
            ORDER BY namespace, application, profile, key LIMIT %d""", FOUND, Page.SIZE + 1);

    /** A row that exists has an odd causal length. Timestamps are milliseconds in text form. */
    private static final String HISTORY = String.format(Locale.ROOT, """
            SELECT c.pk, max(CAST(c.ts AS INTEGER)) AS at, c.cl %% 2 = 0 AS deleted,
                coalesce((SELECT name FROM corrosion_members m WHERE replace(m.id, '-', '') = c.site_id), c.site_id) AS node
            FROM corrosion_changes c WHERE c."table" = 'config'
            GROUP BY c.pk ORDER BY at DESC LIMIT %d""", Page.SIZE);

    /** Parameters: {@code after} a row, {@code text}. */
    Fields answer(Call call) {
        if (!status.get().tables().contains("config")) {
            return new Fields().with("next", null).with("rows", List.of()).with("history", List.of());
        }
        List<@Nullable Object> after = KeyCursor.decode(Page.text(call, "after"));
        boolean first = after.size() != 4;
        List<Fields> rows = database.query(
                QUERY,
                ConfigList::row,
                first ? "" : after.get(0),
                first ? "" : after.get(1),
                first ? "" : after.get(2),
                first ? "" : after.get(3),
                Page.text(call, "text").strip());
        return Page.ofQuery(rows, KeyCursor.of("namespace", "application", "profile", "key"))
                .with("history", database.query(HISTORY, ConfigList::change));
    }

    private static Fields row(ResultSet row) throws SQLException {
        return new Fields()
                .with("namespace", row.getString("namespace"))
                .with("application", row.getString("application"))
                .with("profile", row.getString("profile"))
                .with("key", row.getString("key"))
                .with("value", CellText.of(row.getString("value")))
                .with("format", row.getString("format"));
    }

    private static Fields change(ResultSet row) throws SQLException {
        return new Fields()
                .with("row", row.getString("pk"))
                .with("at", row.getLong("at"))
                .with("deleted", row.getBoolean("deleted"))
                .with("node", row.getString("node"));
    }
}
