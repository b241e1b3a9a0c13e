package dev.corrosion.protocol.sync;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The columns of a table that are compared.
 *
 * @param table name of the table
 * @param schema hash of the sender's key and compared columns; a receiver with another one cannot compare
 * @param columns names of the columns that both nodes have; null for all
 */
public record TableScope(
        String table, long schema, @Nullable List<String> columns) {

    /** Maximum number of columns that SQLite can be built for. */
    public static final int MAX_COLUMNS = 32_767;

    public TableScope {
        columns = columns == null ? null : List.copyOf(columns);
    }
}
