package dev.corrosion.sql.syntax;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.CorrosionException;
import dev.corrosion.build.Seeds;
import dev.corrosion.grammar.Grammar;
import dev.corrosion.sql.SqlToken;
import dev.corrosion.sql.SqlTokenizer;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The parser accepts each statement that SQLite does, and reads it in the same way: written out with all parentheses, the tree compiles
 * to the same program. {@code -Dsyntax.seeds=FROM..TO} selects the seeds.
 */
class ParserOracleTest {

    private static final int STATEMENTS = 3000;

    /** EXPLAIN takes none. */
    private static final String LEADING_SEMICOLON = "^\\s*;";

    static LongStream seeds() {
        return Seeds.few("syntax", 1, 2);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void readsStatementsAsSqliteDoes(long seed) throws SQLException {
        Grammar grammar = new Grammar(new Random(seed), "");
        int accepted = 0;
        try (Connection sqlite = DriverManager.getConnection("jdbc:sqlite::memory:");
                Statement schema = sqlite.createStatement()) {
            for (String sql : Grammar.SCHEMA) {
                schema.execute(sql);
            }
            for (int i = 0; i < STATEMENTS; i++) {
                accepted += check(sqlite, grammar.statement()) ? 1 : 0;
            }
        }
        System.out.println("syntax: SQLite has accepted " + accepted + " of " + STATEMENTS + " statements");
        assertThat(accepted).isGreaterThan(STATEMENTS / 5);
    }

    /** Returns whether SQLite accepts the statement. */
    private static boolean check(Connection sqlite, String sql) {
        List<String> program = program(sqlite, sql);
        ParsedSql parsed;
        try {
            parsed = ParsedSql.of(sql);
        } catch (UnknownSyntaxException e) {
            assertThat(program.isEmpty() || !isOneQueryOrWrite(sql))
                    .as("%s: %s", sql, e.getMessage())
                    .isTrue();
            return false;
        }
        parsed.tree().all(Node.class).forEach(node -> assertChildrenFollowEachOther(sql, node));
        if (!program.isEmpty()) {
            String printed = Printer.print(parsed);
            assertThat(program(sqlite, printed))
                    .as("%s%nwas read as%n%s%n", sql, printed)
                    .isEqualTo(program);
        }
        return !program.isEmpty();
    }

    /** Damage can make another kind of statement, or a second one, at which SQLite does not look. */
    private static boolean isOneQueryOrWrite(String sql) {
        List<SqlToken> tokens = new ArrayList<>();
        try {
            SqlTokenizer.forEachStored(sql.replaceFirst(LEADING_SEMICOLON, ""), tokens::add);
        } catch (CorrosionException e) {
            tokens.add(new SqlToken(SqlToken.Kind.LITERAL, "not terminated", 0));
        }
        return Stream.of("SELECT", "VALUES", "WITH", "INSERT", "REPLACE", "UPDATE", "DELETE")
                        .anyMatch(tokens.get(0)::is)
                && tokens.stream().dropWhile(token -> !token.is(";")).allMatch(token -> token.is(";"));
    }

    private static void assertChildrenFollowEachOther(String sql, Node node) {
        List<Integer> offsets = new ArrayList<>(List.of(node.span().start()));
        node.children()
                .forEach(child -> offsets.addAll(
                        List.of(child.span().start(), child.span().end())));
        offsets.add(node.span().end());
        assertThat(offsets).as(sql).isSorted();
    }

    /** Returns nothing if SQLite refuses the statement. */
    private static List<String> program(Connection sqlite, String sql) {
        List<String> program = new ArrayList<>();
        try (PreparedStatement explain = sqlite.prepareStatement("EXPLAIN " + sql.replaceFirst(LEADING_SEMICOLON, ""));
                ResultSet step = explain.executeQuery()) {
            while (step.next()) {
                String opcode = step.getString("opcode");
                // These have names, the address of an object, or a note that depends on whether SELECT has an ALL.
                boolean skipsText = opcode.matches("Explain|V.*|Init|BeginSubrtn");
                program.add(opcode + " " + step.getInt("p1") + " " + step.getInt("p2") + " " + step.getInt("p3") + " "
                        + (skipsText ? "" : step.getString("p4")) + " " + step.getInt("p5"));
            }
            return program;
        } catch (SQLException e) {
            return List.of();
        }
    }
}
