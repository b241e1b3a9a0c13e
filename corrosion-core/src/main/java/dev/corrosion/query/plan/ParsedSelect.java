package dev.corrosion.query.plan;

import dev.corrosion.query.grammar.SQLiteLexer;
import dev.corrosion.query.grammar.SQLiteParser;
import dev.corrosion.query.grammar.SQLiteParser.ParseContext;
import dev.corrosion.shaded.antlr.BaseErrorListener;
import dev.corrosion.shaded.antlr.CharStreams;
import dev.corrosion.shaded.antlr.CommonTokenStream;
import dev.corrosion.shaded.antlr.ParserRuleContext;
import dev.corrosion.shaded.antlr.RecognitionException;
import dev.corrosion.shaded.antlr.Recognizer;
import dev.corrosion.shaded.antlr.misc.ParseCancellationException;
import dev.corrosion.shaded.antlr.tree.ParseTree;
import dev.corrosion.sql.SqlToken;
import dev.corrosion.sql.SqlTokenizer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Syntax tree of a query. It only serves to choose a plan: SQLite decides what the text means, and every piece that is
 * executed is a piece of the original text.
 */
public record ParsedSelect(String sql, ParseContext tree) {

    /** Maximum length of a parsed text, in characters. */
    static final int MAX_LENGTH = 64 * 1024;

    /** Maximum nesting of parentheses, since the parser is recursive. */
    static final int MAX_DEPTH = 64;

    /**
     * Parses a query.
     *
     * @throws NotFollowed if the grammar does not cover the syntax
     */
    public static ParsedSelect parse(String sql) {
        if (sql.length() > MAX_LENGTH || depth(sql) > MAX_DEPTH) {
            throw new NotFollowed(NotFollowed.TOO_DEEP);
        }
        Fail fail = new Fail();
        SQLiteLexer lexer = new SQLiteLexer(CharStreams.fromString(sql));
        lexer.removeErrorListeners();
        lexer.addErrorListener(fail);
        SQLiteParser parser = new SQLiteParser(new CommonTokenStream(lexer));
        parser.removeErrorListeners();
        parser.addErrorListener(fail);
        try {
            return new ParsedSelect(sql, parser.parse());
        } catch (ParseCancellationException e) {
            throw new NotFollowed("it has a syntax that is not taken apart, at " + e.getMessage());
        }
    }

    /** Returns the original text of a part. The parser counts code points. */
    public String text(ParserRuleContext part) {
        int from = sql.offsetByCodePoints(0, part.getStart().getStartIndex());
        return sql.substring(from, sql.offsetByCodePoints(0, part.getStop().getStopIndex() + 1));
    }

    /** Returns all nodes of a type within a part, including the part itself. */
    public static <T extends ParserRuleContext> List<T> all(ParseTree within, Class<T> kind) {
        List<T> found = new ArrayList<>();
        collect(within, kind, found);
        return found;
    }

    private static int depth(String sql) {
        int depth = 0;
        int deepest = 0;
        for (SqlToken token : SqlTokenizer.tokenize(sql)) {
            depth += token.is("(") || token.is("CASE") ? 1 : token.is(")") || token.is("END") ? -1 : 0;
            deepest = Math.max(deepest, depth);
        }
        return deepest;
    }

    private static <T extends ParserRuleContext> void collect(ParseTree part, Class<T> kind, List<T> found) {
        if (kind.isInstance(part)) {
            found.add(kind.cast(part));
        }
        for (int i = 0; i < part.getChildCount(); i++) {
            collect(part.getChild(i), kind, found);
        }
    }

    private static final class Fail extends BaseErrorListener {
        @Override
        public void syntaxError(
                Recognizer<?, ?> recognizer,
                @Nullable Object symbol,
                int line,
                int column,
                String message,
                @Nullable RecognitionException e) {
            throw new ParseCancellationException("line " + line + ", column " + (column + 1));
        }
    }
}
