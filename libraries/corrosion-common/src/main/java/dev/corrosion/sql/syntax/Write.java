package dev.corrosion.sql.syntax;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** A statement that changes rows. */
public sealed interface Write extends Node {

    List<Select.CommonTable> with();

    /** Returns the changed table, as a source with a {@link From.Table}. */
    From.Source target();

    List<Select.Result> returning();

    /**
     * {@code INSERT} or {@code REPLACE}.
     *
     * @param onConflict the keyword after {@code OR} in upper case, or {@code REPLACE} for that statement
     * @param columns empty for all
     * @param rows null for {@code DEFAULT VALUES}
     */
    record Insert(
            Span span,
            List<Select.CommonTable> with,
            @Nullable String onConflict,
            From.Source target,
            List<String> columns,
            @Nullable Select rows,
            List<Upsert> upserts,
            List<Select.Result> returning)
            implements Write {

        @Override
        public List<Node> children() {
            return Children.of(with, target, rows, upserts, returning);
        }
    }

    /**
     * An {@code ON CONFLICT} clause.
     *
     * @param key empty for any conflict
     * @param ofIndex the condition of a partial index
     * @param set empty for {@code DO NOTHING}
     */
    record Upsert(
            Span span,
            List<Select.SortKey> key,
            @Nullable Expr ofIndex,
            List<Assignment> set,
            @Nullable Expr where) implements Node {

        @Override
        public List<Node> children() {
            return Children.of(key, ofIndex, set, where);
        }
    }

    record Update(
            Span span,
            List<Select.CommonTable> with,
            @Nullable String onConflict,
            From.Source target,
            List<Assignment> set,
            @Nullable From from,
            @Nullable Expr where,
            List<Select.Result> returning,
            List<Select.SortKey> order,
            Select.@Nullable Limit limit)
            implements Write {

        @Override
        public List<Node> children() {
            return Children.of(with, target, set, from, where, returning, order, limit);
        }
    }

    /**
     * An item of {@code SET}.
     *
     * @param columns several if the value is a row
     */
    record Assignment(Span span, List<String> columns, Expr value) implements Node {

        @Override
        public List<Node> children() {
            return Children.of(value);
        }
    }

    record Delete(
            Span span,
            List<Select.CommonTable> with,
            From.Source target,
            @Nullable Expr where,
            List<Select.Result> returning,
            List<Select.SortKey> order,
            Select.@Nullable Limit limit)
            implements Write {

        @Override
        public List<Node> children() {
            return Children.of(with, target, where, returning, order, limit);
        }
    }
}
