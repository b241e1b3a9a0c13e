package dev.corrosion.store.sqlite.rewrite;

import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.TableColumn;
import dev.corrosion.sql.syntax.Expr;
import dev.corrosion.sql.syntax.Select;
import dev.corrosion.store.sqlite.rewrite.TypedSql.Reference;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** One SELECT or write, with the names that its expressions can use, in lower case. */
final class Scope {

    /**
     * An item of FROM.
     *
     * @param table null for a view or a subquery
     * @param unlisted the columns that {@code *} leaves out, such as those that USING takes from an earlier table
     * @param isWrittenRow whether it is the row of an upsert or a trigger, which the table need not have
     */
    record Source(
            String name, @Nullable String table, List<Column> columns, Set<String> unlisted, boolean isWrittenRow) {

        Source(String name, @Nullable String table, List<Column> columns) {
            this(name, table, columns, new HashSet<>(0), false);
        }

        static Source writtenRow(String name, String table, Catalog catalog) {
            return new Source(name, table, catalog.columns(table), Set.of(), true);
        }

        @Nullable Column column(String named) {
            for (int i = 0; i < columns.size(); i++) {
                if (columns.get(i).name().equals(named)) {
                    return columns.get(i);
                }
            }
            return null;
        }

        String qualified(String column) {
            return (name.isEmpty() ? "" : SqlNames.quote(name) + ".") + SqlNames.quote(column);
        }
    }

    /** The tables of a WITH, which can use each other in any order. */
    record With(List<Select.CommonTable> tables, @Nullable With outer) {}

    final @Nullable Scope outer;
    final @Nullable With with;
    final List<Source> sources = new ArrayList<>(2);

    /** The columns of the result that have an alias. Only later clauses can use them. */
    Map<String, Column> aliases = Map.of();

    boolean isCompound;
    boolean hasLimit;

    @Nullable Expr where;

    List<Select.SortKey> order = List.of();

    Scope(@Nullable Scope outer, @Nullable With with) {
        this.outer = outer;
        this.with = with;
    }

    /** Returns the scope of a query or write in this one. */
    Scope inner(List<Select.CommonTable> tables) {
        return new Scope(this, tables.isEmpty() ? with : new With(tables, with));
    }

    /** Returns a scope with the same surroundings, and without the tables of this one. */
    Scope sibling() {
        return new Scope(outer, with);
    }

    @Nullable Reference find(@Nullable String table, String name) {
        for (Scope scope = this; scope != null; scope = scope.outer) {
            for (Source source : scope.sources) {
                Column column = table == null || table.equals(source.name) ? source.column(name) : null;
                if (column != null) {
                    return new Reference(table == null ? scope.joined(column) : column, source, this);
                }
            }
            Column alias = table == null ? scope.aliases.get(name) : null;
            if (alias != null) {
                return new Reference(alias, null, this);
            }
        }
        return null;
    }

    /** A column of USING is a decimal if it is one in any of its tables. */
    private Column joined(Column column) {
        Column joined = column;
        for (Source source : sources) {
            Column other = source.unlisted.contains(column.name()) ? source.column(column.name()) : null;
            if (other != null && other.type().isDecimal()) {
                ValueType type = joined.type().or(other.type());
                joined = new Column(column.name(), type, column.declared(), column.values(), column.isDirect());
            }
        }
        return joined;
    }

    /** Returns the columns of {@code *} or {@code table.*}. */
    List<Reference> star(@Nullable String table) {
        List<Reference> all = new ArrayList<>();
        for (Source source : sources) {
            for (Column column : source.columns) {
                TableColumn declared = column.declared();
                boolean isHidden = declared != null && declared.kind() == TableColumn.Kind.HIDDEN;
                if (!isHidden
                        && (table == null ? !source.unlisted.contains(column.name()) : table.equals(source.name))) {
                    all.add(new Reference(table == null ? joined(column) : column, source, this));
                }
            }
        }
        return all;
    }
}
