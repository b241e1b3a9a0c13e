package dev.corrosion.store.sqlite.rewrite;

import dev.corrosion.sql.syntax.Expr;
import dev.corrosion.sql.syntax.Expr.Literal.Kind;
import dev.corrosion.sql.syntax.Node;
import dev.corrosion.sql.syntax.ParsedSql;
import dev.corrosion.sql.syntax.Select;
import dev.corrosion.sql.syntax.Span;
import dev.corrosion.sql.syntax.UnknownSyntaxException;
import dev.corrosion.sql.syntax.View;
import dev.corrosion.sql.syntax.Write;
import dev.corrosion.store.sqlite.rewrite.Rewrite.Use;
import dev.corrosion.store.sqlite.rewrite.Scope.Source;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;

/** Parses and resolves a text, and shows each of its nodes to the passes. So a pass finds the parts of a node already replaced. */
final class Passes {

    final TypedSql sql;
    final Edits edits;
    final Calculations calculations;
    final IndexedCalculations indexes;
    final TimeValues times;

    private final Assumptions assumptions;
    private final Names names;

    /** The columns of the result whose decimals are texts. */
    private BitSet digits = new BitSet(0);

    /** @param around rows that the text can use besides its own tables */
    Passes(String text, Catalog catalog, List<Source> around, Use use, Assumptions.Variant variant) {
        try {
            sql = Resolver.resolve(ParsedSql.of(text), catalog, around);
        } catch (UnknownSyntaxException e) {
            throw new Rewrite.Untyped(e.getMessage());
        }
        edits = new Edits(sql.parsed);
        assumptions = new Assumptions(variant);
        names = new Names(sql, edits, use);
        calculations = new Calculations(sql, edits, use);
        GeneratedColumns generated = new GeneratedColumns(sql, edits, calculations);
        generated.checkJoins();
        indexes = new IndexedCalculations(sql, edits, generated);
        times = new TimeValues(sql, edits, assumptions);
        TimeComparisons comparisons = new TimeComparisons(sql, edits, times);
        for (Node node : sql.nodes) {
            if (node instanceof Expr.Parameter || (node instanceof Expr.Literal value && value.kind() == Kind.TEXT)) {
                continue; // only their places tell what they are
            }
            names.visit(node);
            generated.visit(node);
            boolean isOperation = use != Use.ROW && !(node instanceof Expr.Name);
            if (isOperation) {
                times.visit(node);
            }
            calculations.visit(node);
            if (isOperation) {
                comparisons.visit(node);
                indexes.visit(node);
                CaseFilters.visit(sql, edits, node);
            }
            if (node instanceof Select select) {
                results(select, select.terms().get(0) instanceof Select.Core first ? first.results() : List.of(), use);
                if (!select.compounds().isEmpty()) {
                    times.sortCompound(select);
                }
            }
        }
        if (sql.root() instanceof Write write) {
            results(write, write.returning(), use);
            new Writes(sql, edits, calculations, times, assumptions, write).rewrite();
        }
    }

    private void results(Node query, List<Select.Result> results, Use use) {
        if (use == Use.STATEMENT && query.span().contains(sql.root().span())) {
            digits = calculations.returnDigits(query);
        }
        names.keepLabels(results);
    }

    /** Rewrites an expression of the schema, which is then {@link #value}. */
    static Passes ofExpression(String expression, Catalog catalog, List<Source> around, Use use) {
        return new Passes("SELECT " + expression, catalog, around, use, Assumptions.Variant.USUAL);
    }

    Expr value() {
        return Objects.requireNonNull(sql.columns(sql.root()).get(0).value());
    }

    static Catalog.TypedView ofView(String definition, Catalog catalog) {
        Passes view = new Passes(definition, catalog, List.of(), Use.SCHEMA, Assumptions.Variant.USUAL);
        List<String> names = ((View) view.sql.parsed.tree()).columns();
        List<Column> columns = Column.asTable(view.sql.columns(view.sql.root()), names).stream()
                .map(column -> new Column(column.name(), column.type(), null, List.of(), false))
                .toList();
        String query = view.edits.hasChanges() ? view.edits.text(view.sql.root()) : null;
        return new Catalog.TypedView(
                columns, query == null || names.isEmpty() ? query : Names.renamed(query, names, "*"));
    }

    Rewrite.Rewritten rewritten() {
        ParsedSql parsed = sql.parsed;
        Span root = sql.root().span();
        return new Rewrite.Rewritten(
                edits.hasChanges() && !(parsed.tree() instanceof View)
                        ? edits.text(parsed.isExplained() ? 0 : root.start(), root.end())
                        : parsed.text(),
                parsed.isExplained() ? ResultDecimals.NONE : ResultDecimals.of(sql.columns(sql.root()), digits),
                names.unknown(),
                !edits.hasChanges() && !sql.dependsOnTexts(),
                assumptions,
                null);
    }
}
