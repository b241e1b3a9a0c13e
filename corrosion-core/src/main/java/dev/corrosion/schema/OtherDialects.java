package dev.corrosion.schema;

import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.SqlToken;
import dev.corrosion.sql.SqlTokenizer;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Phrases of MySQL, PostgreSQL and H2 that SQLite refuses, with what to write instead. They are replaced only in order to
 * find the faults behind them: a schema with one of them is never applied.
 */
final class OtherDialects {

    /** @param pattern its first group is the phrase */
    record Phrase(Pattern pattern, String replacement, String advice) {}

    private static final String NAME = "[\\w\"`]++";
    private static final String ARGUMENTS = "\\s*+\\([^()]*+\\)";
    private static final String SCHEMA = "(?![\"`]?(?:main|temp)\\b)(" + NAME + "\\s*\\.)";
    private static final String INDEX = "^CREATE (?:UNIQUE )?INDEX\\b";
    private static final String REMOVE = "remove it";
    private static final String NO_SCHEMA = "remove the name of the schema";

    /** Beginnings of statements. They match nothing that is accepted. */
    static final List<Phrase> HEADS = List.of(
            phrase(
                    "^CREATE (OR REPLACE|(?:GLOBAL |LOCAL )?TEMP(?:ORARY)?|UNLOGGED|CACHED|MEMORY|MATERIALIZED) (?:TABLE|VIEW|TRIGGER)\\b",
                    "",
                    REMOVE),
            phrase("^CREATE (?:UNIQUE )?(?:TABLE|INDEX|VIEW) (?:IF NOT EXISTS )?" + SCHEMA, "", NO_SCHEMA),
            phrase(INDEX + "[^(]*?\\sON " + SCHEMA, "", NO_SCHEMA),
            phrase(INDEX + "[^(]*?\\s(USING \\w+)", "", REMOVE));

    /** Parts of a column after its name. */
    static final List<Phrase> COLUMNS = List.of(
            phrase(
                    "\\b((?:AUTO_?INCREMENT|(?:GENERATED (?:ALWAYS|BY DEFAULT) AS )?IDENTITY|DEFAULT nextval)\\b(?:"
                            + ARGUMENTS + ")?)",
                    "",
                    "nodes would assign the same numbers, so " + ReplicationRules.OWN_KEY),
            phrase("\\b(UNSIGNED|ZEROFILL|WITH(?:OUT)? TIME ZONE|(?:CHARACTER SET|CHARSET) \\w+)\\b", "", REMOVE),
            phrase("\\b(COMMENT '_*')", "", "write the comment after --"),
            phrase(
                    "\\b(COLLATE (?!(?:BINARY|NOCASE|RTRIM)\\b)[\\w.\"]+)",
                    "",
                    "remove it, or write COLLATE NOCASE outside the key"),
            phrase(
                    "^\\s*((?:ENUM|SET)" + ARGUMENTS + ")",
                    "ENUM",
                    "write TEXT with a CHECK (column IN (...)) that its DEFAULT passes"),
            phrase(
                    "\\b(ON UPDATE (?:CURRENT_TIMESTAMP|now)\\b(?:" + ARGUMENTS + ")?)",
                    "",
                    "remove it, and set the column in each UPDATE"),
            phrase(
                    "\\b(DEFAULT (?:CURRENT_TIMESTAMP|now)" + ARGUMENTS + ")",
                    "DEFAULT CURRENT_TIMESTAMP",
                    "write DEFAULT CURRENT_TIMESTAMP"),
            phrase(
                    "\\b(DEFAULT \\w+" + ARGUMENTS + ")",
                    "DEFAULT ''",
                    "give a constant or no DEFAULT, and pass the value with each INSERT"),
            phrase("(::[\\w.]+(?: varying| precision)?)", "", REMOVE),
            phrase("\\bREFERENCES " + SCHEMA, "", NO_SCHEMA));

    /** Constraints of a table, and indexes among them. */
    static final List<Phrase> CONSTRAINTS = List.of(
            phrase(
                    "^((?:CONSTRAINT " + NAME + " )?UNIQUE\\b.*)",
                    "",
                    "make it a CREATE INDEX without UNIQUE. " + ReplicationRules.UNIQUE),
            phrase(
                    "^((?:FULLTEXT |SPATIAL )?(?:KEY|INDEX)\\b.*)",
                    "",
                    "write a statement CREATE INDEX name ON table (columns)"),
            phrase("\\b(USING \\w+)", "", REMOVE),
            phrase("\\bREFERENCES " + SCHEMA, "", NO_SCHEMA));

    /** Tells an index from a column with the name key or index, whose type has numbers or texts in its parentheses. */
    private static final Pattern INLINE_INDEX =
            pattern("(?:FULLTEXT |SPATIAL )?(?:KEY|INDEX)\\b\\s*(?:" + NAME + ")?\\s*\\(\\s*[^\\d\\s']");

    private OtherDialects() {}

    static boolean isIndex(String definition) {
        return INLINE_INDEX.matcher(masked(definition)).lookingAt();
    }

    /** Reports each of the phrases in a text, and returns the text without them, on the same lines. */
    static String replace(List<Phrase> phrases, String sql, Consumer<String> report) {
        String text = sql;
        String masked = masked(sql);
        for (Phrase phrase : phrases) {
            Matcher found = phrase.pattern().matcher(masked);
            while (found.find()) {
                String written = text.substring(found.start(1), found.end(1));
                report.accept(unsupported(written, phrase.advice()));
                String replacement = " " + phrase.replacement() + " " + lineBreaks(written);
                text = text.substring(0, found.start(1)) + replacement + text.substring(found.end(1));
                masked = masked.substring(0, found.start(1)) + replacement + masked.substring(found.end(1));
                found.reset(masked);
            }
        }
        return text;
    }

    static String unsupported(String written, String advice) {
        return "'" + SchemaStatement.shortened(written.strip().replaceAll("\\s+", " ")) + "' is not supported; "
                + advice;
    }

    static String lineBreaks(String text) {
        return text.replaceAll("[^\n]+", "");
    }

    /** Returns a text of the same length without comments and without what is inside quotes. */
    private static String masked(String sql) {
        StringBuilder masked = new StringBuilder();
        for (SqlToken token : SqlTokenizer.tokenizeStored(sql)) {
            masked.append(" ".repeat(token.start() - masked.length()));
            boolean literal = token.kind() == SqlToken.Kind.LITERAL;
            if (literal || token.kind() == SqlToken.Kind.QUOTED) {
                char quote = literal ? '\'' : '"';
                masked.append(quote)
                        .append(
                                SqlNames.same(token.name(), "main")
                                        ? "main"
                                        : "_".repeat(token.text().length() - 2))
                        .append(quote);
            } else {
                masked.append(token.text());
            }
        }
        return masked.toString();
    }

    private static Phrase phrase(String pattern, String replacement, String advice) {
        return new Phrase(pattern(pattern), replacement, advice);
    }

    private static Pattern pattern(String pattern) {
        return Pattern.compile(pattern.replace(" ", "\\s++"), Pattern.CASE_INSENSITIVE | Pattern.DOTALL);
    }
}
