package dev.corrosion.store.sqlite.rewrite;

import static dev.corrosion.store.sqlite.rewrite.EditedSql.words;

import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.SqlToken;
import dev.corrosion.store.sqlite.rewrite.Scope.Column;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Reads expressions. Operators that bind less than addition only separate calculations, so their order does not matter. */
final class ExpressionReader {

    private static final Set<String> SEPARATORS =
            words("OR AND = == <> != < <= > >= & | << >> IS LIKE GLOB MATCH REGEXP ESCAPE BETWEEN");
    private static final Set<String> NULL_TESTS = words("ISNULL NOTNULL NULL");
    private static final List<Set<String>> LEVELS = List.of(words("+ -"), words("* / %"), words("|| -> ->>"));
    private static final Set<String> PREFIXES = words("+ - ~ NOT");
    private static final Set<String> QUANTIFIERS = words("DISTINCT ALL");
    private static final Set<String> DIRECTIONS = words("ASC DESC NULLS FIRST LAST");
    private static final Set<String> WINDOW_PARTS = words("PARTITION ORDER");

    /** SQLite refuses an expression with more operators in a row. */
    private static final int MAX_CHAIN = 1000;

    final TimeValues times;
    private final TimeComparisons comparisons;
    private final EditedSql sql;
    private final Rewrite rewrite;
    private final QueryReader queries;
    private final Calculations calculations;
    private final IndexedCalculations indexes;

    ExpressionReader(EditedSql sql, Rewrite rewrite, QueryReader queries) {
        this.sql = sql;
        this.rewrite = rewrite;
        this.queries = queries;
        this.calculations = new Calculations(sql);
        this.indexes = new IndexedCalculations(sql);
        this.times = new TimeValues(sql, rewrite);
        this.comparisons = new TimeComparisons(sql, rewrite, times);
    }

    Operand read(Scope scope) {
        int first = sql.at;
        Operand value = operators(scope, 0);
        List<Operand> operands = new ArrayList<>(List.of(value));
        Operand before = null;
        Operand left = value;
        while (true) {
            boolean negated = sql.take("NOT");
            if (sql.take("IN")) {
                members(scope);
            } else if (sql.take(SEPARATORS)) {
                sql.take("NOT");
                if (sql.take("DISTINCT")) {
                    sql.expect("FROM");
                }
                Operand right = operators(scope, 0);
                comparisons.read(scope, first, before, left, right);
                before = left;
                left = right;
                operands.add(right);
            } else if (!((negated || !sql.is("NULL")) && sql.take(NULL_TESTS))) {
                indexes.compared(operands);
                return value.last() == sql.at - 1 ? value : calculations.plain(first, ValueType.INTEGER);
            }
        }
    }

    private void members(Scope scope) {
        if (!sql.is("(")) {
            do {
                sql.name();
            } while (sql.take("."));
        }
        if (sql.is("(")) {
            primary(scope);
        }
    }

    List<Operand> list(Scope scope) {
        List<Operand> values = new ArrayList<>();
        if (!sql.is(")")) {
            do {
                values.add(read(scope));
            } while (sql.take(","));
        }
        return values;
    }

    /**
     * Reads the terms of ORDER BY, GROUP BY or PARTITION BY.
     *
     * @param positions whether a number stands for a column of the result
     * @param aliasesFirst whether a name stands for a column of the result, even if a table has it too
     */
    void terms(Scope scope, boolean positions, boolean aliasesFirst) {
        sql.expect("BY");
        do {
            int first = sql.at;
            Column alias = aliasesFirst && sql.hasName()
                    ? scope.alias(SqlNames.lower(sql.token(first).name()))
                    : null;
            Operand term = read(scope);
            Column result = null;
            if (term.last() == first
                    || (term.last() == first + 2 && sql.word(first + 1).equals("COLLATE"))) {
                String text = sql.token(first).text();
                int position = positions && text.matches("\\d{1,5}") ? Integer.parseInt(text) : 0;
                result = position > 0 && position <= scope.result.size() ? scope.result.get(position - 1) : alias;
                asNumber(first, result);
            }
            while (sql.take(DIRECTIONS)) {
                // They change no value.
            }
            Operand value = result == null ? term : result.value();
            if (aliasesFirst && !scope.compound && !sql.is(",") && value != null) {
                indexes.sorted(term, value);
            }
        } while (sql.take(","));
    }

    /** Replaces a reference to a calculated column of the result, which may become a text. */
    private void asNumber(int token, @Nullable Column column) {
        Operand value = column == null ? null : column.value();
        if (value != null && value.calculated()) {
            sql.replace(token, token, "(" + value.number(sql) + ")");
        }
    }

    private Operand operators(Scope scope, int level) {
        if (level == LEVELS.size()) {
            return unary(scope);
        }
        Operand left = operators(scope, level + 1);
        for (int length = 0; LEVELS.get(level).contains(sql.word()); length++) {
            if (length > MAX_CHAIN) {
                throw new EditedSql.Unreadable();
            }
            String operator = sql.word(sql.at++);
            Operand right = operators(scope, level + 1);
            if (level == 0) {
                comparisons.added(scope, left);
                comparisons.added(scope, right);
            }
            if (level < LEVELS.size() - 1) {
                left = calculations.arithmetic(left.first(), left, operator, right);
                continue;
            }
            if (operator.equals("||")) {
                calculations.asText(left);
                calculations.asText(right);
            }
            left = calculations.plain(left.first(), ValueType.OTHER);
        }
        return left;
    }

