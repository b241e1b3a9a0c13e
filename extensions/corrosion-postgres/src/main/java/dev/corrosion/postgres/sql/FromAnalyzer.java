package dev.corrosion.postgres.sql;

import static dev.corrosion.postgres.type.PgType.BOOL;
import static dev.corrosion.postgres.type.PgType.NUMERIC;
import static dev.corrosion.postgres.type.PgType.UNKNOWN;

import dev.corrosion.postgres.catalog.CatalogTables;
import dev.corrosion.postgres.sql.Expr.Op;
import dev.corrosion.postgres.sql.Query.Field;
import dev.corrosion.postgres.sql.routines.Errors;
import dev.corrosion.postgres.sql.routines.Lists;
import dev.corrosion.postgres.type.PgException;
import dev.corrosion.postgres.type.PgType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Analyses the tables, joins, subqueries and functions in FROM, and adds their columns to a scope. */
final class FromAnalyzer {
    /** Functions about things that a node does not have, so that they return no rows, with their columns. */
    private static final Map<String, List<String>> EMPTY = Map.of(
            "pg_partition_ancestors",
            List.of("relid"),
            "pg_partition_tree",
            List.of("relid", "parentrelid", "isleaf", "level"),
            "pg_get_publication_tables",
            List.of("pubid", "relid", "attrs", "qual"),
            "pg_options_to_table",
            List.of("option_name", "option_value"),
            "aclexplode",
            List.of("grantor", "grantee", "privilege_type", "is_grantable"));

    private final Analysis analysis;
    private final NameScope scope;

    FromAnalyzer(Analysis analysis, NameScope scope) {
        this.analysis = analysis;
        this.scope = scope;
    }

    Query.From analyse(Syntax.From from) {
        if (from instanceof Syntax.Table table) {
            return table(table);
        } else if (from instanceof Syntax.Derived derived) {
            return derived(analysis.queries.typed(derived.query(), new NameScope(scope.outer)), derived.alias());
        } else if (from instanceof Syntax.Rows rows) {
            return function(rows);
        }
        analysis.enter();
        return analysis.leave(join((Syntax.Join) from));
    }

    private Query.From derived(Query query, Syntax.Alias alias) {
        Query.Derived derived = new Query.Derived(query, analysis.source(alias.name()));
        add(alias, derived.source(), derived.fields(), List.of());
        return derived;
    }

    private void add(Syntax.Alias alias, String source, List<Field> fields, List<Expr> key) {
        scope.add(new NameScope.Source(alias.name(), source, renamed(fields, alias), key));
    }

    static List<Field> renamed(List<Field> fields, Syntax.Alias alias) {
        int count = alias.columns().size();
        Errors.require(count <= fields.size(), "42P10", alias.name() + " has fewer columns than names");
        return Lists.concat(
                Lists.zip(alias.columns(), fields, (name, field) -> new Field(name, field.value())),
                fields.subList(count, fields.size()));
    }

    private Query.From table(Syntax.Table table) {
        String name = table.name();
        String schema = table.schema();
        String source = analysis.source(table.alias().name());
        Query.Common common = schema == null ? scope.findCommon(name) : null;
        if (common != null) {
            add(table.alias(), source, new Query.Derived(common.query(), source).fields(), List.of());
            return new Query.Table(null, common.name(), source);
        } else if (schema == null && name.startsWith("pg_") && analysis.tables.columns(name) == null) {
            schema = "pg_catalog";
        }
        if (!"pg_catalog".equals(schema) && !"information_schema".equals(schema)) {
            analysis.reads.add(name);
            addTable(table, source);
            return new Query.Table(null, name, source);
        }
        Map<String, PgType> types = CatalogTables.columns(Objects.requireNonNull(schema), name);
        if (types == null) {
            throw missing(name);
        }
        analysis.catalog.add(schema.equals("pg_catalog") ? name : schema + '.' + name);
        List<Field> fields = new ArrayList<>();
        types.forEach((column, type) -> fields.add(new Field(column, new Expr.Column(source, column, type))));
        add(table.alias(), source, fields, Lists.map(Lists.optional(NameScope.find(fields, "oid")), Field::value));
        return new Query.Table(schema, name, source);
    }

    private static PgException missing(String table) {
        return new PgException("42P01", "relation \"" + table + "\" does not exist");
    }

