package dev.corrosion.sql.binding;

import dev.corrosion.sql.Affinity;
import dev.corrosion.sql.CachedSql;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.SqlToken;
import dev.corrosion.sql.TimeType;
import dev.corrosion.sql.binding.Place.Trait;
import dev.corrosion.sql.binding.Place.Use;
import dev.corrosion.sql.syntax.Expr;
import dev.corrosion.sql.syntax.From;
import dev.corrosion.sql.syntax.Node;
import dev.corrosion.sql.syntax.Operator;
import dev.corrosion.sql.syntax.ParsedSql;
import dev.corrosion.sql.syntax.Select;
import dev.corrosion.sql.syntax.Select.SortKey;
import dev.corrosion.sql.syntax.Span;
import dev.corrosion.sql.syntax.UnknownSyntaxException;
import dev.corrosion.sql.syntax.Write;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What a statement does with each of its parameters. One pass hands the {@link Place} of each expression down to its parts. Immutable. */
final class ParameterUses {

    /** Functions that return one of their arguments, whatever its value is. */
    private static final Set<String> CHOICES = Set.of("coalesce", "ifnull", "iif", "if");

    /** Functions that compare their arguments or calculate with them, and return a number for numbers. */
    private static final Set<String> CALCULATIONS = Set.of("nullif", "min", "max", "abs", "round");

    private static final Place UNUSED = Place.of(Use.OTHER);

    private static final CachedSql.Reader<ParameterUses, UnknownSyntaxException> READER =
            text -> new ParameterUses(ParsedSql.of(text.sql()));

    /** The WHERE or HAVING of a SELECT, with the ORDER BY that sorts the rows which pass it. */
    record Filter(Select.Core select, Expr condition, List<SortKey> order) {}

    /**
     * What a part of the statement stands in.
     *
     * @param order that of the query which reads a table of FROM or WITH here
     */
    private record Context(@Nullable Filter filter, boolean withinIn, List<SortKey> order) {

        static final Context NONE = new Context(null, false, List.of());

        Context withinIn(boolean within) {
            return new Context(filter, within, order);
        }
    }

    private final ParsedSql sql;

    /** The expressions that have a parameter, in the order of the text, each before its parts. */
    private final List<Expr> expressions = new ArrayList<>();

    private final Map<Span, Place> places = new HashMap<>();
    private final Map<Span, List<Expr.Parameter>> operands = new HashMap<>();
    private final Map<Span, List<Comparison>> conditions = new HashMap<>();

    /** Offsets of the arguments that table functions take apart, with whether an IN takes all of the values. */
    private final Map<Integer, Boolean> jsonTables = new HashMap<>();

    private int count;

    static ParameterUses of(String sql) throws UnknownSyntaxException {
        return CachedSql.of(sql).get(READER);
    }

    private ParameterUses(ParsedSql sql) {
        this.sql = sql;
        visit(sql.tree(), UNUSED, Context.NONE);
    }

    ParsedSql sql() {
        return sql;
    }

    /** Returns the highest number of a parameter. */
    int count() {
        return count;
    }

    /** Returns the expressions that begin within a span and have a parameter, each before its parts. */
    List<Expr> within(Span span) {
        return expressions.subList(before(span.start()), before(span.end()));
    }

    private int before(int offset) {
        return Span.countBefore(expressions, expression -> expression.span().start(), offset);
    }

    Place place(Expr.Parameter parameter) {
        return Objects.requireNonNull(places.get(parameter.span()));
    }

    /** Returns the parameters whose {@link Place#operand} an expression is. */
    List<Expr.Parameter> parameters(Expr operand) {
        return operands.getOrDefault(operand.span(), List.of());
    }

    /** Returns the comparisons that an expression with a parameter is, if they may be written anew. */
    List<Comparison> comparisons(Expr condition) {
        return conditions.getOrDefault(condition.span(), List.of());
    }

    /** Returns the result columns of the statement that have a parameter and no alias. */
    List<Select.Result> unnamedResults() {
        List<Select.Result> results = new ArrayList<>();
        if (sql.tree() instanceof Write write) {
            results.addAll(write.returning());
        } else if (sql.tree() instanceof Select select) {
            select.terms()
                    .forEach(term -> results.addAll(term instanceof Select.Core core ? core.results() : List.of()));
        }
        results.removeIf(result -> !(result instanceof Select.ResultColumn column)
                || column.alias() != null
                || within(result.span()).isEmpty());
        return results;
    }

