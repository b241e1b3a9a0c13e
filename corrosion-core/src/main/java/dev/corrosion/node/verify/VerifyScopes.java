package dev.corrosion.node.verify;

import dev.corrosion.crdt.compare.ComparedTable;
import dev.corrosion.protocol.sync.TableScope;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CancellationException;
import org.jspecify.annotations.Nullable;

/** Resolves the scope of a request to the table in a snapshot. */
final class VerifyScopes {

    private VerifyScopes() {}

    /** Restricts the table to these columns; null for all. */
    static ComparedTable narrowed(ComparedTable table, @Nullable List<String> columns) {
        return columns == null ? table : table.only(columns);
    }

    static TableScope of(ComparedTable table, @Nullable List<String> columns) {
        return new TableScope(table.name(), table.schema(), columns);
    }

    /** Returns the table for a follow-up request, after both nodes have agreed on the scope. */
    static ComparedTable require(Connection connection, TableScope scope) throws SQLException {
        ComparedTable table = ComparedTable.read(connection, scope.table());
        ComparedTable narrowed = table == null ? null : narrowed(table, scope.columns());
        if (narrowed == null || narrowed.schema() != scope.schema()) {
            throw new CancellationException("the table " + scope.table() + " has changed");
        }
        return narrowed;
    }
}
