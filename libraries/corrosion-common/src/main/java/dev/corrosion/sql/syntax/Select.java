package dev.corrosion.sql.syntax;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A query.
 *
 * @param terms more than one in a compound
 * @param compounds the operators between the terms
 */
public record Select(
        Span span,
        List<CommonTable> with,
        List<Term> terms,
        List<Compound> compounds,
        List<SortKey> order,
        @Nullable Limit limit)
        implements Node {

    @Override
    public List<Node> children() {
        return Children.of(with, terms, order, limit);
    }

    public enum Compound {
        UNION,
        UNION_ALL,
        INTERSECT,
        EXCEPT
    }

    public sealed interface Term extends Node {}

    /** One {@code SELECT}, without the clauses that apply to a whole compound. */
    public record Core(
            Span span,
            boolean distinct,
            List<Result> results,
            @Nullable From from,
            @Nullable Expr where,
            List<Expr> groupBy,
            @Nullable Expr having,
            List<NamedWindow> windows)
            implements Term {

        @Override
        public List<Node> children() {
            return Children.of(results, from, where, groupBy, having, windows);
        }
    }

    public record Values(Span span, List<Expr.Parentheses> rows) implements Term {

        @Override
        public List<Node> children() {
            return Children.of(rows);
        }
    }

    /**
     * A table of {@code WITH}. It may be recursive with or without that keyword.
     *
     * @param columns empty if the query names them
     * @param materialized null if that is left to SQLite
     */
    public record CommonTable(
            Span span,
            String name,
            List<String> columns,
            @Nullable Boolean materialized,
            Select select) implements Node {

        @Override
        public List<Node> children() {
            return Children.of(select);
        }
    }

    /** An item of the result, or of {@code RETURNING}. */
    public sealed interface Result extends Node {}

    /** {@code *} or {@code table.*}. */
    public record AllColumns(Span span, @Nullable String table) implements Result {}

    public record ResultColumn(
            Span span, Expr value, @Nullable String alias) implements Result {

        @Override
        public List<Node> children() {
            return Children.of(value);
        }
    }

    /**
     * A term of {@code ORDER BY}.
     *
     * @param nullsLast also if that follows from the direction
     */
    public record SortKey(Span span, Expr value, boolean descending, boolean nullsLast) implements Node {

        @Override
        public List<Node> children() {
            return Children.of(value);
        }
    }

    public record Limit(Span span, Expr count, @Nullable Expr offset) implements Node {

        @Override
        public List<Node> children() {
            return offset != null && offset.span().start() < count.span().start()
                    ? Children.of(offset, count)
                    : Children.of(count, offset);
        }
    }

    public record NamedWindow(Span span, String name, Window window) implements Node {

        @Override
        public List<Node> children() {
            return Children.of(window);
        }
    }

    /**
     * What follows {@code OVER}, or defines a {@link NamedWindow}.
     *
     * @param base the named window that it is or extends
     * @param isName whether it is only that name, without parentheses
     */
    public record Window(
            Span span,
            @Nullable String base,
            boolean isName,
            List<Expr> partition,
            List<SortKey> order,
            @Nullable Frame frame)
            implements Node {

        @Override
        public List<Node> children() {
            return Children.of(partition, order, frame);
        }
    }

    /**
     * The rows of a window.
     *
     * @param unit {@code ROWS}, {@code RANGE} or {@code GROUPS}
     * @param distances the expressions before {@code PRECEDING} and {@code FOLLOWING}
     */
    public record Frame(Span span, String unit, List<Expr> distances) implements Node {

        @Override
        public List<Node> children() {
            return Children.of(distances);
        }
    }
}
