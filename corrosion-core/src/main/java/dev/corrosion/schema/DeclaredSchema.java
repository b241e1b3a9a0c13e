package dev.corrosion.schema;

import dev.corrosion.CorrosionOptions.SchemaSource;
import dev.corrosion.SchemaException;
import dev.corrosion.SchemaPlan.Kind;
import dev.corrosion.crdt.ForeignKey;
import dev.corrosion.crdt.TableOptions;
import dev.corrosion.internal.ReservedTables;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.TableColumn;
import dev.corrosion.sql.WireNames;
import dev.corrosion.store.sqlite.SqlErrors;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/**
 * Declared schema. SQLite itself reads it, in an in-memory database that contains only {@link ProvidedViews}, so
 * everything is interpreted as SQLite does.
 */
record DeclaredSchema(List<Table> tables, List<Other> others, List<InexactCheck> inexactChecks) {

    /**
     * Declared table.
     *
     * @param sql statement as SQLite stores it
     */
    record Table(
            String name,
            String sql,
            SchemaStatement statement,
            TableColumns columns,
            TableBody body,
            TableOptions options,
            List<ForeignKey> foreignKeys,
            WireNames names) {

        /** Returns a column as it is declared. A shape leaves out generated columns, and defaults that are not constant. */
        Optional<TableColumn> column(String wireName) {
            return columns.columns().stream()
                    .filter(column -> names.wire(column.name()).equals(wireName))
                    .findFirst();
        }
    }

    /**
     * Declared index, view or trigger.
     *
     * @param target table or view to which it belongs; a view belongs to itself
     * @param sql statement that the database remembers, and that every release can read
     * @param installed statement to be executed in the database
     */
    record Other(Kind kind, String name, String target, String sql, String installed, SchemaStatement statement) {

        Other(Kind kind, String name, String target, String sql, SchemaStatement statement) {
            this(kind, name, target, sql, sql, statement);
        }
    }

    /** @throws SchemaException with all that SQLite rejects or that cannot be replicated */
    static DeclaredSchema read(List<SchemaSource> sources) {
        try (Connection scratch = Scratch.open()) {
            ProvidedViews.declare(scratch);
            return new SchemaReader(scratch, sources).read();
        } catch (SQLException e) {
            throw new SchemaException("failed to read the schema: " + SqlErrors.reason(e), e);
        }
    }

    Optional<Table> table(String name) {
        return tables.stream()
                .filter(table -> SqlNames.same(table.name(), name))
                .findFirst();
    }

    /** Returns whether the application declares tables, besides reserved ones. */
    boolean hasOwnTables() {
        return tables.stream().anyMatch(table -> !ReservedTables.contains(table.name()));
    }

    Optional<Other> other(Kind kind, String name) {
        return others.stream()
                .filter(other -> other.kind() == kind && SqlNames.same(other.name(), name))
                .findFirst();
    }
}