    private Operand unary(Scope scope) {
        rewrite.enter();
        int first = sql.at;
        Operand value;
        if (sql.take(PREFIXES)) {
            Operand operand = sql.word(first).equals("NOT") ? operators(scope, 0) : unary(scope);
            value = switch (sql.word(first)) {
                case "-" -> calculations.negated(first, operand);
                case "+" -> same(first, operand);
                default -> calculations.plain(first, ValueType.INTEGER);
            };
        } else {
            value = primary(scope);
        }
        while (sql.take("COLLATE")) {
            sql.name();
            value = same(first, value);
        }
        rewrite.leave();
        return value;
    }

    private Operand same(int first, Operand value) {
        return new Operand(first, sql.at - 1, value.type(), value.digits(), value.calculated(), value.formula());
    }

    private Operand primary(Scope scope) {
        int first = sql.at;
        SqlToken.Kind kind = sql.token(first).kind();
        if (kind == SqlToken.Kind.NUMBER) {
            return calculations.literal(sql.at++);
        }
        if (kind == SqlToken.Kind.PARAMETER || sql.is("NULL")) {
            return calculations.plain(sql.at++, ValueType.ANY);
        }
        if (kind == SqlToken.Kind.LITERAL && !sql.word(first + 1).equals(".")) {
            return calculations.plain(sql.at++, ValueType.OTHER);
        }
        if (sql.take("(")) {
            return parentheses(scope, first);
        }
        if (sql.take("CASE")) {
            return cases(scope, first);
        }
        if (sql.take("EXISTS")) {
            primary(scope);
            return calculations.plain(first, ValueType.INTEGER);
        }
        String name = sql.name();
        if (!sql.take("(")) {
            return column(scope, first, name);
        }
        if (!sql.word(first).equals("CAST")) {
            return function(scope, first, name);
        }
        Operand value = read(scope);
        sql.expect("AS");
        int close = sql.find(Set.of());
        String type = close > sql.at ? sql.original(sql.at, close - 1) : "";
        sql.at = close;
        sql.expect(")");
        times.cast(first, value, type);
        return calculations.cast(first, value, type);
    }

    private Operand parentheses(Scope scope, int first) {
        if (queries.begins()) {
            QueryReader.Result result = queries.read(scope);
            sql.expect(")");
            Column only = result.columns().get(0);
            Operand value = only.value();
            times.choice(first, value == null || result.columns().size() > 1 ? List.of() : List.of(value));
            return result.mayHaveDigits() && value != null && result.columns().size() == 1
                    ? calculations.choice(first, List.of(value))
                    : calculations.plain(first, only.type());
        }
        List<Operand> values = list(scope);
        sql.expect(")");
        times.choice(first, values.size() == 1 ? values : List.of());
        return values.size() == 1 ? same(first, values.get(0)) : calculations.plain(first, ValueType.OTHER);
    }

    private Operand cases(Scope scope, int first) {
        if (!sql.is("WHEN")) {
            read(scope);
        }
        List<Operand> values = new ArrayList<>();
        while (sql.take("WHEN")) {
            read(scope);
            sql.expect("THEN");
            values.add(read(scope));
        }
        if (sql.take("ELSE")) {
            values.add(read(scope));
        }
        sql.expect("END");
        times.choice(first, values);
        return calculations.choice(first, values);
    }

    private Operand column(Scope scope, int first, String firstName) {
        String table = null;
        String name = firstName;
        while (sql.take(".")) {
            table = name;
            name = sql.name();
        }
        if (table != null && sql.at == first + 5 && rewrite.schema().view(table) != null) {
            sql.replace(first, first + 2, sql.original(first + 2, first + 2)); // a subquery may replace the view
        }
        Column column = scope.find(table, name);
        if (column == null && table == null) {
            rewrite.requireName(sql, first);
            times.keyword(first);
        }
        Operand generated = rewrite.generated.name(sql, first, scope, column);
        if (generated != null) {
            return generated;
        }
        asNumber(first, column);
        if (column == null) {
            boolean truth = sql.word(first).equals("TRUE") || sql.word(first).equals("FALSE");
            return calculations.plain(first, truth ? ValueType.INTEGER : times.typeOfKeyword(first));
        }
        return calculations
                .plain(first, column.type())
                .with(new Formula.Name(
                        sql.original(first, sql.at - 1), column.type(), () -> rewrite.declared(scope, column)));
    }

    private Operand function(Scope scope, int first, String name) {
        sql.take(QUANTIFIERS);
        List<Operand> arguments = sql.take("*") ? List.of() : list(scope);
        if (sql.take("ORDER")) {
            terms(scope, false, false);
        }
        int close = sql.at;
        sql.expect(")");
        if (sql.is("FILTER") && sql.word(sql.at + 1).equals("(")) {
            sql.at += 2;
            sql.expect("WHERE");
            read(scope);
            sql.expect(")");
        }
        boolean window = sql.take("OVER");
        if (window) {
            window(scope);
        }
        times.function(first, name, arguments);
        if (arguments.size() == 1 && (name.equals("upper") || name.equals("lower"))) {
            CaseFilters.add(sql, first, arguments.get(0));
        }
        return TimeValues.typed(name, calculations.function(first, name, arguments, close, window));
    }

    /** Reads the name or the definition of a window. */
    void window(Scope scope) {
        if (!sql.take("(")) {
            sql.name();
            return;
        }
        for (sql.at = sql.find(WINDOW_PARTS); sql.take(WINDOW_PARTS); sql.at = sql.find(WINDOW_PARTS)) {
            terms(scope, false, false);
        }
        sql.expect(")");
    }
}
