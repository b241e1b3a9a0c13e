package dev.corrosion.postgres.sql;

import static dev.corrosion.postgres.type.PgType.UNKNOWN;

import dev.corrosion.postgres.sql.Query.Field;
import dev.corrosion.postgres.sql.routines.Errors;
import dev.corrosion.postgres.sql.routines.Lists;
import dev.corrosion.postgres.type.PgException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Names that the expressions of one query can use. */
final class NameScope {
    /**
     * A table, subquery or function in FROM.
     *
     * @param alias name in the statement
     * @param name name in the typed tree
     * @param fields its columns; empty if they are unknown
     * @param key columns of the primary key
     */
    record Source(String alias, String name, List<Field> fields, List<Expr> key) {}

    final @Nullable NameScope outer;
    final List<Source> sources = new ArrayList<>();

    /** Columns that need no qualifier, in the order of a star. */
    final List<Field> fields = new ArrayList<>();

    /** Columns of outer queries that this one and its subqueries have used. */
    final List<Expr> borrowed = new ArrayList<>();

    /** Values of the functions in FROM by their aliases, which may stand for their only column. */
    final Map<String, Expr> scalars = new HashMap<>();

    final Map<String, Query.Common> common = new HashMap<>();
    final Set<String> usedCommon = new HashSet<>();
    final Map<String, Syntax.Window> windows = new HashMap<>();

    /** Set while the results of a SELECT are analysed, where functions may return several rows. */
    @Nullable SetFunctions sets;

    NameScope(@Nullable NameScope outer) {
        this.outer = outer;
    }

    void add(Source source) {
        Errors.require(
                source.alias.isEmpty() || sources.stream().noneMatch(other -> other.alias.equals(source.alias)),
                "42712",
                "FROM has \"" + source.alias + "\" twice; give one an alias");
        sources.add(source);
        fields.addAll(source.fields);
    }

    Query.@Nullable Common findCommon(String name) {
        Query.Common found = common.get(name);
        usedCommon.add(name);
        return found != null || outer == null ? found : outer.findCommon(name);
    }

    /** Returns the source of a column; null for other expressions and columns of other queries. */
    @Nullable Source owner(Expr value) {
        return value instanceof Expr.Column column ? first(source -> source.name.equals(column.source())) : null;
    }

    private @Nullable Source source(String alias) {
        Source exact = first(source -> source.alias.equals(alias));
        return exact != null ? exact : first(source -> source.alias.equalsIgnoreCase(alias));
    }

    private @Nullable Source first(Predicate<Source> test) {
        return sources.stream().filter(test).findFirst().orElse(null);
    }

    List<Field> star(@Nullable String table) {
        Source source = table == null ? null : source(table);
        Errors.require(table == null || source != null, "42P01", "FROM has no table \"" + table + '"');
        Errors.require(!sources.isEmpty(), "42601", "SELECT * needs a FROM clause");
        if (source == null ? first(any -> any.fields.isEmpty()) != null : source.fields.isEmpty()) {
            return List.of(new Field("*", new Expr.Star(source == null ? null : source.name)));
        }
        return source == null ? fields : source.fields;
    }

    Expr column(@Nullable String table, String name) {
        Expr found = lookUp(table, name);
        if (found != null) {
            return found;
        }
        Errors.require(table == null, "42P01", "FROM has no table \"" + table + '"');
        Errors.refuse(source(name) != null, "a whole row as a value", "name the columns of " + name);
        throw new PgException("42703", "column \"" + name + "\" does not exist");
    }

    private @Nullable Expr lookUp(@Nullable String table, String name) {
        Source source = table == null ? first(any -> any.fields.isEmpty()) : source(table);
        Field field = table == null ? find(fields, name) : source == null ? null : find(source.fields, name);
        if (field != null) {
            return field.value();
        } else if (source != null) {
            Errors.require(source.fields.isEmpty(), "42703", "column " + table + '.' + name + " does not exist");
            return new Expr.Column(source.name, name, UNKNOWN);
        }
        if (table == null && scalars.containsKey(name)) {
            return scalars.get(name);
        }
        Expr found = outer == null ? null : outer.lookUp(table, name);
        borrowed.addAll(Lists.optional(found));
        return found;
    }

    /** Finds a column by its name, in another case if none is spelt exactly so. */
    static @Nullable Field find(List<Field> fields, String name) {
        boolean exact = fields.stream().anyMatch(field -> field.name().equals(name));
        Field found = null;
        for (Field field : fields) {
            if (exact ? field.name().equals(name) : field.name().equalsIgnoreCase(name)) {
                if (found != null && !found.equals(field)) {
                    throw new PgException("42702", "column \"" + name + "\" is ambiguous; name its table");
                }
                found = field;
            }
        }
        return found;
    }
}
