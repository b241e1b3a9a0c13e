package dev.corrosion.query.plan;

import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.syntax.Expr;
import dev.corrosion.sql.syntax.From;
import dev.corrosion.sql.syntax.Node;
import dev.corrosion.sql.syntax.Select;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The tables of a SELECT whose rows can be followed, and what its names mean.
 *
 * @param aliases lower-case names that the SELECT gives its result columns
 */
record FromClause(String text, List<FromTable> sources, Set<String> aliases) {

    private static final int MAX_SOURCES = 16;

    /** Column of one of the sources. */
    record Reference(FromTable source, Column column) {

        String sql() {
            return source.qualified(column);
        }
    }

    /** @throws NotFollowed if there is anything but tables with keys, joined by INNER, CROSS and LEFT JOIN */
    static FromClause of(Connection connection, DatabaseSchema catalog, ParsedSelect parsed, Select.Core core)
            throws SQLException {
        From clause = core.from();
        if (clause == null) {
            throw new NotFollowed("it reads no table");
        }
        if (clause.items().size() > MAX_SOURCES) {
            throw new NotFollowed("it joins more than " + MAX_SOURCES + " tables");
        }
        List<FromTable> sources = new ArrayList<>();
        for (From.Item item : clause.items()) {
            FromTable source = source(connection, catalog, item);
            if (sources.stream().anyMatch(other -> SqlNames.same(other.alias(), source.alias()))) {
                throw new NotFollowed("two of its tables are called " + source.alias());
            }
            sources.add(source);
        }
        FromClause from = new FromClause(parsed.text(clause), List.copyOf(sources), Expressions.aliases(core));
        for (From.Item item : clause.items()) {
            // An inner ON after a LEFT JOIN is an additional condition on its result, like WHERE
            if (item.on() != null && !item.join().keepsLeft() && from.mayUseOptional(item.on())) {
                throw new NotFollowed("an inner JOIN depends on a LEFT JOIN");
            }
        }
        return from;
    }

    private static FromTable source(Connection connection, DatabaseSchema catalog, From.Item item) throws SQLException {
        if (item.natural() || item.join().keepsRight()) {
            throw new NotFollowed(
                    "it has a " + (item.natural() ? "NATURAL" : item.join().name()) + " JOIN");
        }
        if (!item.using().isEmpty()) {
            throw new NotFollowed("it has a USING");
        }
        From.Source source = item.source();
        if (!(source.rows() instanceof From.Table named) || named.arguments() != null) {
            throw new NotFollowed("it reads from something that is not a table");
        }
        Expressions.requireMainSchema(named);
        if (source.index() != null) {
            throw new NotFollowed("it says which index is to be used");
        }
        String name = named.name();
        Table table = catalog.table(connection, name).orElseThrow(() -> new NotFollowed(name + " is not a table"));
        if (table.key().isEmpty()) {
            throw new NotFollowed(name + " has no primary key");
        }
        return new FromTable(
                Objects.requireNonNullElse(source.alias(), name),
                table,
                item.join().keepsLeft());
    }

    /** Returns the columns of {@code *} or {@code table.*}. */
    Stream<Reference> all(@Nullable String table) {
        return sources.stream()
                .filter(source -> table == null || SqlNames.same(source.alias(), table))
                .flatMap(source -> source.table().columns().stream().map(column -> new Reference(source, column)));
    }

    private List<Reference> find(Expr.Name name) {
        return all(name.table())
                .filter(one -> SqlNames.same(one.column().name(), name.column()))
                .toList();
    }

    /** Returns the column that an expression names; empty if it is something else, such as an alias or a rowid. */
    Optional<Reference> resolve(@Nullable Node part) {
        List<Reference> found =
                part instanceof Expr value && value.bare() instanceof Expr.Name name && name.schema() == null
                        ? find(name)
                        : List.of();
        return found.size() == 1 ? Optional.of(found.get(0)) : Optional.empty();
    }

    /** Returns whether a name is one that the query gives a column of its result, and that no table has. */
    boolean isAlias(Expr.Name name) {
        return name.table() == null
                && aliases.contains(SqlNames.lower(name.column()))
                && find(name).isEmpty();
    }

    /** Refuses an expression that would lose its meaning in a query with other columns. {@code use} begins the reason. */
    void requireNoAlias(Expr expression, String use) {
        for (Expr.Name name : expression.all(Expr.Name.class)) {
            if (isAlias(name)) {
                throw new NotFollowed(use + name.column() + ", a name that it gives itself");
            }
        }
    }

    /** Returns whether a condition without subqueries may refer to an optional table. */
    boolean mayUseOptional(Expr condition) {
        for (Expr.Name name : condition.all(Expr.Name.class)) {
            boolean mayBeAny = Expressions.isRowid(name.column()) || isAlias(name);
            Stream<Reference> meant = mayBeAny ? all(name.table()) : find(name).stream();
            if (meant.anyMatch(one -> one.source().optional())) {
                return true;
            }
        }
        return false;
    }
}
