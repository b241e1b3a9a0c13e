package dev.corrosion.schema;

import dev.corrosion.sql.PlainSql;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.store.sqlite.SqlErrors;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Finds the replicated tables without rows. Hidden rows count as rows. */
public final class EmptyTables {

    private EmptyTables() {}

    /** Returns those of the tables that are empty. One that the database does not replicate may have rows elsewhere. */
    public static Set<String> among(Connection connection, List<String> tables) throws SQLException {
        Set<String> empty = new LinkedHashSet<>(tables);
        empty.retainAll(PresentSchema.replicated(connection));
        for (String table : List.copyOf(empty)) {
            String hasRows = "SELECT EXISTS (SELECT 1 FROM " + SqlNames.quote(table) + ") OR EXISTS (SELECT 1 FROM "
                    + PresentSchema.INTERNAL + "_parked WHERE tbl = ? AND cl % 2 = 1)";
            try {
                if (PlainSql.number(connection, hasRows, table) == 1) {
                    empty.remove(table);
                }
            } catch (SQLException e) {
                if (!SqlErrors.isDamaged(e)) {
                    throw e;
                }
                empty.remove(table); // a damaged node must still start, in order to heal
            }
        }
        return empty;
    }
}
