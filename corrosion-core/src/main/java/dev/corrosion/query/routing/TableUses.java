package dev.corrosion.query.routing;

import dev.corrosion.query.grammar.SQLiteParser.Column_aliasContext;
import dev.corrosion.query.grammar.SQLiteParser.Common_tableContext;
import dev.corrosion.query.grammar.SQLiteParser.Derived_tableContext;
import dev.corrosion.query.grammar.SQLiteParser.ExprContext;
import dev.corrosion.query.grammar.SQLiteParser.Function_callContext;
import dev.corrosion.query.grammar.SQLiteParser.In_tableContext;
import dev.corrosion.query.grammar.SQLiteParser.Join_clauseContext;
import dev.corrosion.query.grammar.SQLiteParser.Join_constraintContext;
import dev.corrosion.query.grammar.SQLiteParser.Join_operatorContext;
import dev.corrosion.query.grammar.SQLiteParser.NameContext;
import dev.corrosion.query.grammar.SQLiteParser.Name_listContext;
import dev.corrosion.query.grammar.SQLiteParser.Named_tableContext;
import dev.corrosion.query.grammar.SQLiteParser.NestedContext;
import dev.corrosion.query.grammar.SQLiteParser.Order_by_stmtContext;
import dev.corrosion.query.grammar.SQLiteParser.Primary_columnContext;
import dev.corrosion.query.grammar.SQLiteParser.Relation_collateContext;
import dev.corrosion.query.grammar.SQLiteParser.Result_columnContext;
import dev.corrosion.query.grammar.SQLiteParser.Select_coreContext;
import dev.corrosion.query.grammar.SQLiteParser.Select_stmtContext;
import dev.corrosion.query.grammar.SQLiteParser.Select_termContext;
import dev.corrosion.query.grammar.SQLiteParser.SubqueryContext;
import dev.corrosion.query.grammar.SQLiteParser.Table_functionContext;
import dev.corrosion.query.grammar.SQLiteParser.Table_or_subqueryContext;
import dev.corrosion.query.plan.BareTerm;
import dev.corrosion.query.plan.Column;
import dev.corrosion.query.plan.DatabaseSchema;
import dev.corrosion.query.plan.Expressions;
import dev.corrosion.query.plan.NotFollowed;
import dev.corrosion.query.plan.ParsedSelect;
import dev.corrosion.query.plan.SelectParts;
import dev.corrosion.query.plan.Table;
import dev.corrosion.shaded.antlr.ParserRuleContext;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.SqlToken;
import dev.corrosion.sql.SqlTokenizer;
import dev.corrosion.store.sqlite.UserSql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds each use of a table in a query, its subqueries and its views, and what must hold for a row to affect the result there.
 * It works from the inside out: each SELECT restricts all uses within it by its own conditions.
 */
final class TableUses {

    /** Views and common tables are analysed for each use, so a short text can have very many. */
    private static final int MAX_PARTS = 256;

    /** Table functions that read nothing but their arguments. */
    private static final Set<String> PURE_FUNCTIONS = Set.of("json_each", "json_tree", "jsonb_each", "jsonb_tree");

    /** A text, and the common tables that are visible at a place in it. */
    private record Place(
            ParsedSelect parsed,
            List<Common_tableContext> tables,
            @Nullable Place outer) {}

    private final Connection connection;
    private final DatabaseSchema catalog;
    private final List<TableUse> uses = new ArrayList<>();

    /** Common tables that are being analysed, and whether each has turned out to be recursive. */
    private final Map<Common_tableContext, Boolean> expanding = new HashMap<>();

    private int parts;

    /** Number of expressions around the present SELECT. */
    private int depth;

    private TableUses(Connection connection, DatabaseSchema catalog) {
        this.connection = connection;
        this.catalog = catalog;
    }

