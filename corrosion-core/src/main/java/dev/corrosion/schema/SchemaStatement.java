package dev.corrosion.schema;

import dev.corrosion.CorrosionOptions.SchemaSource;
import dev.corrosion.SchemaException;
import dev.corrosion.internal.Texts;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.SqlToken;
import dev.corrosion.sql.SqlTokenizer;
import dev.corrosion.store.sqlite.SqlErrors;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Statement of a schema source.
 *
 * @param source source that contains it
 * @param tokens tokens without the semicolon; never empty
 * @param written text for messages, which is that of the tokens unless the statement is {@linkplain #rewritten rewritten}
 */
record SchemaStatement(SchemaSource source, List<SqlToken> tokens, String written) {

    /** Maximum length of a statement quoted in a message. */
    private static final int MAX_QUOTED = 100;

    private static final Pattern NEAR = Pattern.compile("near \"(.+)\": syntax error", Pattern.DOTALL);

    /** Returns all statements of a source. */
    static List<SchemaStatement> split(SchemaSource source, List<SqlToken> tokens) {
        List<SchemaStatement> statements = new ArrayList<>();
        List<SqlToken> statement = new ArrayList<>();
        for (SqlToken token : tokens) {
            if (token.kind() != SqlToken.Kind.SEMICOLON || insideTrigger(statement)) {
                statement.add(token);
            } else {
                add(statements, source, statement);
                statement = new ArrayList<>();
            }
        }
        add(statements, source, statement);
        return statements;
    }

    /** A trigger contains semicolons, and ends with the one after {@code ; END}. */
    private static boolean insideTrigger(List<SqlToken> begun) {
        int at = begun.size() > 1 && (begun.get(1).is("TEMP") || begun.get(1).is("TEMPORARY")) ? 2 : 1;
        if (begun.size() <= at || !begun.get(0).is("CREATE") || !begun.get(at).is("TRIGGER")) {
            return false;
        }
        return !begun.get(begun.size() - 1).is("END")
                || begun.get(begun.size() - 2).kind() != SqlToken.Kind.SEMICOLON;
    }

    private static void add(List<SchemaStatement> statements, SchemaSource source, List<SqlToken> tokens) {
        if (!tokens.isEmpty()) {
            statements.add(new SchemaStatement(source, tokens, SqlToken.span(source.sql(), tokens)));
        }
    }

    /** Returns another text in the place of this statement, to look for faults behind those that it leaves out. */
    SchemaStatement rewritten(String text) {
        if (text.equals(sql())) {
            return this;
        }
        SchemaSource other = new SchemaSource(source.name(), onItsLine(text), source.replaces());
        return new SchemaStatement(other, SqlTokenizer.tokenizeStored(other.sql()), written);
    }

    String onItsLine(String text) {
        return "\n".repeat(line(null) - 1) + text;
    }

    String sql() {
        return SqlToken.span(source.sql(), tokens);
    }

    /**
     * Returns the kind of the created object: {@code table}, {@code index}, {@code view} or {@code trigger}. Other
     * statements are rejected.
     */
    String creates() {
        if (!word(0, "CREATE")) {
            throw refused(tokens.get(0).text() + " does not belong into a schema: it holds CREATE TABLE, CREATE INDEX,"
                    + " CREATE VIEW and CREATE TRIGGER only. " + advice(0));
        }
        int at = word(1, "UNIQUE") ? 2 : 1;
        for (String type : List.of("table", "index", "view", "trigger")) {
            if (word(at, type)) {
                return type;
            }
        }
        throw refused("CREATE " + (at < tokens.size() ? tokens.get(at).text() : "") + " cannot be replicated: only"
                + " plain tables, indexes, views and triggers can. " + advice(at));
    }

    private String advice(int keyword) {
        return switch (keyword < tokens.size()
                ? SqlNames.lower(tokens.get(keyword).text())
                : "") {
            case "alter" -> "Write columns and constraints into CREATE TABLE; the database is changed to match it";
            case "insert", "replace", "merge", "update", "delete", "copy" ->
                "Write rows from the application, or with corrosion exec";
            case "sequence" -> "Remove it, and " + ReplicationRules.OWN_KEY;
            case "type", "domain" -> "Remove it, and declare its columns as TEXT with a CHECK";
            case "virtual" -> "Declare a plain table";
            default -> "Remove the statement";
        };
    }

    /** Returns the name of the created object without that of a database; null if there is none. */
    @Nullable String name() {
        int at = nameIndex();
        return at < tokens.size() ? tokens.get(at).name() : null;
    }

    int nameIndex() {
        int at = word(1, "UNIQUE") || word(1, "VIRTUAL") ? 3 : 2;
        if (word(at, "IF") && word(at + 1, "NOT") && word(at + 2, "EXISTS")) {
            at += 3;
        }
        if (word(at + 1, ".")) {
            at += 2;
        }
        return at;
    }

    boolean word(int index, String word) {
        return index < tokens.size() && tokens.get(index).is(word);
    }

    /**
     * Returns source and line.
     *
     * @param at token of the statement; null for the first
     */
    String location(@Nullable SqlToken at) {
        return source.name() + ", line " + line(at);
    }

    int line(@Nullable SqlToken at) {
        return SqlTokenizer.line(source.sql(), (at == null ? tokens.get(0) : at).start());
    }

    SchemaException refused(String why) {
        return refused(null, why, null);
    }

    /** Returns an exception with SQLite's message, located at the offending token if it is known. */
    SchemaException refused(SQLException e) {
        String reason = SqlErrors.reason(e);
        Matcher near = NEAR.matcher(reason);
        List<SqlToken> blamed = near.find()
                ? tokens.stream()
                        .filter(token -> token.text().equals(near.group(1)))
                        .toList()
                : List.of();
        return refused(blamed.size() == 1 ? blamed.get(0) : null, reason, e);
    }

    /** @param at offending token; null for the whole statement */
    SchemaException refused(@Nullable SqlToken at, String why, @Nullable Throwable cause) {
        return new SchemaException(location(at) + ": " + why + " (in: " + firstLine() + ")", cause);
    }

    private String firstLine() {
        return shortened(written.lines().findFirst().orElse("").strip());
    }

    static String shortened(String line) {
        return Texts.shortened(line, MAX_QUOTED);
    }
}
