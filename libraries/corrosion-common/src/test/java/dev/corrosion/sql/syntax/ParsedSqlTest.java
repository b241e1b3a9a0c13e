package dev.corrosion.sql.syntax;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.sql.SqlToken;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@link ParserOracleTest} compares the trees with SQLite. */
class ParsedSqlTest {

    @Test
    void nodesHaveTheirTextsAndTokens() throws UnknownSyntaxException {
        ParsedSql sql = ParsedSql.of("SELECT '😀', /* sum */ a /* and */ + 1.5 -- end\nFROM t;");

        Node sum = sql.tree().all(Expr.Binary.class).get(0);

        assertThat(sql.text(sum)).isEqualTo("a /* and */ + 1.5");
        assertThat(sql.tokens(sum)).extracting(SqlToken::text).containsExactly("a", "+", "1", ".", "5");
        assertThat(sql.tree().all(Expr.Literal.class)).extracting(sql::text).containsExactly("'😀'", "1.5");
    }

    @Test
    void parametersHaveSqlitesNumbers() throws UnknownSyntaxException {
        ParsedSql sql = ParsedSql.of("EXPLAIN QUERY PLAN SELECT ?, ?5, :a, #b, :a, ?2, ?");

        assertThat(sql.isExplained()).isTrue();
        assertThat(sql.tree().all(Expr.Parameter.class))
                .extracting(Expr.Parameter::number)
                .containsExactly(1, 5, 6, 7, 6, 2, 8);
    }

    @Test
    void readsAView() throws UnknownSyntaxException {
        ParsedSql sql = ParsedSql.of("CREATE VIEW \"as\" ('x', [y z]) AS SELECT 1, raise(ABORT, 'no')");

        View view = (View) sql.tree();

        assertThat(view.columns()).containsExactly("x", "y z");
        assertThat(sql.text(view.select())).isEqualTo("SELECT 1, raise(ABORT, 'no')");
        assertThat(view.has(Expr.Raise.class)).isTrue();
    }

    @ParameterizedTest
    @CsvSource({
        "'', 'line 1, column 1'",
        "PRAGMA x, 'line 1, column 1'",
        "'SELECT 1;\n SELECT 2', 'line 2, column 2'",
        "SELECT (1, 'line 1, column 10'"
    })
    void saysWhereItsSyntaxEnds(String sql, String place) {
        assertThatThrownBy(() -> ParsedSql.of(sql))
                .isInstanceOf(UnknownSyntaxException.class)
                .hasMessageEndingWith(place);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            'SELECT '        | (                            | 1        | )
            'SELECT '        | 'NOT '                       | 1        | ''
            'SELECT '        | 'f(1 ORDER BY '              | 1        | )
            'SELECT '        | 'f() OVER (ROWS '            | 1        | ' PRECEDING)'
            'SELECT '        | 'CASE '                      | 1        | ' WHEN 1 THEN 1 END'
            'SELECT '        | '1 IN (SELECT '              | 1        | )
            'SELECT * FROM ' | (                            | t        | )
            ''               | 'SELECT * FROM ('            | SELECT 1 | )
            ''               | 'WITH w AS ('                | SELECT 1 | ') SELECT 1'
            'SELECT '        | ''                           | 1        | ' + 1'
            'SELECT '        | (                            | 1        | ' + 1 + 1 + 1 + 1 + 1 + 1)'
            """)
    void refusesDepthThatASmallStackCannotHold(String first, String open, String inner, String close) throws Exception {
        FutureTask<Void> parse = new FutureTask<>(() -> {
            ParsedSql.of(first + open.repeat(70) + inner + close.repeat(70));
            assertThatThrownBy(() -> ParsedSql.of(first + open.repeat(5000) + inner + close.repeat(5000)))
                    .hasMessage("it is nested too deeply");
            return null;
        });

        new Thread(null, parse, "small stack", 512 << 10).start();

        parse.get();
    }

    @Test
    void takesTheLongestChainThatSqliteDoesButNotChainsOfThem() throws UnknownSyntaxException {
        String chain = " OR 1".repeat(999);

        assertThat(ParsedSql.of("SELECT 1" + chain + ", 1" + chain).tree().all(Expr.Binary.class))
                .hasSize(2 * 999);
        assertThatThrownBy(() -> ParsedSql.of("SELECT (1" + chain + ")" + chain))
                .hasMessage("it is nested too deeply");
    }
}