    private void visit(Node node, Place place, Context context) {
        if (node instanceof Expr expression) {
            expression(expression, place.at(expression), context);
        } else if (node instanceof Select select) {
            select(select, place, context.withinIn(), select.order().isEmpty() ? context.order() : select.order());
        } else if (node instanceof Select.CommonTable table
                && table.select().terms().size() > 1) {
            // It may be recursive, and SQLite allows no subquery to repeat such a SELECT. So it has no keyset.
            select(table.select(), Place.of(Use.COLUMN), false, List.of());
        } else {
            if (node instanceof From.Table table && table.arguments() != null && isJsonTable(table.name())) {
                table.arguments().items().stream()
                        .limit(1)
                        .forEach(json -> jsonTables.putIfAbsent(json.span().start(), false));
            }
            boolean stores = node instanceof Write.Insert || node instanceof Write.Assignment;
            boolean isTable = node instanceof From.Source || node instanceof Select.CommonTable;
            visit(node.children(), Place.of(stores ? Use.STORED : isTable ? Use.COLUMN : Use.OTHER), context);
        }
    }

    private static boolean isJsonTable(String name) {
        return SqlNames.same(name, "json_each") || SqlNames.same(name, "json_tree");
    }

    private void visit(List<? extends Node> nodes, Place place, Context context) {
        for (Node node : nodes) {
            visit(node, place, context);
        }
    }

    /** @param place that of its results */
    private void select(Select select, Place place, boolean withinIn, List<SortKey> order) {
        Context ofResults = Context.NONE.withinIn(withinIn);
        Context ofClauses = new Context(null, false, order);
        for (Node part : select.children()) {
            if (part instanceof Select.Values values) {
                values.rows().forEach(row -> visit(row.items(), place.forParts(), ofResults));
            } else if (part instanceof Select.Core core) {
                for (Node clause : core.children()) {
                    if (clause instanceof Select.Result) {
                        visit(clause.children(), core.results().size() > 1 ? place.forParts() : place, ofResults);
                    } else if (!order.isEmpty() && mayHaveKeyset(core, clause)) {
                        visit(clause, UNUSED, new Context(new Filter(core, (Expr) clause, order), false, order));
                    } else {
                        visit(clause, UNUSED, ofClauses);
                    }
                }
            } else {
                visit(part, UNUSED, ofClauses);
            }
        }
    }

    /** Most filters only join comparisons of names and parameters by AND, and need no closer look. */
    private static boolean mayHaveKeyset(Select.Core select, Node clause) {
        return (isAt(select.where(), clause) || isAt(select.having(), clause))
                && ((Expr) clause)
                        .conjuncts().stream()
                                .flatMap(condition -> condition.bare().children().stream())
                                .anyMatch(operand -> !operand.children().isEmpty());
    }

    private static boolean isAt(@Nullable Expr clause, Node node) {
        return clause != null && clause.span().equals(node.span());
    }

    private void expression(Expr expression, Place place, Context context) {
        int index = expressions.size();
        expressions.add(expression);
        if (expression instanceof Expr.Parameter parameter) {
            parameter(parameter, place, context);
            return;
        }
        if (Chains.isTest(expression)) {
            test(expression, context);
        } else {
            value(expression, place, context);
        }
        if (expressions.size() == index + 1) {
            expressions.remove(index);
        } else if (Chains.isTest(expression)) {
            conditions.put(expression.span(), Comparison.of(sql, expression, context.filter()));
        }
    }

    private void parameter(Expr.Parameter parameter, Place place, Context context) {
        Boolean isList = jsonTables.get(parameter.span().start());
        boolean withinIn = context.withinIn() && (!place.isCompared() || place.is(Trait.CALCULATED));
        places.put(
                parameter.span(),
                place.withIf(withinIn, Trait.WITHIN_IN)
                        .withIf(isList != null, Trait.JSON_TABLE)
                        .withIf(isList != null && isList, Trait.JSON_LIST));
        operands.computeIfAbsent(place.operand(), operand -> new ArrayList<>(1)).add(parameter);
        count = Math.max(count, parameter.number());
    }

    /** Visits the operands of a condition. One that is a comparison without parentheses keeps its text. */
    private void test(Expr test, Context context) {
        if (test instanceof Expr.Binary chain
                && (chain.operator() == Operator.AND || chain.operator() == Operator.OR)) {
            visit(Chains.operands(chain, chain.operator()), UNUSED, context);
            return;
        }
        for (Node operand : test instanceof Expr.In in ? List.of(in.value()) : test.children()) {
            visit(operand, Place.of(useBy(test)), context);
            conditions.remove(operand.span());
        }
        if (test instanceof Expr.In in) {
            members(in.members(), context);
        }
    }

    private static Use useBy(Expr test) {
        if (!(test instanceof Expr.Binary binary)) {
            return test instanceof Expr.Between ? Use.RANGE : test instanceof Expr.In ? Use.EQUALITY : Use.OTHER;
        }
        boolean withNull = binary.right() instanceof Expr.Literal literal && literal.kind() == Expr.Literal.Kind.NULL;
        return switch (binary.operator()) {
            case IS, IS_NOT -> withNull ? Use.OTHER : Use.EQUALITY;
            case EQUAL, NOT_EQUAL -> Use.EQUALITY;
            default -> Use.RANGE;
        };
    }