    /** @throws NotFollowed if the query may read something else */
    static List<TableUse> of(Connection connection, DatabaseSchema catalog, ParsedSelect parsed) throws SQLException {
        TableUses analysis = new TableUses(connection, catalog);
        analysis.statement(parsed);
        return analysis.uses;
    }

    private Relation statement(ParsedSelect parsed) throws SQLException {
        return select(parsed.tree().select_stmt(), new Place(parsed, List.of(), null), null);
    }

    private Relation select(Select_stmtContext select, Place around, @Nullable NameScope outer) throws SQLException {
        Place place = select.with_clause() == null
                ? around
                : new Place(around.parsed(), select.with_clause().common_table(), around);
        ExpressionFacts withoutTables = expressions(place, new NameScope(null, Set.of()));
        int first = uses.size();
        // The ORDER BY of a compound can only repeat result columns.
        Order_by_stmtContext order = select.compound_operator().isEmpty() ? select.order_by_stmt() : null;
        List<Relation> terms = new ArrayList<>();
        for (Select_termContext term : select.select_term()) {
            countPart();
            withoutTables.visit(term.values_clause());
            terms.add(term.select_core() == null ? Relation.UNKNOWN : core(term.select_core(), order, place, outer));
        }
        if (select.limit_stmt() != null) {
            withoutTables.visit(select.limit_stmt());
            TableUse.isolate(since(first));
        }
        Relation all = terms.stream().reduce(Relation::union).orElseThrow();
        // With a COLLATE in ORDER BY, SQLite may take other rows of a compound for equal.
        boolean collated = terms.size() > 1
                && select.order_by_stmt() != null
                && !ParsedSelect.all(select.order_by_stmt(), Relation_collateContext.class)
                        .isEmpty();
        return collated ? all.map(value -> Operand.unknown()) : all;
    }

    private Relation core(
            Select_coreContext core, @Nullable Order_by_stmtContext order, Place place, @Nullable NameScope outer)
            throws SQLException {
        int first = uses.size();
        Set<String> aliases = SelectParts.aliases(core);
        aliases.forEach(TableUses::requireNoTruth);
        NameScope scope = new NameScope(outer, aliases);
        ExpressionFacts expressions = expressions(place, scope);
        Facts joined =
                core.join_clause() == null ? Facts.NONE : from(core.join_clause(), place, outer, scope, expressions);
        Facts facts = joined.and(expressions.whenTrue(core.where));
        List<TableUse> input = since(first);

        // A column of an outer SELECT is unknown outside: in a compound, it would be taken for present in every term.
        Relation rows = new Relation(outputs(core, scope, expressions), facts)
                .map(value -> isMadeOf(value, input) ? value : Operand.unknown());
        List<Operand> groups = new ArrayList<>();
        for (ExprContext term : core.group_by) {
            groups.add(
                    term.getText().matches("[0-9]{1,4}")
                            ? rows.column(Integer.parseInt(term.getText()) - 1)
                            : expressions.value(term));
        }
        expressions.visit(core.having);
        expressions.visit(core.window_clause());
        expressions.visit(order);
        if (depth > 0 && expressions.mayAggregateOuterRows) {
            throw new NotFollowed("a subquery may aggregate the rows of an outer SELECT");
        }

        // An aggregate without GROUP BY has a row even if no row meets its conditions.
        boolean oneRow = groups.isEmpty() && (expressions.hasAggregate || core.having != null);
        (oneRow ? input : since(first)).forEach(use -> use.restrict(facts));
        Set<Operand> partitions = expressions.partitions;
        if (!oneRow
                && groups.isEmpty()
                && partitions.size() == 1
                && partitions.iterator().next() instanceof Operand.Stored) {
            return rows.map(value ->
                    partitions.contains(value) ? value : Operand.unknown()); // a row affects only its partition
        }
        if (!partitions.isEmpty()) {
            TableUse.isolate(since(first));
        }
        if (!oneRow && groups.isEmpty()) {
            return rows;
        }
        Operand extreme = extreme(core, expressions);
        Relation grouped = rows.map(value -> groups.contains(value) ? value : Operand.unknown());
        if (extreme instanceof Operand.Stored) {
            TableUse.isolate(since(first));
            grouped = rows.map(value -> extreme.nullUnless(facts));
        }
        return new Relation(grouped.columns(), oneRow ? Facts.NONE : facts);
    }

