package dev.corrosion.sql.syntax;

import dev.corrosion.CorrosionException;
import dev.corrosion.sql.SqlToken;
import dev.corrosion.sql.SqlTokenizer;
import java.util.List;

/** A statement with its syntax tree. Immutable. */
public final class ParsedSql {

    private final String text;
    private final List<SqlToken> tokens;
    private final Node tree;

    private ParsedSql(String text, List<SqlToken> tokens, Node tree) {
        this.text = text;
        this.tokens = tokens;
        this.tree = tree;
    }

    /**
     * Parses one query, write or {@code CREATE VIEW}.
     *
     * @throws UnknownSyntaxException if the text is something else, or nested too deeply
     */
    public static ParsedSql of(String text) throws UnknownSyntaxException {
        List<SqlToken> tokens;
        try {
            tokens = List.copyOf(SqlTokenizer.tokenizeStored(text));
        } catch (CorrosionException e) {
            throw new UnknownSyntaxException("a text or name in it is not terminated");
        }
        return new ParsedSql(text, tokens, new StatementParser(new Cursor(text, tokens)).statement());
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
