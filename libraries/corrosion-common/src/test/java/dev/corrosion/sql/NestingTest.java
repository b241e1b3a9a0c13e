package dev.corrosion.sql;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class NestingTest {

    @Test
    void findsOnlyOnTheLevelOfTheStart() {
        List<SqlToken> tokens = SqlTokenizer.tokenize("(a AS ')') AS b");

        assertThat(Nesting.find(tokens, 0, "as")).isEqualTo(5);
        assertThat(Nesting.find(tokens, 1, "as")).isEqualTo(2);
        assertThat(Nesting.find(tokens, 0, "a")).isEqualTo(tokens.size());
        assertThat(Nesting.closing(tokens, 0)).isEqualTo(4);
    }

    @Test
    void dividesAtTheCommasOfOneLevel() {
        assertThat(items("f(a, g(b, c), ','), d")).containsExactly("a", "g(b, c)", "','");
        assertThat(items("f()")).isEmpty();
    }

    @Test
    void toleratesMissingParentheses() {
        assertThat(items("f(a, (b, c")).containsExactly("a", "(b, c");
        assertThat(items("f")).isEmpty();
    }

    private static List<String> items(String sql) {
        return Nesting.items(SqlTokenizer.tokenize(sql), 1).stream()
                .map(item -> SqlToken.span(sql, item))
                .toList();
    }
}
