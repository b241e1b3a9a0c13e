package dev.corrosion.query.plan;

import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.TimeSql;
import dev.corrosion.sql.syntax.Expr;
import dev.corrosion.sql.syntax.From;
import dev.corrosion.sql.syntax.Node;
import dev.corrosion.sql.syntax.Select;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Analyses expressions in the syntax tree of a query. */
public final class Expressions {

    private Expressions() {}

    public static String functionName(Expr.Call call) {
        return SqlNames.lower(call.name());
    }

    /** Returns the table and column for a name; empty if it is something else, such as an alias or a rowid. */
    static Optional<ResolvedColumn> resolve(Expr expression, List<FromTable> sources) {
        if (!(expression.bare() instanceof Expr.Name name) || name.schema() != null) {
            return Optional.empty();
        }
        List<ResolvedColumn> found = new ArrayList<>();
        for (int i = 0; i < sources.size(); i++) {
            FromTable source = sources.get(i);
            if (name.table() == null || SqlNames.same(source.alias(), name.table())) {
                Optional<Column> match = source.table().column(name.column());
                if (match.isPresent()) {
                    found.add(new ResolvedColumn(i, match.get()));
                }
            }
        }
        return found.size() == 1 ? Optional.of(found.get(0)) : Optional.empty();
    }

    /**
     * Returns whether a condition without subqueries may refer to an optional table.
     *
     * @param aliases names that the query gives to its columns, in lower case
     */
    static boolean mayReferToOptional(Expr condition, List<FromTable> sources, Set<String> aliases) {
        for (Expr.Name name : condition.all(Expr.Name.class)) {
            boolean ofAnyTable = isRowid(name.column()) || isAlias(name, sources, aliases);
            for (FromTable source : sources) {
                boolean mayHave = name.table() == null
                        ? ofAnyTable || source.table().column(name.column()).isPresent()
                        : SqlNames.same(source.alias(), name.table());
                if (source.optional() && mayHave) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Returns whether a name is one that the query gives a column of its result, and that no table has. */
    static boolean isAlias(Expr.Name name, List<FromTable> sources, Set<String> aliases) {
        return name.table() == null
                && aliases.contains(SqlNames.lower(name.column()))
                && !FromTable.haveColumn(sources, name.column());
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

    /**
     * Column of one of the sources.
     *
     * @param source position of its table
     */
    record ResolvedColumn(int source, Column column) {}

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
