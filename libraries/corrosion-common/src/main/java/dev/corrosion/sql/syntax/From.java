package dev.corrosion.sql.syntax;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** A {@code FROM} clause without its keyword, or a join in parentheses. */
public record From(Span span, List<Item> items) implements Node {

    @Override
    public List<Node> children() {
        return Children.of(items);
    }

    /** A comma is an inner join. */
    public enum Join {
        INNER,
        CROSS,
        LEFT,
        RIGHT,
        FULL;

        /** Returns whether rows of the earlier items stay without a partner. */
        public boolean keepsLeft() {
            return this == LEFT || this == FULL;
        }

        public boolean keepsRight() {
            return this == RIGHT || this == FULL;
        }
    }

    /** A source with the join that adds it to the earlier ones. The first has an inner join without a condition. */
    public record Item(
            Span span,
            Join join,
            boolean natural,
            Source source,
            @Nullable Expr on,
            List<String> using) implements Node {

        @Override
        public List<Node> children() {
            return Children.of(source, on);
        }
    }

    /**
     * Rows with a name.
     *
     * @param rows a {@link Table}, a {@link Select} or a {@link From}
     * @param index {@code INDEXED BY name} or {@code NOT INDEXED}
     */
    public record Source(
            Span span,
            Node rows,
            @Nullable String alias,
            @Nullable Span index) implements Node {

        @Override
        public List<Node> children() {
            return Children.of(rows);
        }
    }

    /**
     * A table, view, common table or table function.
     *
     * @param arguments null without parentheses
     */
    public record Table(Span span, @Nullable String schema, String name, Expr.@Nullable Parentheses arguments)
            implements Node {

        @Override
        public List<Node> children() {
            return Children.of(arguments);
        }
    }
}
