package dev.corrosion.query.plan;

import dev.corrosion.SubscriptionPlan;
import dev.corrosion.query.grammar.SQLiteParser.Predicate_equalityContext;
import dev.corrosion.query.grammar.SQLiteParser.Predicate_inContext;
import dev.corrosion.query.grammar.SQLiteParser.Predicate_isContext;
import dev.corrosion.query.grammar.SQLiteParser.Primary_columnContext;
import dev.corrosion.shaded.antlr.CharStream;
import dev.corrosion.shaded.antlr.ParserRuleContext;
import dev.corrosion.shaded.antlr.misc.Interval;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.TimeSql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Finds the result columns that show by what a plan identifies its rows. */
public final class ResultKey {
    private ResultKey() {}

    public static SubscriptionPlan.@Nullable Key of(
            Connection connection, DatabaseSchema catalog, CompiledQuery query, Plan plan) throws SQLException {
        KeyedPlan rows = plan.rowsFollowed();
        if (rows == null) {
            List<Integer> columns = query.rerun().keyColumns();
            return columns.isEmpty() ? null : new SubscriptionPlan.Key(columns);
        }
        // SQLite decides whether two expressions are the same: they compile to the same program.
        List<Program> outputs = new ArrayList<>();
        SelectParts parts = SelectParts.of(connection, catalog, ParsedSelect.parse(query.sql()));
        for (SelectParts.Output output : parts.outputs()) {
            outputs.add(Program.of(connection, "SELECT " + output.expression() + " FROM " + rows.from()));
        }
        List<Integer> columns = new ArrayList<>();
        for (String expression : plan instanceof GroupPlan groups ? groups.expressions() : varyingKeys(parts)) {
            columns.add(outputs.indexOf(Program.of(connection, "SELECT " + expression + " FROM " + rows.from())));
        }
        return columns.contains(-1) ? null : new SubscriptionPlan.Key(List.copyOf(columns));
    }

    /** Returns the key columns of all tables, except for those that a condition fixes. */
    private static List<String> varyingKeys(SelectParts parts) {
        List<Expressions.ResolvedColumn> fixed = new ArrayList<>();
        for (ParserRuleContext conjunct : parts.conjuncts()) {
            ParserRuleContext condition = Expressions.unwrap(conjunct);
            ParserRuleContext time = timeFixedBy(condition);
            if ((time == null ? fixedBy(condition) : time) instanceof Primary_columnContext name) {
                Expressions.resolve(name, parts.sources()).ifPresent(fixed::add);
            }
        }
        List<String> keys = new ArrayList<>();
        for (int i = 0; i < parts.sources().size(); i++) {
            FromTable source = parts.sources().get(i);
            boolean repeated = parts.sources().stream()
                            .filter(other -> other.tableName().equals(source.tableName()))
                            .count()
                    > 1;
            for (KeyColumn key : source.table().key()) {
                Column column = source.table().column(key.name()).orElseThrow();
                if (source.optional() || repeated || !fixed.contains(new Expressions.ResolvedColumn(i, column))) {
                    keys.add(SqlNames.quote(source.alias()) + "." + SqlNames.quote(key.name()));
                }
            }
        }
        return keys;
    }

    /** Returns the expression that a condition compares with the forms of one time, or null. */
    private static @Nullable ParserRuleContext timeFixedBy(ParserRuleContext condition) {
        CharStream text = condition.getStop().getInputStream();
        int end = condition.getStop().getStopIndex();
        if (!text.getText(Interval.of(end, end + TimeSql.ONE_VALUE.length())).endsWith(TimeSql.ONE_VALUE)) {
            return null;
        }
        ParserRuleContext left = condition.getChild(ParserRuleContext.class, 0);
        boolean constant =
                ParsedSelect.all(condition, Primary_columnContext.class).size() == 1;
        return constant ? Expressions.unwrap(left) : null;
    }

    /** Returns the expression that a condition equates with one constant, or null. */
    private static @Nullable ParserRuleContext fixedBy(ParserRuleContext condition) {
        if (condition instanceof Predicate_equalityContext equal && (equal.ASSIGN() != null || equal.EQ() != null)) {
            return besideConstant(equal.predicate(), equal.relation());
        }
        if (condition instanceof Predicate_isContext is && is.NOT_() == null && is.DISTINCT_() == null) {
            return besideConstant(is.predicate(), is.relation());
        }
        if (condition instanceof Predicate_inContext in
                && in.NOT_() == null
                && in.in_list() != null
                && in.in_list().expr().size() == 1
                && Expressions.isConstant(Expressions.unwrap(in.in_list().expr(0)))) {
            return Expressions.unwrap(in.predicate());
        }
        return null;
    }

    private static @Nullable ParserRuleContext besideConstant(ParserRuleContext left, ParserRuleContext right) {
        if (Expressions.isConstant(Expressions.unwrap(right))) {
            return Expressions.unwrap(left);
        }
        return Expressions.isConstant(Expressions.unwrap(left)) ? Expressions.unwrap(right) : null;
    }
}
