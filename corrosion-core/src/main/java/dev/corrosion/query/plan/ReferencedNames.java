package dev.corrosion.query.plan;

import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.SqlToken;
import dev.corrosion.sql.SqlTokenizer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * All words of a query and of the views that it uses, in lower case. A column can only be read if its name is among
 * them, or if something selects all columns of a table. Syntax is ignored, so it cannot be misinterpreted.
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

    /** Returns the texts of the query and its views. */
    List<String> texts() {
        return texts;
    }

    /** Returns the columns of a table that may be read. */
    Set<String> columnsOf(String table, DatabaseSchema catalog) {
        Set<String> read = new TreeSet<>();
        boolean generated = false;
        for (Column column : catalog.table(table).map(Table::columns).orElse(List.of())) {
            String name = SqlNames.lower(column.name());
            if (words.contains(name)) {
                read.add(name);
                generated |= column.generated(); // computed from columns that the query need not name
            }
        }
        return allColumns || generated ? all(table, catalog) : read;
    }

    /** Returns all columns of a table. */
    static Set<String> all(String table, DatabaseSchema catalog) {
        Set<String> all = new TreeSet<>();
        catalog.table(table)
                .map(Table::columns)
                .orElse(List.of())
                .forEach(column -> all.add(SqlNames.lower(column.name())));
        return all;
    }

    private void add(String sql, DatabaseSchema catalog) {
        List<SqlToken> tokens = SqlTokenizer.tokenizeStored(sql);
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
