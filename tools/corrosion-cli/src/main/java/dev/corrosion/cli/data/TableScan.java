package dev.corrosion.cli.data;

import dev.corrosion.CorrosionException;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.cli.data.TableShape.Column;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.StoredOrder;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads a table in the order of its key. One query gives the rows of one moment, but agents limit its time and size. If
 * it fails, the rest is read in parts, each beginning after the last key.
 */
final class TableScan {

    /** Rows of a query, in the order in which they are tried. */
    private static final List<Long> LIMITS = List.of(Long.MAX_VALUE, 100_000L, 1_000L, 10L);

    private final TableShape table;
    private final BiConsumer<Statement, Consumer<Row>> query;
    private final BooleanSupplier connected;
    private @Nullable Row last;
    private long count;

    TableScan(TableShape table, BiConsumer<Statement, Consumer<Row>> query, BooleanSupplier connected) {
        this.table = table;
        this.query = query;
        this.connected = connected;
    }

    /** Returns whether all rows come from one query. */
    boolean read(Consumer<Row> receiver) {
        int failures = 0;
        while (true) {
            long before = count;
            try {
                query.accept(next(LIMITS.get(failures)), row -> {
                    receiver.accept(row);
                    last = row;
                    count++;
                });
                if (count - before < LIMITS.get(failures)) {
                    return before == 0;
                }
            } catch (CorrosionException e) {
                if (count > before
                        || table.key().isEmpty()
                        || !connected.getAsBoolean()
                        || ++failures == LIMITS.size()) {
                    throw e;
                }
            }
        }
    }

    long count() {
        return count;
    }

    private Statement next(long limit) {
        String select =
                StoredOrder.mark("SELECT " + TableShape.names(table.all()) + " FROM " + SqlNames.quote(table.name()));
        List<Column> key = table.key();
        String order = key.isEmpty() ? "" : " ORDER BY " + TableShape.names(key) + " LIMIT " + limit;
        Row after = last;
        return after == null
                ? Statement.of(select + order)
                : Statement.of(
                        select + " WHERE (" + TableShape.names(key) + ") > " + TableShape.parameters(key) + order,
                        key.stream()
                                .map(column -> after.get(table.all().indexOf(column)))
                                .toArray());
    }
}