    private static boolean isMadeOf(Operand value, List<TableUse> input) {
        Operand column = value instanceof Operand.Either either ? either.stored() : value;
        return !(column instanceof Operand.Stored stored)
                || stored.origins().stream().allMatch(origin -> input.contains(origin.use()));
    }

    /** Returns the column of {@code SELECT max(column)} or {@code min}, since the result is its value in some row. */
    private static Operand extreme(Select_coreContext core, ExpressionFacts expressions) throws SQLException {
        ExprContext only =
                core.result_column().size() == 1 ? core.result_column(0).expr() : null;
        if (only != null
                && Expressions.unwrap(only).getChild(0) instanceof Function_callContext call
                && Set.of("min", "max").contains(Expressions.functionName(call))
                && call.over_clause() == null
                && call.expr().size() == 1
                && Expressions.unwrap(call.expr(0)) instanceof Primary_columnContext name) {
            return expressions.value(name);
        }
        return Operand.unknown();
    }

    /** Returns the result columns; empty if their number or a name that could hide another is unknown. */
    private static List<Relation.Output> outputs(Select_coreContext core, NameScope scope, ExpressionFacts expressions)
            throws SQLException {
        List<Relation.Output> outputs = new ArrayList<>();
        boolean known = true;
        for (Result_columnContext item : core.result_column()) {
            if (item.expr() == null) {
                List<Relation.Output> all = scope.all(unquoted(item.name(), null));
                known &= !all.isEmpty();
                outputs.addAll(all);
                continue;
            }
            String name = SelectParts.alias(item);
            ParserRuleContext bare = Expressions.unwrap(item.expr());
            if (name == null && bare instanceof Primary_columnContext column) {
                name = Expressions.columnName(column);
                known &= !Expressions.isRowid(name);
            } else if (name == null) {
                known &= !(bare instanceof Relation_collateContext)
                        && !(bare.getChild(0) instanceof Function_callContext call && BareTerm.isLookedThrough(call));
            }
            outputs.add(new Relation.Output(name, expressions.value(bare)));
        }
        return known ? outputs : List.of();
    }

    /** Fills the scope, and returns what holds for each joined row. */
    private Facts from(
            Join_clauseContext clause,
            Place place,
            @Nullable NameScope outer,
            NameScope scope,
            ExpressionFacts expressions)
            throws SQLException {
        List<List<TableUse>> within = new ArrayList<>();
        for (Table_or_subqueryContext item : clause.table_or_subquery()) {
            int first = uses.size();
            scope.sources.add(source(item, place, outer));
            within.add(since(first));
        }
        scope.joined = 1;
        Facts facts = scope.sources.get(0).relation().facts();
        List<TableUse> leftUses = new ArrayList<>(within.get(0));
        boolean merges = false;
        boolean hasRightJoin = false;
        for (int i = 1; i < scope.sources.size(); i++) {
            Join_operatorContext operator = clause.join_operator(i - 1);
            Join_constraintContext constraint = clause.join_constraint(i - 1);
            boolean keepsLeft = !operator.LEFT_().isEmpty() || !operator.FULL_().isEmpty();
            boolean keepsRight =
                    !operator.RIGHT_().isEmpty() || !operator.FULL_().isEmpty();
            boolean byNames = !operator.NATURAL_().isEmpty() || constraint.USING_() != null;
            merges |= byNames;
            hasRightJoin |= keepsRight;

            int first = uses.size();
            Facts same = byNames ? using(scope, names(constraint.name_list())) : Facts.NONE;
            scope.joined++;
            Facts left = facts;
            Facts right = scope.sources.get(i).relation().facts();
            Facts both = left.and(right).and(same).and(expressions.whenTrue(constraint.expr()));
            if (keepsLeft) {
                Facts matched = keepsRight ? right : both;
                within.get(i).forEach(use -> use.restrict(matched));
                scope.sources.set(i, scope.sources.get(i).nullUnless(matched));
            }
            if (keepsRight) {
                Facts matched = keepsLeft ? left : both;
                leftUses.forEach(use -> use.restrict(matched));
                scope.sources.subList(0, i).replaceAll(source -> source.nullUnless(matched));
            }
            since(first).forEach(use -> use.restrict(both));
            leftUses.addAll(within.get(i));
            leftUses.addAll(since(first));
            if (keepsLeft) {
                facts = keepsRight ? Facts.NONE : left;
            } else {
                facts = keepsRight ? right : both;
            }
        }
        if (merges && hasRightJoin) {
            throw new NotFollowed("it has USING or NATURAL beside a RIGHT or FULL JOIN");
        }
        return facts;
    }

