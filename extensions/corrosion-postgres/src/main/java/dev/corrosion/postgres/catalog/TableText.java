package dev.corrosion.postgres.catalog;

import dev.corrosion.postgres.catalog.NodeSchema.Check;
import dev.corrosion.sql.Nesting;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.SqlToken;
import dev.corrosion.sql.SqlTokenizer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What a CREATE TABLE statement says and no pragma reports: CHECK constraints and the expressions of computed columns. */
final class TableText {

    private final String sql;
    private final List<String> columns;
    private final Map<String, String> computed = new HashMap<>();
    private final List<Check> checks = new ArrayList<>();

    /**
     * Reads a statement.
     *
     * @param sql text in {@code sqlite_schema}
     * @param columns names of the columns in the order of their numbers
     */
    TableText(String sql, List<String> columns) {
        this.sql = sql;
        this.columns = columns;
        List<SqlToken> tokens = SqlTokenizer.tokenizeStored(sql);
        Nesting.items(tokens, Nesting.find(tokens, 0, "(")).forEach(this::read);
    }

    List<Check> checks() {
        return checks;
    }

    /** Returns the expression of a computed column. */
    @Nullable String computed(String column) {
        return computed.get(SqlNames.lower(column));
    }

    /** Reads the definition of a column or a constraint of the table. */
    private void read(List<SqlToken> definition) {
        String constraint = null;
        for (int at = 0; at + 1 < definition.size(); at++) {
            SqlToken token = definition.get(at);
            if (token.is("CONSTRAINT")) {
                constraint = definition.get(++at).name();
            } else if (definition.get(at + 1).is("(")) {
                int end = Nesting.closing(definition, at + 1);
                String expression = IndexText.text(sql, definition, at + 2, end);
                if (token.is("CHECK")) {
                    checks.add(new Check(constraint, expression, columnsIn(definition.subList(at + 2, end))));
                    constraint = null;
                } else if (token.is("AS")) {
                    computed.put(SqlNames.lower(definition.get(0).name()), expression);
                }
                at = end;
            }
        }
    }

    /** Returns the numbers of the columns that are named in an expression. */
    private List<Integer> columnsIn(List<SqlToken> expression) {
        List<Integer> numbers = new ArrayList<>();
        for (int column = 0; column < columns.size(); column++) {
            String name = columns.get(column);
            if (expression.stream()
                    .anyMatch(token -> token.kind() != SqlToken.Kind.LITERAL && SqlNames.same(token.name(), name))) {
                numbers.add(column + 1);
            }
        }
        return numbers;
    }
}
