package dev.corrosion.sql.syntax;

import dev.corrosion.CorrosionException;
import dev.corrosion.memory.HeapFullException;
import dev.corrosion.memory.HeapMeter;
import dev.corrosion.sql.RecentTexts;
import dev.corrosion.sql.SqlToken;
import dev.corrosion.sql.SqlTokenizer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** A statement with its syntax tree. Immutable. */
public final class ParsedSql {

    private static final RecentTexts<ParsedSql, UnknownSyntaxException> RECENT = new RecentTexts<>(ParsedSql::parse);

    /** Approximate heap for a token and its share of the tree. */
    private static final int TOKEN_BYTES = 160;

    private final String text;
    private final List<SqlToken> tokens;
    private final boolean isExplained;
    private final Node tree;

    private ParsedSql(String text, List<SqlToken> tokens) throws UnknownSyntaxException {
        StatementParser parser = new StatementParser(new Cursor(text, tokens));
        this.text = text;
        this.tokens = Collections.unmodifiableList(tokens);
        this.isExplained = parser.explain();
        this.tree = parser.statement();
    }

    /**
     * Parses one query, write or {@code CREATE VIEW}, unless that has happened recently.
     *
     * @throws UnknownSyntaxException if the text is something else, or nested too deeply
     */
    public static ParsedSql of(String text) throws UnknownSyntaxException {
        return RECENT.get(text);
    }

    private static ParsedSql parse(String text) throws UnknownSyntaxException {
        HeapMeter meter = new HeapMeter();
        List<SqlToken> tokens = new ArrayList<>();
        try {
            SqlTokenizer.forEachStored(text, token -> {
                meter.allocated(TOKEN_BYTES);
                tokens.add(token);
            });
            return new ParsedSql(text, tokens);
        } catch (HeapFullException e) {
            throw e;
        } catch (CorrosionException e) {
            throw new UnknownSyntaxException(String.valueOf(e.getMessage()));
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

    public String text() {
        return text;
    }

    /** Returns a node as it is written, without the comments around it. */
    public String text(Node node) {
        return text.substring(node.span().start(), node.span().end());
    }

    public List<SqlToken> tokens(Node node) {
        return tokens.subList(
                tokensBefore(node.span().start()), tokensBefore(node.span().end()));
    }

    private int tokensBefore(int offset) {
        int low = 0;
        int high = tokens.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (tokens.get(middle).start() < offset) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }
}
