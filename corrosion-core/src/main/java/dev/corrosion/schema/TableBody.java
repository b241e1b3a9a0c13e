package dev.corrosion.schema;

import dev.corrosion.sql.Nesting;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.SqlToken;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * Text of a CREATE TABLE statement, divided at its commas.
 *
 * @param definitions columns and table constraints
 * @param options normalized text after the closing parenthesis
 */
record TableBody(List<Definition> definitions, String options) {

    private static final Set<String> CONSTRAINTS = Set.of("CONSTRAINT", "PRIMARY", "UNIQUE", "CHECK", "FOREIGN");

    /** Definition of a column or table constraint. */
    record Definition(List<SqlToken> tokens) {

        boolean isConstraint() {
            return first().kind() == SqlToken.Kind.WORD
                    && CONSTRAINTS.contains(first().text().toUpperCase(Locale.ROOT));
        }

        SqlToken first() {
            return tokens.get(0);
        }

        boolean has(String keyword) {
            return tokens.stream().anyMatch(token -> token.is(keyword));
        }

        boolean isColumn(String name) {
            return !isConstraint() && SqlNames.same(first().name(), name);
        }

        /** Returns the original text. */
        String text(String sql) {
            return SqlToken.span(sql, tokens);
        }

        /** Returns a text that is equal for definitions that differ only in whitespace, comments, case or quotes. */
        String normal() {
            return SqlToken.normalize(tokens);
        }
    }

    /** @param tokens tokens of the whole statement */
    static TableBody of(List<SqlToken> tokens) {
        int open = Nesting.find(tokens, 0, "(");
        List<Definition> definitions =
                Nesting.items(tokens, open).stream().map(Definition::new).toList();
        int options = Math.min(Nesting.closing(tokens, open) + 1, tokens.size());
        return new TableBody(definitions, SqlToken.normalize(tokens.subList(options, tokens.size())));
    }

    static boolean mentions(List<SqlToken> tokens, String name) {
        return tokens.stream().anyMatch(token -> token.isName() && SqlNames.same(token.name(), name));
    }

    Optional<Definition> column(String name) {
        return definitions.stream().filter(one -> one.isColumn(name)).findFirst();
    }
}
