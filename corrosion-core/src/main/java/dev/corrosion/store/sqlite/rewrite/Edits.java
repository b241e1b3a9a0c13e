package dev.corrosion.store.sqlite.rewrite;

import dev.corrosion.memory.HeapMeter;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.syntax.Expr;
import dev.corrosion.sql.syntax.Node;
import dev.corrosion.sql.syntax.ParsedSql;
import dev.corrosion.sql.syntax.Span;
import java.util.Comparator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

/** Replacements for pieces of a text. One that contains others hides them, so it is made from their {@link #text}. */
final class Edits {

    /** A piece that begins with another comes first if it is longer. */
    private static final Comparator<Span> OUTER_FIRST = (one, other) -> one.start() == other.start()
            ? Integer.compare(other.end(), one.end())
            : Integer.compare(one.start(), other.start());

    /** What is repeated is no longer than this, so that nested repetitions do not multiply. */
    private static final int MAX_REPEATED = 1000;

    /** Views that use others twice grow exponentially. */
    private static final long MAX_ADDED = 8 << 20;

    private static final long MAX_GROWTH = 200;

    private final ParsedSql parsed;
    private final NavigableMap<Span, String> edits = new TreeMap<>(OUTER_FIRST);
    private final HeapMeter meter = new HeapMeter();
    private boolean hasChanges;
    private boolean hasNumbers;

    Edits(ParsedSql parsed) {
        this.parsed = parsed;
    }

    /** Returns whether SQLite must get the edited text. */
    boolean hasChanges() {
        return hasChanges;
    }

    /** Returns whether a replacement begins in a node. */
    boolean hasAny(Node node) {
        Span next = edits.ceilingKey(node.span());
        return next != null && next.start() < node.span().end();
    }

    void replace(Node node, String text) {
        replace(node.span(), text);
    }

    void replace(Span span, String text) {
        hasChanges = true;
        respell(span, text);
    }

    /** Makes a replacement that is needed only if there are {@linkplain #hasChanges others}. */
    void respell(Span span, String text) {
        if (text.length() > MAX_ADDED + MAX_GROWTH * parsed.text().length()) {
            throw new Rewrite.Untyped("it is too large with its views and generated columns");
        }
        meter.allocated(text.length());
        edits.put(span, text);
    }

    /** Takes back the replacement of a node, but not those in it. */
    void forget(Node node) {
        edits.remove(node.span());
    }

    String text(Node node) {
        return text(node.span().start(), node.span().end());
    }

    /** Returns a node with other SQL for some of its parts, none of which contains another. */
    String text(Node node, Map<Span, String> parts) {
        StringBuilder text = new StringBuilder();
        int at = node.span().start();
        for (Span part : parts.keySet().stream().sorted(OUTER_FIRST).toList()) {
            append(text, text(at, part.start()));
            append(text, Objects.requireNonNull(parts.get(part)));
            at = part.end();
        }
        return append(text, text(at, node.span().end())).toString();
    }

    /** Returns a piece with its replacements. Its parameters have numbers, so that it may be moved or repeated. */
    String text(int start, int end) {
        if (!hasNumbers) {
            hasNumbers = true;
            for (Expr.Parameter one : parsed.parameters()) {
                if (one.text().length() == 1 || one.text().charAt(0) != '?') {
                    edits.put(one.span(), "?" + one.number());
                }
            }
        }
        Map.Entry<Span, String> next = edits.ceilingEntry(new Span(start, end));
        if (next == null || next.getKey().start() >= end) {
            return parsed.text().substring(start, end);
        }
        StringBuilder text = new StringBuilder();
        int at = start;
        while (next != null && next.getKey().start() < end) {
            if (next.getKey().end() > end) {
                next = edits.higherEntry(next.getKey());
                continue;
            }
            append(text, parsed.text().substring(at, next.getKey().start()));
            append(text, next.getValue());
            at = next.getKey().end();
            next = edits.ceilingEntry(new Span(at, end));
        }
        return append(text, parsed.text().substring(at, end)).toString();
    }

    /** A keyword may touch what is replaced, as in {@code SELECT(a)/2}. */
    private static StringBuilder append(StringBuilder text, String next) {
        boolean touches =
                !text.isEmpty() && !next.isEmpty() && joins(text.charAt(text.length() - 1)) && joins(next.charAt(0));
        return text.append(touches ? " " : "").append(next);
    }

    private static boolean joins(char c) {
        return Character.isLetterOrDigit(c) || "_$'\"`".indexOf(c) >= 0;
    }

    /** Returns an expression as it may stand beside any operator. */
    String operand(Expr value) {
        return enclosed(value, text(value));
    }

    /** Like {@link #operand}, for other SQL in place of the expression. */
    static String enclosed(Expr value, String text) {
        boolean hasOperator = value instanceof Expr.Binary
                || value instanceof Expr.Unary
                || value instanceof Expr.Like
                || value instanceof Expr.Between
                || value instanceof Expr.In
                || value instanceof Expr.NullTest;
        return hasOperator ? "(" + text + ")" : text;
    }

    /** Returns whether an expression is short, and has the same value at each place. */
    boolean isRepeatable(Expr value) {
        return text(value).length() <= MAX_REPEATED
                && value.all(Expr.Call.class).stream()
                        .noneMatch(call -> SqlNames.lower(call.name()).startsWith("random"));
    }
}