    /**
     * Joins the next source by the names of columns.
     *
     * @param names empty for all that an earlier source has, too
     */
    private static Facts using(NameScope scope, List<String> names) {
        List<NameScope.Source> earlier = scope.sources.subList(0, scope.joined);
        NameScope.Source next = scope.sources.get(scope.joined);
        if (next.relation().hasUnknownNames()
                || earlier.stream().anyMatch(source -> source.relation().hasUnknownNames())) {
            throw new NotFollowed("it has USING or NATURAL, and a column without a name");
        }
        Facts facts = Facts.NONE;
        for (Relation.Output column : next.relation().columns()) {
            String name = Objects.requireNonNull(column.name());
            Optional<Operand> left = earlier.stream()
                    .flatMap(source -> source.relation().column(name).stream())
                    .findFirst();
            if (left.isPresent()
                    && (names.isEmpty() || names.stream().anyMatch(one -> SqlNames.same(one, name)))
                    && next.merged().add(SqlNames.lower(name))) {
                facts = facts.and(left.get().equalTo(column.value()));
            }
        }
        return facts;
    }

    private NameScope.Source source(Table_or_subqueryContext item, Place place, @Nullable NameScope outer)
            throws SQLException {
        List<NameContext> name;
        Relation relation;
        if (item instanceof Named_tableContext named) {
            name = named.schema == null ? List.of(named.table) : List.of(named.schema, named.table);
            relation = named(name, null, place);
        } else if (item instanceof Table_functionContext function) {
            name = function.name();
            relation = named(name, function.nested(), place);
        } else if (item instanceof Derived_tableContext derived) {
            name = List.of();
            relation = select(derived.subquery().select_stmt(), place, outer);
        } else {
            throw new NotFollowed("it has a join in parentheses");
        }
        String alias = unquoted(item.getRuleContext(Column_aliasContext.class, 0), name.isEmpty() ? null : last(name));
        return new NameScope.Source(alias, relation, new HashSet<>());
    }

    /** @param qualified the name, after that of a schema if there is one */
    private Relation named(List<NameContext> qualified, @Nullable NestedContext arguments, Place place)
            throws SQLException {
        countPart();
        String name = last(qualified);
        if (qualified.size() > 1 && !"main".equalsIgnoreCase(unquoted(qualified.get(0), null))) {
            throw new NotFollowed(name + " is not in the main schema");
        }
        for (Place at = place; at != null && qualified.size() == 1; at = at.outer()) {
            for (Common_tableContext common : at.tables()) {
                if (SqlNames.same(name, unquoted(common.name(), null))) {
                    return commonTable(common, at);
                }
            }
        }
        String view = catalog.view(name);
        if (view != null) {
            return view(view);
        }
        Optional<Table> table = catalog.table(name);
        if (table.isPresent()) {
            return table(table.get());
        }
        if (!PURE_FUNCTIONS.contains(SqlNames.lower(name))) {
            throw new NotFollowed(name + " is not an ordinary table");
        }
        expressions(place, new NameScope(null, Set.of())).visit(arguments);
        return Relation.UNKNOWN;
    }