    /** Adds a table of the node and returns its columns. */
    List<Tables.Column> addTable(Syntax.Table table, String source) {
        Errors.require(
                table.schema() == null || "public".equals(table.schema()),
                "3F000",
                "schema \"" + table.schema() + "\" does not exist; tables are in the schema public");
        List<Tables.Column> columns = analysis.tables.columns(table.name());
        if (columns == null) {
            throw missing(table.name());
        }
        List<Field> fields = new ArrayList<>();
        List<Expr> key = new ArrayList<>();
        for (Tables.Column column : columns) {
            SchemaTables.Declaration declared = analysis.declaration(table.name(), column.name());
            PgType type = Objects.requireNonNullElse(column.type(), UNKNOWN);
            Expr value = Expr.Stored.of(
                    new Expr.Column(source, column.name(), type, column.notNull(), declared.index()),
                    type == NUMERIC ? declared.scale() : -1);
            fields.add(new Field(column.name(), value));
            if (column.key()) {
                key.add(value);
            }
        }
        add(table.alias(), source, fields, key);
        return columns;
    }

    private Query.From join(Syntax.Join join) {
        int start = scope.fields.size();
        int sources = scope.sources.size();
        Query.From left = analyse(join.left());
        int middle = scope.fields.size() - start;
        Query.From right = analyse(join.right());
        List<Field> both = scope.fields.subList(start, scope.fields.size());
        if (join.natural() || !join.using().isEmpty()) {
            return new Query.Join(join.side(), left, right, merge(join, both, middle));
        }
        NameScope visible = new NameScope(scope.outer);
        visible.fields.addAll(both);
        visible.sources.addAll(scope.sources.subList(sources, scope.sources.size()));
        return new Query.Join(
                join.side(), left, right, new ExpressionAnalyzer(analysis, visible).clause(join.on(), BOOL, "JOIN/ON"));
    }

    /** Replaces each pair of columns of USING by one at the start, and returns the condition. */
    private @Nullable Expr merge(Syntax.Join join, List<Field> both, int middle) {
        List<Field> left = List.copyOf(both.subList(0, middle));
        List<Field> right = List.copyOf(both.subList(middle, both.size()));
        List<Expr> conditions = new ArrayList<>();
        for (String name : join.natural() ? Lists.map(left, Field::name) : join.using()) {
            Field first = NameScope.find(left, name);
            Field second = NameScope.find(right, name);
            if (first == null || second == null) {
                Errors.require(join.natural(), "42703", "column \"" + name + "\" of USING must be in both tables");
                continue;
            }
            List<Expr> pair = analysis.casts.unified(List.of(first.value(), second.value()));
            Expr merged = join.side() == Syntax.Side.FULL
                    ? Op.COALESCE.of(pair.get(0).type(), pair)
                    : pair.get(join.side() == Syntax.Side.RIGHT ? 1 : 0);
            Errors.require(both.remove(first) && both.remove(second), "42701", "USING has \"" + name + "\" twice");
            both.add(conditions.size(), new Field(name, merged));
            conditions.add(analysis.calls.operator("=", pair));
        }
        return conditions.isEmpty() ? null : Op.AND.of(BOOL, conditions);
    }

    private Query.From function(Syntax.Rows rows) {
        String name = rows.call().name();
        Syntax.Alias alias = rows.alias();
        List<Expr> arguments =
                new ExpressionAnalyzer(analysis, scope).all(rows.call().arguments());
        List<String> none = EMPTY.get(name);
        if (none != null) {
            analysis.catalog.add(name);
            List<String> names = rows.ordinality() ? Lists.concat(none, List.of("ordinality")) : none;
            return derived(
                    new Query.Select(
                            Lists.map(names, column -> new Field(column, new Expr.Constant(null, UNKNOWN))),
                            null,
                            Expr.of(0)),
                    alias);
        } else if (arguments.isEmpty() && CatalogTables.columns("pg_catalog", name) != null) {
            return table(new Syntax.Table("pg_catalog", name, alias));
        }
        boolean simple = !rows.ordinality()
                && arguments.stream().noneMatch(value -> value.contains(part -> scope.owner(part) != null));
        if (!SetFunctions.isKnown(name)) {
            Field value = new Field(alias.name(), analysis.calls.function(name, arguments));
            Errors.refuse(!simple, name + " in FROM", "use it in the results");
            return derived(new Query.Select(List.of(value), null, null), alias);
        }
        String source = analysis.source(alias.name());
        SetFunctions sets = new SetFunctions(analysis, source);
        if (name.equals("generate_series") && simple) {
            return derived(
                    sets.series(arguments),
                    alias.columns().isEmpty() ? new Syntax.Alias(alias.name(), List.of(alias.name())) : alias);
        }
        boolean pair = name.equals("_pg_expandarray");
        Expr value = sets.add(name, arguments);
        List<Field> fields = new ArrayList<>(
                List.of(new Field(pair ? "x" : name.startsWith("json") ? "value" : alias.name(), value)));
        if (pair || rows.ordinality()) {
            fields.add(new Field(pair ? "n" : "ordinality", sets.ordinality()));
        } else {
            scope.scalars.put(alias.name(), value);
        }
        add(alias, source, fields, List.of());
        return Objects.requireNonNull(sets.rows());
    }
}
