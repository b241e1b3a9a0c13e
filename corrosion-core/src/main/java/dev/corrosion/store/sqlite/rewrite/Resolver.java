package dev.corrosion.store.sqlite.rewrite;

import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.syntax.Expr;
import dev.corrosion.sql.syntax.From;
import dev.corrosion.sql.syntax.Node;
import dev.corrosion.sql.syntax.ParsedSql;
import dev.corrosion.sql.syntax.Select;
import dev.corrosion.sql.syntax.View;
import dev.corrosion.sql.syntax.Write;
import dev.corrosion.store.sqlite.rewrite.Scope.Source;
import dev.corrosion.store.sqlite.rewrite.TypedSql.Reference;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Finds the column of each name in a statement as SQLite does, and has each expression {@linkplain Types typed}. */
final class Resolver {

    private final TypedSql sql;

    /** Whether the nodes have been resolved before, with narrower types. */
    private boolean isRepeating;

    private Resolver(TypedSql sql) {
        this.sql = sql;
    }

    /**
     * Resolves a query, a write, or the query of a view. A name that is not known gets no column, and is left to SQLite.
     *
     * @param around rows that the statement can use besides its own tables
     */
    static TypedSql resolve(ParsedSql parsed, Catalog catalog, List<Source> around) {
        Resolver resolver = new Resolver(new TypedSql(parsed, catalog));
        Scope scope = new Scope(null, null);
        scope.sources.addAll(around);
        if (parsed.tree() instanceof Write write) {
            resolver.write(write, scope.inner(write.with()));
        } else {
            resolver.visit(parsed.tree() instanceof View view ? view.select() : parsed.tree(), scope);
        }
        return resolver.sql;
    }

    private void visit(@Nullable Node node, Scope scope) {
        if (node instanceof Select select) {
            select(select, scope, start -> {});
        } else if (node instanceof From.Table table) {
            source(table, null, scope);
        } else if (node != null) {
            visitAll(node.children(), scope);
            if (node instanceof Expr.Name name) {
                refer(name, scope.find(lower(name.table()), SqlNames.lower(name.column())));
            }
            add(node);
        }
    }

    private void visitAll(List<? extends Node> nodes, Scope scope) {
        for (int i = 0; i < nodes.size(); i++) {
            visit(nodes.get(i), scope);
        }
    }

    private static @Nullable String lower(@Nullable String name) {
        return name == null ? null : SqlNames.lower(name);
    }

    private void refer(Expr name, @Nullable Reference reference) {
        if (reference != null) {
            sql.references.put(name, reference);
        }
    }

    private void add(Node node) {
        if (node instanceof Expr value) {
            sql.types.put(value, Types.of(sql, value));
        }
        if (!isRepeating) {
            sql.nodes.add(node);
        }
    }

    /** @param start gets the columns of the first SELECT, which later ones read if the query is recursive */
    private List<Column> select(Select select, Scope around, Consumer<List<Column>> start) {
        Scope scope = around.inner(select.with());
        scope.order = select.order();
        scope.hasLimit = select.limit() != null;
        List<List<Column>> terms = new ArrayList<>();
        for (Select.Term term : select.terms()) {
            Scope own = terms.isEmpty() ? scope : scope.sibling();
            terms.add(term instanceof Select.Core core ? core(core, own) : values((Select.Values) term, own));
            start.accept(terms.get(0));
        }
        List<Column> columns = union(terms);
        if (terms.size() > 1) {
            scope.isCompound = true;
            scope.aliases = new HashMap<>();
            columns.forEach(column -> scope.aliases.putIfAbsent(column.name(), column));
        }
        for (Select.SortKey key : select.order()) {
            term(key.value(), scope, columns, true);
            add(key);
        }
        visit(select.limit(), scope);
        sql.results.put(select, columns);
        add(select);
        return columns;
    }

