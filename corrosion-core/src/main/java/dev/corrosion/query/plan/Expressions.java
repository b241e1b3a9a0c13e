package dev.corrosion.query.plan;

import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.TimeSql;
import dev.corrosion.sql.syntax.Expr;
import dev.corrosion.sql.syntax.From;
import dev.corrosion.sql.syntax.Node;
import dev.corrosion.sql.syntax.Select;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What plans and routing both need to know about the nodes of a syntax tree. */
public final class Expressions {

    private static final Set<String> LIKELIHOODS = Set.of("likely", "unlikely", "likelihood");

    private Expressions() {}

    public static String functionName(Expr.Call call) {
        return SqlNames.lower(call.name());
    }

    /** Returns whether an expression only tells the planner how likely its argument is. SQLite looks through it. */
    public static boolean isLikelihood(Expr expression) {
        return expression instanceof Expr.Call call && LIKELIHOODS.contains(functionName(call));
    }

    /** Returns the names that a SELECT gives its columns, in lower case. */
    public static Set<String> aliases(Select.Core core) {
        Set<String> aliases = new HashSet<>();
        for (Select.Result result : core.results()) {
            if (result instanceof Select.ResultColumn column && column.alias() != null) {
                aliases.add(SqlNames.lower(column.alias()));
            }
        }
        return aliases;
    }

    public static void requireMainSchema(From.Table table) {
        if (table.schema() != null && !SqlNames.same("main", table.schema())) {
            throw new NotFollowed(table.name() + " is not in the main schema");
        }
    }

    /** Returns whether a part reads rows of its own. */
    public static boolean hasSubquery(Node part) {
        return part.children().stream().anyMatch(child -> child.has(Select.class))
                || part.all(Expr.In.class).stream().anyMatch(in -> in.members() instanceof From.Table);
    }

    /** Returns whether a name is TRUE or FALSE, which are literals unless a column has that name. */
    public static boolean isTruth(@Nullable String name) {
        return SqlNames.same("true", name) || SqlNames.same("false", name);
    }

    public static boolean isRowid(String name) {
        return name.equalsIgnoreCase("rowid") || name.equalsIgnoreCase("oid") || name.equalsIgnoreCase("_rowid_");
    }

    /** Returns the parameter of an expression that marks it as a {@linkplain TimeSql#DATE date}; otherwise null. */
    public static Expr.@Nullable Parameter markedDate(Expr value) {
        return value.bare() instanceof Expr.Call call
                        && call.name().equals("coalesce")
                        && call.arguments().size() == 2
                        && call.arguments().get(0) instanceof Expr.Parameter parameter
                        && call.arguments().get(1) instanceof Expr.Literal mark
                        && mark.text().equals(TimeSql.DATE)
                ? parameter
                : null;
    }

    /** Returns whether an expression is a parameter, which may be marked, or a literal with an optional minus. */
    public static boolean isConstant(Expr expression) {
        Expr value = expression.bare();
        return value instanceof Expr.Parameter
                || markedDate(value) != null
                || value instanceof Expr.Literal
                || (value instanceof Expr.Unary sign
                        && sign.prefix() == Expr.Unary.Prefix.MINUS
                        && sign.operand().bare() instanceof Expr.Literal);
    }

    /** Returns the position of a result column, from 1, that a term of GROUP BY or ORDER BY is; otherwise 0. */
    public static int position(Expr term) {
        return term instanceof Expr.Literal number && number.text().matches("[0-9]{1,4}")
                ? Integer.parseInt(number.text())
                : 0;
    }
}
