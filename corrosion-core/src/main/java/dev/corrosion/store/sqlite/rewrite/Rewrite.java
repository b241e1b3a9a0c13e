package dev.corrosion.store.sqlite.rewrite;

import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.SqlToken;
import dev.corrosion.sql.SqlTokenizer;
import dev.corrosion.store.sqlite.rewrite.Scope.Source;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Rewrites one statement. */
public final class Rewrite {

    /** What a text is for. */
    public enum Use {
        /** A statement that runs once. Calculated decimals of its result may be texts, which {@link ResultDecimals} reads. */
        STATEMENT,
        /** A query whose result is compared and sorted, and so has only numbers. */
        SUBSCRIPTION,
        /** A view, a default, or a statement of a trigger. */
        SCHEMA,
        /** A generated column or a CHECK, which must not fail for a row that SQLite has accepted. */
        ROW
    }

    /**
     * A statement as SQLite gets it.
     *
     * @param unknown names in double quotes that may be no columns
     * @param forAnyValues whether all statements with its {@link Shapes shape} stay unchanged, and have these decimals
     * @param refusal why it must not run, even if SQLite accepts it; otherwise null
     */
    public record Rewritten(
            String sql,
            ResultDecimals decimals,
            List<String> unknown,
            boolean forAnyValues,
            Assumptions assumptions,
            @Nullable String refusal) {

        public static Rewritten unchanged(String sql) {
            return refused(sql, null);
        }

        private static Rewritten refused(String sql, @Nullable String refusal) {
            return new Rewritten(
                    sql, ResultDecimals.NONE, List.of(), false, new Assumptions(Assumptions.Variant.USUAL), refusal);
        }

        /** Returns false if the statement must be rewritten anew for these values of its parameters. */
        public boolean suits(List<? extends @Nullable Object> values) {
            return assumptions.variant(values).equals(Assumptions.Variant.USUAL);
        }
    }

    /** The types of a statement cannot be found. The message says why. */
    static final class Untyped extends RuntimeException {
        Untyped(@Nullable String reason) {
            super(reason, null, false, false);
        }
    }

    /** The alias with which the plan of a live query selects a value by which it sorts. */
    public static final String SORT_KEY = "corrosion_sort_key";

    private static final Set<String> VERBS =
            Set.of("select", "values", "with", "insert", "replace", "update", "delete");

    /** With these, a statement uses columns that it does not name. */
    private static final Set<String> ALL_COLUMNS = Set.of("*", "into", "natural");

    private static final Pattern OWN_VALUE =
            Pattern.compile("(?i)current_(date|time|timestamp)|'corrosion:.*|numeric|decimal\\w*");

    private Rewrite() {}

    /** Returns false for a PRAGMA, which must not depend on a schema that can be read. */
    public static boolean mayChange(String text) {
        return !text.regionMatches(true, 0, "PRAGMA", 0, "PRAGMA".length());
    }

    /**
     * Rewrites a statement. One with a wrong syntax is left to SQLite.
     *
     * @throws dev.corrosion.CorrosionException if a literal must be a time and is none, or a join cannot be exact
     */
    public static Rewritten of(String text, Catalog catalog, Use use, Assumptions.Variant variant) {
        return of(text, catalog, () -> new Passes(text, catalog, List.of(), use, variant));
    }

    /** Rewrites a statement of a trigger on this table or view. */
    public static Rewritten inTrigger(String text, Catalog catalog, String table) {
        return of(text, catalog, () -> {
            List<Source> rows = Stream.of("new", "old")
                    .map(name -> Source.writtenRow(name, SqlNames.lower(table), catalog))
                    .toList();
            return new Passes(text, catalog, rows, Use.SCHEMA, Assumptions.Variant.USUAL);
        });
    }

    /** Returns whether a condition on the rows of a table has an operator that SQLite would not calculate exactly. */
    public static boolean calculatesDecimals(String condition, Catalog catalog, String table) {
        String select = "SELECT 1 FROM " + SqlNames.quote(table) + " WHERE " + condition;
        return DecimalFunctions.hasOperator(
                of(select, catalog, Use.ROW, Assumptions.Variant.USUAL).sql());
    }

    private static Rewritten of(String text, Catalog catalog, Supplier<Passes> passes) {
        try {
            return passes.get().rewritten();
        } catch (Untyped | StackOverflowError e) {
            String reason = e instanceof Untyped ? e.getMessage() : "it is nested too deeply";
            return Rewritten.refused(
                    text,
                    hasDecimalsOrTimes(text, catalog)
                            ? "the decimals and times of this statement cannot be calculated exactly, since " + reason
                                    + "; split or simplify it"
                            : null);
        }
    }

    /** Goes by the words of a statement and its views, for one that has no tree. */
    private static boolean hasDecimalsOrTimes(String text, Catalog catalog) {
        List<SqlToken> tokens = new ArrayList<>(SqlTokenizer.tokenize(text));
        if (tokens.isEmpty() || !VERBS.contains(SqlNames.lower(tokens.get(0).text()))) {
            return false;
        }
        Set<String> words = new HashSet<>();
        List<Column> columns = new ArrayList<>();
        for (int i = 0; i < tokens.size(); i++) {
            String word = SqlNames.lower(tokens.get(i).name());
            String view = catalog.definition(word);
            boolean isNew = words.add(word);
            if (isNew && view != null) {
                tokens.addAll(SqlTokenizer.tokenizeStored(view));
            } else if (isNew && tokens.get(i).isName()) {
                columns.addAll(catalog.columns(word));
            }
        }
        boolean usesAll = !Collections.disjoint(words, ALL_COLUMNS);
        return words.stream().anyMatch(OWN_VALUE.asMatchPredicate())
                || columns.stream()
                        .filter(column ->
                                column.type().isDecimal() || column.type().time() != null)
                        .anyMatch(column -> usesAll || words.contains(column.name()));
    }
}