    private List<Column> union(List<List<Column>> terms) {
        List<Column> first = terms.get(0);
        if (terms.size() == 1 || terms.stream().anyMatch(term -> term.size() != first.size())) {
            return first;
        }
        List<Column> columns = new ArrayList<>();
        for (Column column : first) {
            List<Column> all =
                    terms.stream().map(term -> term.get(columns.size())).toList();
            List<Expr> values =
                    all.stream().flatMap(one -> one.values().stream()).toList();
            boolean isDirect = all.stream().allMatch(Column::isDirect);
            ValueType type = isDirect
                    ? Types.either(sql, values)
                    : all.stream().map(Column::type).reduce(ValueType::or).orElseThrow();
            columns.add(new Column(column.name(), type, null, values, isDirect));
        }
        return columns;
    }

    private List<Column> values(Select.Values values, Scope scope) {
        List<List<Column>> rows = new ArrayList<>();
        for (Expr.Parentheses items : values.rows()) {
            List<Column> row = new ArrayList<>();
            for (Expr item : items.items()) {
                row.add(result("column" + (row.size() + 1), item, scope));
            }
            rows.add(row);
        }
        return union(rows);
    }

    private List<Column> core(Select.Core core, Scope scope) {
        List<Expr> joins = new ArrayList<>();
        from(core.from(), scope, joins);
        List<Column> columns = results(core.results(), scope);
        filter(joins, core.where(), scope);
        for (Expr term : core.groupBy()) {
            term(term, scope, columns, false);
        }
        visit(core.having(), scope);
        visitAll(core.windows(), scope);
        return columns;
    }

    private void filter(List<Expr> joins, @Nullable Expr where, Scope scope) {
        scope.where = where;
        visitAll(joins, scope);
        visit(where, scope);
    }

    private List<Column> results(List<Select.Result> results, Scope scope) {
        List<Column> columns = new ArrayList<>();
        Map<String, Column> aliases = new HashMap<>();
        for (Select.Result result : results) {
            if (result instanceof Select.AllColumns star) {
                List<Reference> all = scope.star(lower(star.table()));
                all.forEach(one -> columns.add(one.column()));
                sql.stars.put(star, all);
                add(star);
            } else if (result instanceof Select.ResultColumn item) {
                String alias = item.alias();
                Column column = result(SqlNames.lower(alias == null ? name(item.value()) : alias), item.value(), scope);
                columns.add(column);
                if (alias != null) {
                    aliases.putIfAbsent(column.name(), column);
                }
            }
        }
        scope.aliases = aliases;
        return columns;
    }

    private Column result(String name, Expr value, Scope scope) {
        visit(value, scope);
        return new Column(name, sql.type(value), null, List.of(value), true);
    }

    private String name(Expr value) {
        return withoutCollation(value) instanceof Expr.Name name ? name.column() : sql.parsed.text(value);
    }

    private static Expr withoutCollation(Expr value) {
        return value.bare() instanceof Expr.Collate collate ? withoutCollation(collate.value()) : value.bare();
    }

    /**
     * Resolves a term of ORDER BY or GROUP BY, in which a number is the position of a column in the result.
     *
     * @param aliasesFirst whether a name stands for a column of the result, even if a table has it too
     */
    private void term(Expr term, Scope scope, List<Column> result, boolean aliasesFirst) {
        Expr value = withoutCollation(term);
        Column column = null;
        if (value instanceof Expr.Literal number && number.text().matches("0*[1-9]\\d{0,4}")) {
            int position = Integer.parseInt(number.text());
            column = position > result.size() ? null : result.get(position - 1);
        } else if (aliasesFirst && value instanceof Expr.Name name && name.table() == null) {
            column = scope.aliases.get(SqlNames.lower(name.column()));
        }
        if (column == null) {
            visit(term, scope);
        } else {
            refer(value, new Reference(column, null, scope));
            add(value);
        }
    }

    /** @param joins gets the conditions, which can also name later tables and aliases */
    private void from(@Nullable From from, Scope scope, List<Expr> joins) {
        for (From.Item item : from == null ? List.<From.Item>of() : from.items()) {
            List<String> shared = item.natural()
                    ? scope.star(null).stream().map(one -> one.column().name()).toList()
                    : item.using();
            int first = scope.sources.size();
            source(item.source(), scope, joins);
            for (String name : shared) {
                join(SqlNames.lower(name), first, scope);
            }
            if (item.on() != null) {
                joins.add(item.on());
            }
        }
    }