    private Relation table(Table table) throws SQLException {
        TableUse use = new TableUse(table);
        uses.add(use);
        List<Relation.Output> columns = new ArrayList<>();
        for (Column column : table.columns()) {
            requireNoTruth(column.name());
            boolean isStored = !column.generated() || !UserSql.computes(connection, table.name(), column.name());
            columns.add(new Relation.Output(
                    column.name(),
                    catalog.collation(connection, table, column)
                            .filter(collation -> isStored)
                            .<Operand>map(collation -> new Operand.Stored(
                                    List.of(new Operand.Origin(use, column, collation)), Facts.NONE, false))
                            .orElse(Operand.unknown())));
        }
        return new Relation(columns, Facts.of(new Facts.Present(use)));
    }

    private Relation view(String create) throws SQLException {
        List<SqlToken> tokens = SqlTokenizer.tokenizeStored(create);
        List<String> names = new ArrayList<>();
        int at = 0;
        for (; !tokens.get(at).is("AS"); at++) {
            if (tokens.get(at).is("(") || tokens.get(at).is(",")) {
                names.add(Expressions.unquote(tokens.get(at + 1).text()));
            }
        }
        return statement(ParsedSelect.parse(create.substring(tokens.get(at).end())))
                .renamed(names);
    }

    /** In a recursion, any row can lead to any other, so nothing is known about its result. */
    private Relation commonTable(Common_tableContext common, Place place) throws SQLException {
        List<String> names = names(common.name_list());
        if (expanding.replace(common, true) != null) {
            return Relation.UNKNOWN.renamed(names);
        }
        expanding.put(common, false);
        Relation relation = select(common.subquery().select_stmt(), place, null).renamed(names);
        return Objects.requireNonNull(expanding.remove(common))
                ? new Relation(relation.columns(), Facts.NONE).map(value -> Operand.unknown())
                : relation;
    }

    private ExpressionFacts expressions(Place place, NameScope scope) {
        return new ExpressionFacts(connection, catalog, place.parsed(), scope, new ExpressionFacts.Subqueries() {
            @Override
            public Relation select(SubqueryContext subquery, boolean scalar) throws SQLException {
                int first = uses.size();
                depth++;
                Relation relation = TableUses.this.select(subquery.select_stmt(), place, scope);
                depth--;
                if (scalar) {
                    TableUse.isolate(since(first));
                }
                return relation;
            }

            @Override
            public Relation table(In_tableContext table) throws SQLException {
                depth++;
                Relation relation = named(table.name(), table.nested(), place);
                depth--;
                return relation;
            }
        });
    }

    private List<TableUse> since(int first) {
        return List.copyOf(uses.subList(first, uses.size()));
    }

    /** Such a column would hide the literal. SQLite renames those of views and subqueries. */
    private static void requireNoTruth(String column) {
        if (Expressions.isTruth(column)) {
            throw new NotFollowed("it has a column with the name " + column);
        }
    }

    private void countPart() {
        if (++parts > MAX_PARTS) {
            throw new NotFollowed("it has more than " + MAX_PARTS + " tables and SELECTs");
        }
    }

    private static List<String> names(@Nullable Name_listContext list) {
        return list == null
                ? List.of()
                : list.name().stream()
                        .map(name -> Expressions.unquote(name.getText()))
                        .toList();
    }

    private static String last(List<NameContext> qualified) {
        return Expressions.unquote(qualified.get(qualified.size() - 1).getText());
    }

    private static @Nullable String unquoted(@Nullable ParserRuleContext name, @Nullable String otherwise) {
        return name == null ? otherwise : Expressions.unquote(name.getText());
    }
}
