package dev.corrosion.query.routing;

import dev.corrosion.query.plan.Collation;
import dev.corrosion.query.plan.Column;
import dev.corrosion.query.plan.DatabaseSchema;
import dev.corrosion.query.plan.Expressions;
import dev.corrosion.query.plan.NotFollowed;
import dev.corrosion.query.plan.ParsedSelect;
import dev.corrosion.query.plan.Table;
import dev.corrosion.query.routing.NameScope.Place;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.syntax.Expr;
import dev.corrosion.sql.syntax.From;
import dev.corrosion.sql.syntax.Node;
import dev.corrosion.sql.syntax.Select;
import dev.corrosion.store.sqlite.UserSql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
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

    final Connection connection;
    final DatabaseSchema catalog;
    private final List<TableUse> uses = new ArrayList<>();

    /** Common tables that are being analysed, and whether each has turned out to be recursive. */
    private final IdentityHashMap<Select.CommonTable, Boolean> expanding = new IdentityHashMap<>();

    private int parts;

    /** Number of expressions around the present SELECT. */
    private int depth;

    private TableUses(Connection connection, DatabaseSchema catalog) {
        this.connection = connection;
        this.catalog = catalog;
    }

    /** @throws NotFollowed if the query may read something else */
    static List<TableUse> of(Connection connection, DatabaseSchema catalog, String sql) throws SQLException {
        TableUses analysis = new TableUses(connection, catalog);
        analysis.statement(sql);
        return analysis.uses;
    }

    private Relation statement(String sql) throws SQLException {
        ParsedSelect parsed = ParsedSelect.parse(sql);
        return select(parsed.tree(), new Place(parsed, List.of(), null), null).renamed(parsed.columns());
    }

    private Relation select(Select select, Place around, @Nullable NameScope outer) throws SQLException {
        Place place = select.with().isEmpty() ? around : new Place(around.parsed(), select.with(), around);
        int first = uses.size();
        // The ORDER BY of a compound can only repeat result columns.
        List<Select.SortKey> order = select.compounds().isEmpty() ? select.order() : List.of();
        List<Relation> terms = new ArrayList<>();
        for (Select.Term term : select.terms()) {
            countPart();
            if (term instanceof Select.Core core) {
                terms.add(core(core, order, place, outer));
            } else {
                requirePlain(term);
                terms.add(Relation.UNKNOWN);
            }
        }
        if (select.limit() != null) {
            new ExpressionFacts(this, new NameScope(place, null, Set.of())).visit(select.limit());
            TableUse.isolate(since(first));
        }
        Relation all = terms.stream().reduce(Relation::union).orElseThrow();
        // With a COLLATE in ORDER BY, SQLite may take other rows of a compound for equal.
        boolean collated = terms.size() > 1 && select.order().stream().anyMatch(key -> key.has(Expr.Collate.class));
        return collated ? all.map(value -> Operand.unknown()) : all;
    }

    private Relation core(Select.Core core, List<Select.SortKey> order, Place place, @Nullable NameScope outer)
            throws SQLException {
        int first = uses.size();
        Set<String> aliases = Expressions.aliases(core);
        aliases.forEach(TableUses::requireNoTruth);
        NameScope scope = new NameScope(place, outer, aliases);
        ExpressionFacts expressions = new ExpressionFacts(this, scope);
        Facts joined = core.from() == null ? Facts.NONE : from(core.from(), scope, expressions);
        Facts facts = joined.and(expressions.whenTrue(core.where()));
        List<TableUse> input = since(first);

        // A column of an outer SELECT is unknown outside: in a compound, it would be taken for present in every term.
        Relation rows = new Relation(outputs(core, scope, expressions), facts)
                .map(value -> isMadeOf(value, input) ? value : Operand.unknown());
        List<Operand> groups = new ArrayList<>();
        for (Expr term : core.groupBy()) {
            int position = Expressions.position(term);
            groups.add(position > 0 ? rows.column(position - 1) : expressions.value(term));
        }
        expressions.visit(core.having());
        core.windows().forEach(this::requirePlain);
        for (Select.SortKey key : order) {
            expressions.visit(key);
        }
        if (depth > 0 && expressions.mayAggregateOuterRows) {
            throw new NotFollowed("a subquery may aggregate the rows of an outer SELECT");
        }

        // An aggregate without GROUP BY has a row even if no row meets its conditions.
        boolean oneRow = groups.isEmpty() && (expressions.hasAggregate || core.having() != null);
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
    private static Operand extreme(Select.Core core, ExpressionFacts expressions) throws SQLException {
        if (core.results().size() == 1
                && core.results().get(0) instanceof Select.ResultColumn only
                && only.value().bare() instanceof Expr.Call call
                && Set.of("min", "max").contains(Expressions.functionName(call))
                && call.over() == null
                && call.arguments().size() == 1
                && call.arguments().get(0).bare() instanceof Expr.Name name) {
            return expressions.value(name);
        }
        return Operand.unknown();
    }

    /** Returns the result columns; empty if their number or a name that could hide another is unknown. */
    private static List<Relation.Output> outputs(Select.Core core, NameScope scope, ExpressionFacts expressions)
            throws SQLException {
        List<Relation.Output> outputs = new ArrayList<>();
        boolean known = true;
        for (Select.Result result : core.results()) {
            if (!(result instanceof Select.ResultColumn item)) {
                List<Relation.Output> all = scope.all(((Select.AllColumns) result).table());
                known &= !all.isEmpty();
                outputs.addAll(all);
                continue;
            }
            String name = item.alias();
            Expr bare = item.value().bare();
            if (name == null && bare instanceof Expr.Name column) {
                name = column.column();
                known &= !Expressions.isRowid(name);
            } else if (name == null) {
                known &= !(bare instanceof Expr.Collate) && !Expressions.isLikelihood(bare);
            }
            outputs.add(new Relation.Output(name, expressions.value(bare)));
        }
        return known ? outputs : List.of();
    }

    /** Fills the scope, and returns what holds for each joined row. */
    private Facts from(From clause, NameScope scope, ExpressionFacts expressions) throws SQLException {
        List<List<TableUse>> within = new ArrayList<>();
        for (From.Item item : clause.items()) {
            int first = uses.size();
            scope.sources.add(source(item.source(), scope.place, scope.outer));
            within.add(since(first));
        }
        scope.joined = 1;
        Facts facts = scope.sources.get(0).relation().facts();
        List<TableUse> leftUses = new ArrayList<>(within.get(0));
        boolean merges = false;
        boolean hasRightJoin = false;
        for (int i = 1; i < scope.sources.size(); i++) {
            From.Item item = clause.items().get(i);
            boolean keepsLeft = item.join().keepsLeft();
            boolean keepsRight = item.join().keepsRight();
            boolean byNames = item.natural() || !item.using().isEmpty();
            merges |= byNames;
            hasRightJoin |= keepsRight;

            int first = uses.size();
            Facts same = byNames ? using(scope, item.using()) : Facts.NONE;
            scope.joined++;
            Facts left = facts;
            Facts right = scope.sources.get(i).relation().facts();
            Facts both = left.and(right).and(same).and(expressions.whenTrue(item.on()));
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

    private NameScope.Source source(From.Source source, Place place, @Nullable NameScope outer) throws SQLException {
        if (source.rows() instanceof From.Table table) {
            return new NameScope.Source(
                    Objects.requireNonNullElse(source.alias(), table.name()), named(table, place), new HashSet<>());
        }
        if (source.rows() instanceof Select derived) {
            return new NameScope.Source(source.alias(), select(derived, place, outer), new HashSet<>());
        }
        throw new NotFollowed("it has a join in parentheses");
    }

    private Relation named(From.Table named, Place place) throws SQLException {
        countPart();
        String name = named.name();
        Expressions.requireMainSchema(named);
        for (Place at = place; at != null && named.schema() == null; at = at.outer()) {
            for (Select.CommonTable common : at.tables()) {
                if (SqlNames.same(name, common.name())) {
                    return commonTable(common, at);
                }
            }
        }
        String view = catalog.view(name);
        if (view != null) {
            return statement(view);
        }
        Optional<Table> table = catalog.table(connection, name);
        if (table.isPresent()) {
            return table(table.get());
        }
        if (!PURE_FUNCTIONS.contains(SqlNames.lower(name))) {
            throw new NotFollowed(name + " is not an ordinary table");
        }
        requirePlain(named);
        return Relation.UNKNOWN;
    }

    private Relation table(Table table) throws SQLException {
        TableUse use = new TableUse(table);
        uses.add(use);
        List<Relation.Output> columns = new ArrayList<>();
        for (Column column : table.columns()) {
            requireNoTruth(column.name());
            boolean isStored = !column.generated() || !UserSql.computes(connection, table.name(), column.name());
            Operand value = isStored && column.collation() != Collation.UNKNOWN
                    ? new Operand.Stored(List.of(new Operand.Origin(use, column)), Facts.NONE, false)
                    : Operand.unknown();
            columns.add(new Relation.Output(column.name(), value));
        }
        return new Relation(columns, Facts.of(new Facts.Present(use)));
    }

    /** In a recursion, any row can lead to any other, so nothing is known about its result. */
    private Relation commonTable(Select.CommonTable common, Place place) throws SQLException {
        List<String> names = common.columns();
        if (expanding.replace(common, true) != null) {
            return Relation.UNKNOWN.renamed(names);
        }
        expanding.put(common, false);
        Relation relation = select(common.select(), place, null).renamed(names);
        return Objects.requireNonNull(expanding.remove(common))
                ? new Relation(relation.columns(), Facts.NONE).map(value -> Operand.unknown())
                : relation;
    }

    /** Analyses a query or a table in an expression. Of a scalar one, only the first row counts. */
    Relation subquery(Node rows, NameScope scope, boolean scalar) throws SQLException {
        int first = uses.size();
        depth++;
        Relation relation = rows instanceof Select select
                ? select(select, scope.place, scope)
                : named((From.Table) rows, scope.place);
        depth--;
        if (scalar) {
            TableUse.isolate(since(first));
        }
        return relation;
    }

    /** Refuses a part that is not analysed, if it depends on other rows than the present one. */
    void requirePlain(Node part) {
        if (Expressions.hasSubquery(part) || catalog.hasAggregate(part)) {
            throw new NotFollowed("it has a subquery or an aggregate in a window, in VALUES or in a table function");
        }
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
}
