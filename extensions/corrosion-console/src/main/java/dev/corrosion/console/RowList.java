package dev.corrosion.console;

import dev.corrosion.NodeStatus;
import dev.corrosion.http.ApiException;
import dev.corrosion.http.ApiExtension.Call;
import dev.corrosion.sql.SqlValues;
import dev.corrosion.values.internal.PlainResult;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** {@code rows}: rows of a table in the order of its primary key, so that each page costs the same however long the table is. */
record RowList(Database database, Supplier<NodeStatus> status) {

    private record Column(String name, int keyPosition) {}

    /** Row with the values that are shown, and its key. */
    private record Found(List<@Nullable String> cells, List<@Nullable Object> key) {}

    /** Parameters: {@code table}; {@code column}, {@code is} and {@code value} of a condition; {@code after} a row. */
    Fields answer(Call call) {
        String table = Page.text(call, "table");
        if (!status.get().tables().contains(table)) {
            throw ApiException.notFound("there is no replicated table " + table);
        }
        List<Column> columns = database.query(
                "SELECT name, pk FROM pragma_table_info(?)", row -> new Column(row.getString(1), row.getInt(2)), table);
        List<String> names = columns.stream().map(Column::name).toList();
        List<String> key = columns.stream()
                .filter(column -> column.keyPosition() > 0)
                .sorted(Comparator.comparing(Column::keyPosition))
                .map(Column::name)
                .toList();
        RowQuery query = new RowQuery(
                table,
                key,
                RowFilter.of(names, Page.text(call, "column"), Page.text(call, "is"), Page.text(call, "value")));
        List<@Nullable Object> after = KeyCursor.decode(Page.text(call, "after"));
        if (!after.isEmpty() && after.size() != key.size()) {
            throw ApiException.badRequest("parameter after does not belong to table " + table);
        }
        List<Found> rows = database.query(query.page(after), row -> found(row, names.size(), key), after.toArray());
        boolean more = rows.size() > Page.SIZE;
        List<Found> shown = more ? rows.subList(0, Page.SIZE) : rows;
        return new Fields()
                .with("columns", names)
                .with("key", key)
                .with("sql", query.text())
                .with(
                        "next",
                        more ? KeyCursor.encode(shown.get(shown.size() - 1).key()) : null)
                .with("rows", shown.stream().map(Found::cells).toList());
    }

    private static Found found(ResultSet row, int columns, List<String> key) throws SQLException {
        List<@Nullable String> cells = new ArrayList<>();
        for (int i = 1; i <= columns; i++) {
            cells.add(CellText.of(PlainResult.object(row, i)));
        }
        List<@Nullable Object> values = new ArrayList<>();
        for (String name : key) {
            values.add(SqlValues.read(row, row.findColumn(name)));
        }
        return new Found(cells, values);
    }
}
