package dev.corrosion.query.plan;

import dev.corrosion.sql.CachedSql;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.SqlToken;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * All words of a query and of the views that it uses, in lower case. A column can only be read if its name is among
 * them, or if something selects all columns of a table. Syntax is ignored, so it cannot be misinterpreted, and a query without
 * a syntax tree has its names too.
 */
final class ReferencedNames {

    private final Set<String> words = new HashSet<>();
    private final List<String> texts = new ArrayList<>();
    private boolean allColumns;

    private ReferencedNames() {}

    static ReferencedNames of(String sql, DatabaseSchema catalog) {
        ReferencedNames names = new ReferencedNames();
        names.texts.add(sql);
        for (int i = 0; i < names.texts.size(); i++) { // no recursion, since views may form a long chain
            names.add(names.texts.get(i), catalog);
        }
        return names;
    }

    /** Returns the text of the query, and then those of its views. */
    List<String> texts() {
        return texts;
    }

    /** Returns the columns of a table that may be read, along with those of an index. */
    List<String> among(List<Column> columns, Set<String> indexed) {
        // Expressions and generated columns are computed from columns that the query need not name.
        boolean readsAll = allColumns
                || indexed.contains(DatabaseSchema.EXPRESSION)
                || columns.stream()
                        .anyMatch(column -> column.generated() && words.contains(SqlNames.lower(column.name())));
        return columns.stream()
                .map(column -> SqlNames.lower(column.name()))
                .filter(name -> readsAll || words.contains(name) || indexed.contains(name))
                .toList();
    }

    private void add(String sql, DatabaseSchema catalog) {
        List<SqlToken> tokens = CachedSql.of(sql).storedTokens();
        for (int i = 0; i < tokens.size(); i++) {
            SqlToken token = tokens.get(i);
            if (token.is("*") && !isCount(tokens, i)) {
                allColumns = true;
            }
            // NATURAL JOIN compares columns, and IN table reads one, without naming them
            if (token.is("NATURAL") || (token.is("IN") && !SqlToken.isAt(tokens, i + 1, "("))) {
                allColumns = true;
            }
            Optional<String> name = name(token);
            if (name.isPresent() && words.add(name.get())) {
                String view = catalog.view(name.get());
                if (view != null) {
                    texts.add(view);
                }
            }
        }
    }

    /** SQLite accepts a string as a name where only a name is possible. */
    private static Optional<String> name(SqlToken token) {
        return switch (token.kind()) {
            case WORD, QUOTED -> Optional.of(SqlNames.lower(token.name()));
            case LITERAL -> Optional.of(SqlNames.lower(SqlNames.textOf(token.text())));
            case NUMBER, PARAMETER, SEMICOLON, SYMBOL -> Optional.empty();
        };
    }

    private static boolean isCount(List<SqlToken> tokens, int star) {
        return SqlToken.isAt(tokens, star - 2, "count")
                && SqlToken.isAt(tokens, star - 1, "(")
                && SqlToken.isAt(tokens, star + 1, ")");
    }
}
