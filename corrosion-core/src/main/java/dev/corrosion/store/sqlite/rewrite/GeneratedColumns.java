package dev.corrosion.store.sqlite.rewrite;

import dev.corrosion.sql.Affinity;
import dev.corrosion.sql.DecimalType;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.SqlToken;
import dev.corrosion.sql.SqlTokenizer;
import dev.corrosion.store.sqlite.rewrite.Scope.Column;
import dev.corrosion.store.sqlite.rewrite.Scope.Source;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * Puts the expression of a generated column in place of its name if that calculates with decimals. The table keeps its declaration,
 * since other programs and earlier releases could not read it with our functions.
 */
final class GeneratedColumns {

    /** @param digits null if the column is no decimal */
    private record Inlined(
            String number,
            @Nullable String digits,
            @Nullable Formula formula) {}

    private final Rewrite rewrite;
    private final IdentityHashMap<Column, Generation> generations = new IdentityHashMap<>(0);

    GeneratedColumns(Rewrite rewrite) {
        this.rewrite = rewrite;
    }

    void add(Column column, Generation generation) {
        generations.put(column, generation);
    }

    /** Replaces the name that has just been read. Returns null if SQLite's value is right. */
    @Nullable Operand name(EditedSql sql, int first, Scope scope, @Nullable Column column) {
        Inlined inlined = column == null || generations.isEmpty() ? null : inlined(scope.sourceOf(column), column);
        if (column == null || inlined == null) {
            return null;
        }
        sql.replace(first, sql.at - 1, inlined.number());
        String digits = inlined.digits();
        return new Operand(
                first,
                sql.at - 1,
                column.type(),
                digits == null ? inlined.number() : digits,
                digits != null,
                inlined.formula());
    }

    /** Replaces the {@code *} or {@code table.*} that has just been read, and has these columns. */
    void star(EditedSql sql, int first, Scope scope, List<Column> columns) {
        if (generations.isEmpty() || columns.contains(Scope.UNKNOWN)) {
            return;
        }
        StringJoiner list = new StringJoiner(", ");
        boolean changed = false;
        for (Column column : columns) {
            Source source = Objects.requireNonNull(scope.sourceOf(column));
            Inlined inlined = inlined(source, column);
            changed |= inlined != null;
            list.add(
                    inlined == null
                            ? qualified(source, column.name())
                            : inlined.number() + " AS "
                                    + SqlNames.quote(generation(column).column().name()));
        }
        if (changed) {
            sql.replace(first, sql.at - 1, list.toString());
        }
    }

    /** SQLite names a column of a result as its table does. */
    String asDeclared(String written) {
        return generations.values().stream()
                .map(generation -> generation.column().name())
                .filter(name -> SqlNames.same(name, written))
                .min(Comparator.naturalOrder())
                .orElse(written);
    }

    private Generation generation(Column column) {
        return Objects.requireNonNull(generations.get(column));
    }

    private @Nullable Inlined inlined(@Nullable Source source, Column column) {
        Generation generation = generations.get(column);
        if (source == null || generation == null || generation.expression().isEmpty()) {
            return null;
        }
        String expression = inColumnsOf(source, generation.expression());
        Scope scope = new Scope(null);
        scope.sources.add(source);
        EditedSql plain = read(expression);
        Operand computed = new QueryReader(plain, rewrite, List.of()).expressions.read(scope);
        boolean rounded = computed.type().isDecimal() && column.type().isDecimal();
        if (!rounded && !computed.number(plain).contains(DecimalFunctions.PREFIX)) {
            return null;
        }
        EditedSql text = read(converted(expression, generation.column().type()));
        Operand value = new QueryReader(text, rewrite, List.of()).expressions.read(scope);
        Formula formula = computed.formula();
        int scale = column.type().scale();
        return new Inlined(
                value.number(text),
                column.type().isDecimal() && value.type().isDecimal() ? value.exact(text) : null,
                formula == null || column.type().kind() == ValueType.Kind.OTHER
                        ? null
                        : new Formula.Generated(
                                qualified(source, column.name()), formula, scale, generation.indexed()));
    }

    private EditedSql read(String expression) {
        EditedSql text = new EditedSql(expression, SqlTokenizer.tokenizeStored(expression));
        rewrite.count(text.size());
        return text;
    }

    private static String converted(String expression, String type) {
        DecimalType decimal = DecimalType.of(type);
        if (decimal != null) {
            String cast = "CAST(" + expression + " AS NUMERIC)";
            return decimal.precision() == 0 ? cast : "CAST(round(" + cast + ", " + decimal.scale() + ") AS NUMERIC)";
        }
        if (ValueType.isWhole(type)) {
            return "CAST(round(CAST(" + expression + " AS NUMERIC)) AS INTEGER)";
        }
        Affinity affinity = Affinity.of(type, true);
        return affinity == Affinity.REAL || affinity == Affinity.TEXT
                ? "CAST(" + expression + " AS " + affinity + ")"
                : expression;
    }

    /** Qualifies the names of an expression, which other tables of the statement may have too. */
    private static String inColumnsOf(Source source, String expression) {
        List<SqlToken> tokens = SqlTokenizer.tokenizeStored(expression);
        StringBuilder text = new StringBuilder(expression);
        for (int i = tokens.size() - 2; i > 0; i--) {
            SqlToken token = tokens.get(i);
            String name = SqlNames.lower(token.name());
            if (token.isName()
                    && !tokens.get(i + 1).is("(")
                    && !tokens.get(i - 1).is("AS")
                    && source.columns().stream()
                            .anyMatch(column -> column.name().equals(name))) {
                text.replace(token.start(), token.end(), qualified(source, name));
            }
        }
        return text.toString();
    }

    private static String qualified(Source source, String column) {
        return (source.name().isEmpty() ? "" : SqlNames.quote(source.name()) + ".") + SqlNames.quote(column);
    }
}
