package dev.corrosion.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.build.Seeds;
import dev.corrosion.grammar.Grammar;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.syntax.Expr;
import dev.corrosion.sql.syntax.From;
import dev.corrosion.sql.syntax.ParsedSql;
import dev.corrosion.sql.syntax.Select;
import dev.corrosion.sql.syntax.Span;
import dev.corrosion.sql.syntax.UnknownSyntaxException;
import dev.corrosion.sql.syntax.Write;
import dev.corrosion.store.sqlite.ConnectionFactory;
import dev.corrosion.store.sqlite.UserSql;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.sqlite.ProgressHandler;

/**
 * After the rewriting, a statement without decimals or times gives the labels, rows and tables of plain SQLite. Each also runs with a
 * harmless edit at a random place. {@code -DplainSql.seeds=FROM..TO} selects the seeds.
 */
class PlainSqlOracleTest {

    private static final int STATEMENTS = 1000;

    /** These have no fractions, times, or unknown names in double quotes. All letters of the rows are ASCII. */
    private static final String RULES = """
            literal: 1 | 2 | 0 | 10 | 0xE | 1_000 | 9223372036854775807 | 'x' | '' | 'a''b' | '$.a' | x'0a' | NULL
            type: TEXT | | INTEGER | UNSIGNED BIG INT | VARCHAR ( + 5 ) | 'blob' | "x" <keyword ( - 1 , 0x2 )
            column: a | b | c | t . b | main . t . c | "d e" | [d e] | 't' . 'b' | <keyword | t . <keyword | t . rowid | TRUE | false | n
            call: abs ( <expr ) | coalesce ( <expr , <expr ) | like ( <expr , b ) | replace ( b , <expr , '' ) | "max" ( <expr , 1 ) \
                | if ( <expr , 1 , 2 ) | nullif ( <expr , <expr ) | glob ( ALL a , b ) | upper ( b ) = <constant | lower ( a ) LIKE <constant
            """;

    /** A keyword, or damage, can still bring in the present or a fraction. */
    private static final Pattern TYPED = Pattern.compile("(?i)current_|\\.\\d|\\d\\.");

    private static final Pattern ORDER = Pattern.compile("(?i)indexed|limit");

    private static final String ROWS = """
            INSERT INTO t (a, b, c, "d e") VALUES (1, 'x', 2, NULL), (2, '{"a":1}', 0, 'x'), ('x', '10', NULL, 1), (10, NULL, -1, 2)
            INSERT INTO u VALUES (1, 2, 'x'), (3, 1, NULL), (NULL, 'X', 10)
            INSERT INTO one VALUES (1), (2)
            """;

    /** True, and a node replaces it. */
    private static final String EDITED = "mod(1, 2)";

    private static final Map<String, Integer> COUNTS = new TreeMap<>();

    static LongStream seeds() {
        return Seeds.few("plainSql", 1, 2);
    }

