package dev.corrosion.sql.syntax;

import dev.corrosion.CorrosionException;
import dev.corrosion.memory.HeapFullException;
import dev.corrosion.memory.HeapMeter;
import dev.corrosion.sql.CachedSql;
import dev.corrosion.sql.SqlToken;
import java.util.List;

/** A statement with its syntax tree. Immutable. */
public final class ParsedSql {

    private static final CachedSql.Reader<ParsedSql, UnknownSyntaxException> PARSER = ParsedSql::parse;

    /** Approximate heap for a token's share of the tree. */
    private static final int TREE_BYTES = 80;

    private final String text;
    private final List<SqlToken> tokens;
    private final boolean isExplained;
    private final Node tree;
    private final List<Expr.Parameter> parameters;

    private ParsedSql(String text, List<SqlToken> tokens) throws UnknownSyntaxException {
        Cursor cursor = new Cursor(text, tokens);
        StatementParser parser = new StatementParser(cursor);
        this.text = text;
        this.tokens = tokens;
        this.isExplained = parser.explain();
        this.tree = parser.statement();
        this.parameters = List.copyOf(cursor.parameters);
    }

    /**
     * Parses one query, write or {@code CREATE VIEW}, unless that has happened recently.
     *
     * @throws UnknownSyntaxException if the text is something else, or nested too deeply
     */
    public static ParsedSql of(String text) throws UnknownSyntaxException {
        return CachedSql.of(text).get(PARSER);
    }

    private static ParsedSql parse(CachedSql text) throws UnknownSyntaxException {
        try (HeapMeter meter = new HeapMeter()) {
            List<SqlToken> tokens = text.storedTokens();
            meter.reserve((long) TREE_BYTES * tokens.size());
            return new ParsedSql(text.sql(), tokens);
        } catch (HeapFullException e) {
            throw e;
        } catch (CorrosionException e) {
            throw new UnknownSyntaxException(String.valueOf(e.getMessage()));
        } catch (StackOverflowError e) { // on a very small thread
            throw new UnknownSyntaxException(UnknownSyntaxException.TOO_DEEP);
        }
    }

    /** Returns whether EXPLAIN precedes the {@link #tree}. */
    public boolean isExplained() {
        return isExplained;
    }

    /** Returns a {@link Select}, a {@link Write} or a {@link View}. */
    public Node tree() {
        return tree;
    }

    /** Returns the parameters in the order of the text. */
    public List<Expr.Parameter> parameters() {
        return parameters;
    }

    public String text() {
        return text;
    }

    /** Returns a node as it is written, without the comments around it. */
    public String text(Node node) {
        return text.substring(node.span().start(), node.span().end());
    }

    public List<SqlToken> tokens(Node node) {
        return tokens(node.span());
    }

    public List<SqlToken> tokens(Span span) {
        return tokens.subList(
                Span.countBefore(tokens, SqlToken::start, span.start()),
                Span.countBefore(tokens, SqlToken::start, span.end()));
    }

    /** Returns a span without the spaces and comments at its ends. */
    public Span trimmed(Span span) {
        List<SqlToken> within = tokens(span);
        return within.isEmpty()
                ? new Span(span.start(), span.start())
                : new Span(within.get(0).start(), within.get(within.size() - 1).end());
    }
}