    private void members(Node members, Context context) {
        if (members instanceof Expr.Parentheses list) {
            visit(list.items(), Place.of(Use.LISTED), context.withinIn(true));
            return;
        }
        List<SqlToken> tokens = sql.tokens(members);
        // SELECT value FROM json_each(?), and nothing else
        if (tokens.size() == 7 && tokens.get(1).is("value") && tokens.get(3).is("json_each")) {
            jsonTables.put(tokens.get(5).start(), true);
        }
        visit(members, Place.of(Use.LISTED), Context.NONE.withinIn(members instanceof Select));
    }

    /** Visits the parts of an expression that may pass their values on. */
    private void value(Expr expression, Place place, Context context) {
        if (Chains.isCalculation(expression)) {
            calculation(expression, place, context);
        } else if (expression instanceof Expr.Parentheses row) {
            visit(row.items(), row.items().size() > 1 ? place.forParts() : place, context);
        } else if (expression instanceof Expr.Collate collated) {
            boolean passes = place.isCompared() || place.is(Trait.CALCULATED);
            visit(collated.value(), passes ? place.forParts() : UNUSED, context);
        } else if (expression instanceof Expr.Cast cast) {
            boolean toText = Affinity.of(cast.type(), false) == Affinity.TEXT;
            TimeType time = TimeType.of(cast.type());
            boolean takesPart = time == TimeType.DATE || time == TimeType.TIME;
            visit(cast.value(), (takesPart ? UNUSED : place).withIf(!toText, Trait.CALCULATED), context);
        } else if (expression instanceof Expr.Case choice) {
            choice(choice, place.withIf(true, Trait.OPTIONAL), context);
        } else if (expression instanceof Expr.Call call) {
            call(call, place, context);
        } else if (expression instanceof Expr.Subquery query) {
            visit(query.select(), place, Context.NONE.withinIn(context.withinIn()));
        } else if (expression instanceof Expr.Exists exists) {
            visit(exists.select(), UNUSED, Context.NONE.withinIn(context.withinIn()));
        } else {
            visit(expression.children(), UNUSED, context);
        }
    }

    private void calculation(Expr calculation, Place place, Context context) {
        List<Expr> parts = Chains.calculation(calculation);
        Set<Operator> operators = EnumSet.noneOf(Operator.class);
        for (Expr part : parts) {
            if (part instanceof Expr.Binary binary) {
                operators.add(binary.operator());
            }
        }
        boolean arithmetic = operators.stream().allMatch(Operator::isArithmetic);
        boolean json = operators.contains(Operator.JSON_PART) || operators.contains(Operator.JSON_VALUE);
        Place ofTerms = arithmetic && Chains.isPlain(calculation) ? place : UNUSED;
        visit(
                parts.stream().filter(part -> !Chains.isCalculation(part)).toList(),
                ofTerms.withIf(true, Trait.CALCULATED).withIf(arithmetic, Trait.ARITHMETIC),
                context.withinIn(context.withinIn() && !json));
    }

    private void choice(Expr.Case choice, Place ofResults, Context context) {
        Place ofConditions = choice.subject() == null ? UNUSED : Place.of(Use.EQUALITY);
        for (Node part : choice.children()) {
            if (part instanceof Expr.When branch) {
                visit(branch.condition(), ofConditions, context);
                visit(branch.result(), ofResults, context);
            } else {
                visit(part, isAt(choice.subject(), part) ? ofConditions : ofResults, context);
            }
        }
    }

    static boolean passesValues(Expr.Call call) {
        String name = SqlNames.lower(call.name());
        return (CHOICES.contains(name) || CALCULATIONS.contains(name)) && Chains.isPlain(call);
    }

    private void call(Expr.Call call, Place place, Context context) {
        String name = SqlNames.lower(call.name());
        Place ofArguments = (passesValues(call) ? place : UNUSED)
                .withIf(CALCULATIONS.contains(name), Trait.CALCULATED)
                .withIf(name.equals("min") || name.equals("max"), Trait.ORDERED);
        Context within = context.withinIn(context.withinIn() && !name.startsWith("json"));
        List<Node> parts = call.children();
        for (int i = 0; i < call.arguments().size(); i++) {
            boolean certain = i == 0 && (name.equals("coalesce") || name.equals("ifnull"));
            visit(parts.get(i), ofArguments.withIf(!certain, Trait.OPTIONAL), within);
        }
        visit(parts.subList(call.arguments().size(), parts.size()), UNUSED, Context.NONE);
    }
}