    @AfterAll
    static void report() {
        System.out.println("plain SQL: " + COUNTS);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void givesWhatSqliteGives(long seed) throws SQLException {
        Random random = new Random(seed);
        Grammar grammar = new Grammar(random, RULES);
        List<String> differences = new ArrayList<>();
        try (Connection plain = fill(DriverManager.getConnection("jdbc:sqlite::memory:"), seed);
                Connection ours = fill(ConnectionFactory.openInMemory(), seed)) {
            for (int i = 0; i < STATEMENTS; i++) {
                String sql = grammar.statement();
                List<Expr> places = compare(plain, ours, sql, differences);
                if (!places.isEmpty()) {
                    Span place = places.get(random.nextInt(places.size())).span();
                    String edited = sql.substring(0, place.start()) + " iif(" + EDITED + ", "
                            + sql.substring(place.start(), place.end()) + ", 0)" + sql.substring(place.end());
                    compare(plain, ours, edited, differences);
                }
            }
        }
        assertThat(String.join("\n\n", differences)).isEmpty();
        assertThat(COUNTS.get("compared after an edit")).isGreaterThan(COUNTS.getOrDefault("drawn", 0) / 10);
    }

    /** With an even seed, the query of the view takes the place of its name. */
    private static Connection fill(Connection connection, long seed) throws SQLException {
        for (String sql : Grammar.SCHEMA) {
            TestNode.execute(
                    connection, sql.startsWith("CREATE VIEW") && seed % 2 == 0 ? sql + " WHERE " + EDITED : sql);
        }
        for (String sql : ROWS.lines().toList()) {
            TestNode.execute(connection, sql);
        }
        return connection;
    }

    /** Returns the expressions of a statement that was compared. */
    private static List<Expr> compare(Connection plain, Connection ours, String sql, List<String> differences) {
        count("drawn");
        String rewritten;
        try {
            rewritten = UserSql.of(ours, sql).sql();
        } catch (SQLException e) {
            rewritten = "refused: " + e.getMessage();
        } catch (RuntimeException e) {
            throw new AssertionError(sql, e);
        }
        ParsedSql parsed = withoutDifferences(plain, sql);
        String expected = parsed == null ? "" : run(plain, sql, parsed);
        if (parsed == null || expected.startsWith("failed")) {
            count(parsed == null ? "invalid or left out" : "failed in SQLite");
            return List.of();
        }
        count(rewritten.equals(sql) ? "compared unchanged" : "compared after an edit");
        String actual = run(ours, rewritten, parsed);
        if (!actual.equals(expected)) {
            differences.add(String.join("\n", sql, "became " + rewritten, "SQLite: " + expected, "node:   " + actual));
        }
        return parsed.tree().all(Expr.class);
    }

    /** Returns null unless a statement is valid, and has none of the differences that the manual states. */
    private static @Nullable ParsedSql withoutDifferences(Connection plain, String sql) {
        try {
            ParsedSql parsed = ParsedSql.of(sql);
            plain.prepareStatement(sql.replace('"', '`')).close(); // a name in back quotes must be a column
            // With a subquery, an UPDATE calculates all values first, and so may also come to its rows in another
            // order.
            boolean showsOrder = parsed.tree() instanceof Write.Update update
                    && update.set().stream().anyMatch(one -> one.has(Select.class))
                    && (ORDER.matcher(sql).find()
                            || update.set().stream()
                                    .flatMap(one -> one.all(From.Table.class).stream())
                                    .anyMatch(table -> SqlNames.same(table.name(), "t")));
            // SQLite does not check the names before an empty list.
            boolean isUnchecked = parsed.tree().all(Expr.In.class).stream()
                    .anyMatch(in -> in.members() instanceof Expr.Parentheses list
                            && list.items().isEmpty());
            return showsOrder
                            || isUnchecked
                            || parsed.isExplained()
                            || TYPED.matcher(sql).find()
                    ? null
                    : parsed;
        } catch (UnknownSyntaxException | SQLException e) {
            return null;
        }
    }

    private static String run(Connection connection, String sql, ParsedSql original) {
        try {
            TestNode.execute(connection, "BEGIN");
            ProgressHandler.setHandler(connection, 1_000_000, new ProgressHandler() {
                @Override
                protected int progress() {
                    return 1; // damage can make a recursion endless
                }
            });
            String result = rows(connection, sql);
            return original.tree() instanceof Write ? result + rows(connection, "SELECT rowid, * FROM t") : result;
        } catch (SQLException e) {
            return "failed: " + e.getMessage();
        } finally {
            try {
                TestNode.execute(connection, "ROLLBACK");
            } catch (SQLException e) {
                assertThat(e.getMessage()).contains("no transaction is active");
            }
        }
    }

    private static String rows(Connection connection, String sql) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            for (int i = 1; i <= statement.getParameterMetaData().getParameterCount(); i++) {
                statement.setObject(i, i % 4 == 0 ? "x" : i);
            }
            if (!statement.execute()) {
                return statement.getUpdateCount() + " changed ";
            }
            ResultSet rows = statement.getResultSet();
            List<@Nullable Object> cells = new ArrayList<>();
            int columns = rows.getMetaData().getColumnCount();
            for (int i = 1; i <= columns; i++) {
                cells.add(rows.getMetaData().getColumnLabel(i));
            }
            while (rows.next()) {
                for (int i = 1; i <= columns; i++) {
                    Object value = rows.getObject(i);
                    cells.add(
                            value instanceof byte[] bytes
                                    ? "x" + HexFormat.of().formatHex(bytes)
                                    : value instanceof String text ? SqlNames.literal(text) : value);
                }
            }
            return cells.toString();
        }
    }

    private static void count(String name) {
        COUNTS.merge(name, 1, Integer::sum);
    }
}
