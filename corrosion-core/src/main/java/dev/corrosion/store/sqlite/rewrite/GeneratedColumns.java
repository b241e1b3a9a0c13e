package dev.corrosion.store.sqlite.rewrite;

import dev.corrosion.CorrosionException;
import dev.corrosion.sql.Affinity;
import dev.corrosion.sql.DecimalType;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.syntax.Expr;
import dev.corrosion.sql.syntax.Node;
import dev.corrosion.sql.syntax.Select;
import dev.corrosion.store.sqlite.rewrite.Scope.Source;
import dev.corrosion.store.sqlite.rewrite.TypedSql.Reference;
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

    /**
     * @param digits null if the column is no decimal
     * @param estimate the value that SQLite has computed in its own way
     */
    private record Inlined(
            String number,
            @Nullable String digits,
            @Nullable Estimate estimate) {}

    private final TypedSql sql;
    private final Edits edits;
    private final Calculations calculations;
    private final IdentityHashMap<Expr, Inlined> replaced = new IdentityHashMap<>(1);

    GeneratedColumns(TypedSql sql, Edits edits, Calculations calculations) {
        this.sql = sql;
        this.edits = edits;
        this.calculations = calculations;
    }

    /** Refuses a join in which SQLite would compare its own values of a column. */
    void checkJoins() {
        for (Reference column : sql.joined) {
            if (inlined(column) != null) {
                throw new CorrosionException("USING and NATURAL cannot compare the generated column "
                        + column.column().name() + " exactly; write the condition with ON");
            }
        }
    }

    void visit(Node node) {
        if (node instanceof Select.AllColumns star) {
            star(star, Objects.requireNonNull(sql.stars.get(star)));
        } else if (node instanceof Expr.Name name) {
            Inlined inlined = inlined(sql.column(name));
            if (inlined != null) {
                replaced.put(name, inlined);
                edits.replace(name, inlined.number());
                if (inlined.digits() != null) {
                    calculations.calculated(name, inlined.digits());
                }
            }
        }
    }

    /** Returns SQLite's own value of a column; null if its error has no known bound. */
    @Nullable Estimate estimate(Expr.Name name) {
        Inlined inlined = replaced.get(name);
        Reference column = sql.column(name);
        String table = column == null ? null : column.table();
        if (inlined != null || column == null || table == null) {
            return inlined == null ? null : inlined.estimate();
        }
        return Estimate.column(
                edits.text(name), column.column(), sql.catalog.keys(table).isIndexed(""));
    }

    private void star(Select.AllColumns star, List<Reference> columns) {
        if (columns.stream().noneMatch(one -> one.column().isGenerated())) {
            return;
        }
        List<String> names = columns.stream().map(one -> one.column().name()).toList();
        StringJoiner list = new StringJoiner(", ");
        boolean changed = false;
        for (Reference one : columns) {
            Inlined inlined = inlined(one);
            String name = one.column().name();
            changed |= inlined != null;
            if (inlined != null) {
                String declared =
                        Objects.requireNonNull(one.column().declared()).name();
                list.add(inlined.number() + " AS " + SqlNames.quote(declared));
            } else if (star.table() == null && names.indexOf(name) == names.lastIndexOf(name)) {
                list.add(SqlNames.quote(name)); // a column of USING may come from either table
            } else {
                list.add(Objects.requireNonNull(one.source()).qualified(name));
            }
        }
        if (changed) {
            edits.replace(star, list.toString());
        }
    }

    private @Nullable Inlined inlined(@Nullable Reference name) {
        Source source = name == null ? null : name.source();
        if (name == null
                || source == null
                || source.table() == null
                || !name.column().isGenerated()) {
            return null;
        }
        Column column = name.column();
        String expression = sql.catalog.expression(source.table(), column.name());
        // An outer join, or an aggregate of nothing, gives a row whose columns are all NULL, whatever the expression
        // makes of that.
        String guarded = source.columns().stream()
                .filter(key -> key.isKey() && !source.isWrittenRow())
                .findFirst()
                .map(key -> "iif(" + SqlNames.quote(key.name()) + " IS NULL, NULL, " + expression + ")")
                .orElse(expression);
        String declared = Objects.requireNonNull(column.declared()).type();
        Passes passes =
                Passes.ofExpression(converted(guarded, declared), sql.catalog, List.of(source), Rewrite.Use.ROW);
        Expr value = passes.value();
        Expr computed = value.all(Expr.Parentheses.class).get(0);
        boolean isRounded =
                passes.sql.type(computed).isDecimal() && column.type().isDecimal();
        if (!isRounded && !passes.edits.text(computed).contains(DecimalFunctions.PREFIX)) {
            return null;
        }
        Estimate estimate = column.type().kind() == ValueType.Kind.OTHER ? null : passes.indexes.estimate(computed);
        boolean isIndexed = sql.catalog.keys(source.table()).isIndexed(column.name());
        return new Inlined(
                passes.edits.text(value),
                column.type().isDecimal() ? passes.calculations.exact(value) : null,
                estimate == null
                        ? null
                        : estimate.storedIn(
                                source.qualified(column.name()), column.type().scale(), isIndexed));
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
}