    /** @param first the position of the first source that USING or NATURAL adds */
    private void join(String name, int first, Scope scope) {
        scope.sources.subList(first, scope.sources.size()).forEach(source -> source.unlisted()
                .add(name));
        List<Reference> sides = new ArrayList<>();
        for (Source source : scope.sources) {
            Column column = source.column(name);
            if (column != null) {
                sides.add(new Reference(column, source, scope));
            }
        }
        if (sides.size() > 1) {
            sql.joined.addAll(sides);
        }
    }

    private void source(From.Source source, Scope scope, List<Expr> joins) {
        String alias = lower(source.alias());
        if (source.rows() instanceof From.Table table) {
            scope.sources.add(source(table, alias, scope));
            add(source);
        } else if (source.rows() instanceof Select select) {
            List<Column> columns = Column.asTable(select(select, scope.sibling(), start -> {}), List.of());
            scope.sources.add(new Source(alias == null ? "" : alias, null, columns));
        } else {
            int first = scope.sources.size();
            from((From) source.rows(), scope, joins);
            // The columns of a join can be named with its alias too, but * has them once.
            for (Source inner :
                    List.copyOf(scope.sources.subList(first, alias == null ? first : scope.sources.size()))) {
                Set<String> all = inner.columns().stream().map(Column::name).collect(Collectors.toSet());
                scope.sources.add(
                        new Source(Objects.requireNonNull(alias), inner.table(), inner.columns(), all, false));
            }
        }
    }

    private Source source(From.Table table, @Nullable String alias, Scope scope) {
        String name = SqlNames.lower(table.name());
        visit(table.arguments(), scope);
        for (Scope.With with = scope.with; with != null && table.schema() == null; with = with.outer()) {
            for (Select.CommonTable common : with.tables()) {
                if (SqlNames.same(name, common.name())) {
                    sql.results.put(table, commonTable(common, new Scope(scope.outer, with)));
                    return new Source(alias == null ? name : alias, null, sql.columns(table));
                }
            }
        }
        add(table);
        return stored(name, alias);
    }

    private Source stored(String name, @Nullable String alias) {
        return new Source(
                alias == null ? name : alias, sql.catalog.view(name) == null ? name : null, sql.catalog.columns(name));
    }

    /** Resolves a table of WITH where it is first used, since it can name the columns around that place. */
    private List<Column> commonTable(Select.CommonTable table, Scope scope) {
        if (sql.results.putIfAbsent(table, List.of()) != null) {
            return sql.columns(table);
        }
        Consumer<List<Column>> define = columns -> sql.results.put(table, Column.asTable(columns, table.columns()));
        List<Column> all = select(table.select(), scope, define);
        boolean isWider = !kinds(all).equals(kinds(sql.columns(table)));
        define.accept(all);
        if (isWider && !isRepeating) {
            // A recursion that starts with an integer may go on with decimals.
            isRepeating = true;
            define.accept(select(table.select(), scope, start -> {}));
            isRepeating = false;
        }
        return sql.columns(table);
    }

    private static List<ValueType.Kind> kinds(List<Column> columns) {
        return columns.stream().map(column -> column.type().kind()).toList();
    }

    private void write(Write write, Scope scope) {
        String table = SqlNames.lower(((From.Table) write.target().rows()).name());
        scope.sources.add(stored(table, lower(write.target().alias())));
        List<Expr> joins = new ArrayList<>();
        if (write instanceof Write.Insert insert) {
            visit(insert.rows(), scope.sibling());
            scope.sources.add(Source.writtenRow("excluded", table, sql.catalog));
            // The key of an upsert must stay as its index has it.
            for (Write.Upsert upsert : insert.upserts()) {
                visitAll(upsert.set(), scope);
                filter(joins, upsert.where(), scope);
            }
        } else if (write instanceof Write.Update update) {
            from(update.from(), scope, joins);
            visitAll(update.set(), scope);
            filter(joins, update.where(), scope);
            visitAll(update.order(), scope);
            visit(update.limit(), scope);
        } else if (write instanceof Write.Delete delete) {
            filter(joins, delete.where(), scope);
            visitAll(delete.order(), scope);
            visit(delete.limit(), scope);
        }
        Scope returned = scope.sibling();
        returned.sources.add(stored(table, null));
        sql.results.put(write, results(write.returning(), returned));
        add(write);
    }
}
