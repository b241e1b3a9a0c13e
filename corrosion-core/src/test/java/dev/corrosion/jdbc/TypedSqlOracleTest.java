package dev.corrosion.jdbc;

import static dev.corrosion.jdbc.TypedDatabase.FAILED;
import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.Corrosion;
import dev.corrosion.build.Seeds;
import dev.corrosion.jdbc.TypedGrammar.Phrase;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TimeZone;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A drawn statement with decimals and times gives PostgreSQL's result, or is refused. {@code -DtypedSql.seeds=FROM..TO} selects the
 * seeds. After a change of the grammar, {@code .ci/postgres -DtypedSql.record} renews the answers for builds without PostgreSQL.
 */
@Tag("medium")
class TypedSqlOracleTest {

    private static final Path FILES = Path.of("src/test/resources/typed-sql");
    private static final Path RECORDED = FILES.resolve("answers.txt");
    private static final long RECORDED_SEED = 1;
    private static final int STATEMENTS = 200;
    private static final List<String> ZONES = List.of("UTC", "Asia/Tokyo", "America/St_Johns");
    private static final Map<String, Integer> COUNTS = new TreeMap<>();

    private final TimeZone zone = TimeZone.getDefault();

    static LongStream seeds() {
        return Seeds.range("typedSql", 1, 10);
    }

    @AfterEach
    void restoreZone() {
        TimeZone.setDefault(zone);
    }

    @AfterAll
    static void report() {
        System.out.println("typed SQL: " + COUNTS);
    }

    @Test
    void givesTheRecordedAnswersOfPostgres(@TempDir Path directory) throws IOException, SQLException {
        Drawn drawn = draw(RECORDED_SEED);
        List<String> recorded = Files.readAllLines(RECORDED);
        try (TestNode node = drawn.open(directory);
                Connection connection = node.connect()) {
            TypedDatabase ours = drawn.fill(connection, true);
            for (int i = 0; i < STATEMENTS; i++) {
                String sql = drawn.statements.get(i).sql();
                if (!recorded.get(i).equals("-")) {
                    String answer = ours.answer(sql);
                    assertThat(digest(answer)).as("%s%n%s", sql, answer).isEqualTo(recorded.get(i));
                    count("as recorded");
                }
            }
        }
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    @EnabledIfSystemProperty(named = "oracle.port", matches = "\\d+", disabledReason = "run by .ci/postgres")
    void givesWhatPostgresGives(long seed, @TempDir Path directory) throws IOException, SQLException {
        Drawn drawn = draw(seed);
        List<String> differences = new ArrayList<>();
        List<String> digests = new ArrayList<>();
        try (TestNode node = drawn.open(directory);
                Connection connection = node.connect();
                Connection postgres = DriverManager.getConnection("jdbc:postgresql://127.0.0.1:"
                        + Integer.getInteger("oracle.port")
                        + "/postgres?user=oracle&stringtype=unspecified&prepareThreshold=0")) {
            TestNode.execute(postgres, "SET search_path = pg_temp;" + TypedDatabase.inDialect(drawn.schema, false));
            Pair pair = new Pair(drawn.fill(postgres, false), drawn.fill(connection, true), node.corrosion);
            for (Phrase statement : drawn.statements) {
                Answers answers = pair.ask(statement);
                count("drawn");
                count(answers.verdict());
                digests.add(answers.verdict().equals("same") ? digest(answers.expected) : "-");
                if (answers.verdict().equals("different")) {
                    differences.add(pair.reduced(statement, drawn.grammar).toString());
                } else if (answers.verdict().equals("refused")) {
                    System.out.println("refused with seed " + seed + ": " + answers.actual);
                }
            }
        }
        if (seed == RECORDED_SEED && System.getProperty("typedSql.record") != null) {
            Files.write(RECORDED, digests);
        }
        assertThat(String.join("\n\n", differences)).as(drawn.schema).isEmpty();
        assertThat(COUNTS.get("same")).isGreaterThan(COUNTS.getOrDefault("drawn", 0) / 2);
    }

    private record Drawn(TypedGrammar grammar, String schema, List<String> rows, List<Phrase> statements) {

        TestNode open(Path directory) {
            return TestNode.withSchema(directory, TypedDatabase.inDialect(schema, true));
        }

        TypedDatabase fill(Connection connection, boolean isNode) throws SQLException {
            TypedDatabase database = new TypedDatabase(connection, isNode);
            for (String insert : rows) {
                database.run(insert);
            }
            return database;
        }
    }

    /** Also sets the zone of the seed. */
    private static Drawn draw(long seed) throws IOException {
        TimeZone.setDefault(TimeZone.getTimeZone(ZONES.get((int) (seed % ZONES.size()))));
        TypedGrammar grammar = new TypedGrammar(Files.readAllLines(FILES.resolve("grammar.txt")), new Random(seed));
        StringBuilder schema = new StringBuilder();
        List<String> rows = new ArrayList<>();
        for (String table : List.of("r", "t", "log")) {
            schema.append("CREATE TABLE %s %s;\n".formatted(table, grammar.constant("table")));
            schema.append("CREATE INDEX by_%s ON %s (%s);\n".formatted(table, table, grammar.constant("indexed")));
            for (int id = 1; id <= 6 && !table.equals("log"); id++) {
                rows.add("INSERT INTO " + table + grammar.constant("names") + " VALUES (" + id + ", " + grammar.row()
                        + ")");
            }
        }
        schema.append(
                "CREATE TABLE k (at «TIMESTAMP¦TIMESTAMPTZ», due DATE, p NUMERIC(12,2), PRIMARY KEY (at, due));\n");
        rows.add("INSERT INTO k SELECT at, due, sum(p) FROM r WHERE at IS NOT NULL AND due IS NOT NULL GROUP BY 1, 2");
        for (String view : List.of("v1", "v2", "v3")) {
            schema.append("CREATE VIEW %s AS %s;\n".formatted(view, grammar.constant("rows")));
            grammar.add("view: " + view);
        }
        schema.append("«CREATE TRIGGER logged AFTER UPDATE ON t¦CREATE FUNCTION pg_temp.logged() RETURNS trigger")
                .append(" LANGUAGE plpgsql AS $$» BEGIN ")
                .append(grammar.constant("logged"))
                .append("; «END¦RETURN NULL; END $$; CREATE TRIGGER logged AFTER UPDATE ON t FOR EACH ROW")
                .append(" EXECUTE FUNCTION pg_temp.logged()»;\n");
        List<Phrase> statements =
                Stream.generate(grammar::statement).limit(STATEMENTS).toList();
        return new Drawn(grammar, schema.toString(), rows, statements);
    }

    private record Pair(TypedDatabase postgres, TypedDatabase node, Corrosion corrosion) {

        Answers ask(Phrase statement) {
            String sql = statement.sql();
            Answers answers = new Answers(sql, postgres.answer(sql), node.answer(sql));
            if (!sql.startsWith("SELECT a.id FROM") || !answers.verdict().equals("same")) {
                return answers;
            }
            // A live query has another binding and another plan. It refuses the present, also in a view.
            String live = node.live(corrosion, sql);
            return live.matches("(?is).*current_\\w+ returns a different value.*")
                    ? answers
                    : new Answers("/* live */ " + sql, answers.expected, live);
        }

        Answers reduced(Phrase statement, TypedGrammar grammar) {
            Optional<Phrase> simpler = grammar.simpler(statement)
                    .filter(other -> ask(other).verdict().equals("different"))
                    .findFirst();
            return simpler.isPresent() ? reduced(simpler.get(), grammar) : ask(statement);
        }
    }

    private record Answers(String sql, String expected, String actual) {

        String verdict() {
            if (expected.startsWith(FAILED)) {
                return "failed in PostgreSQL";
            } else if (actual.equals(expected)) {
                return "same";
            } else if (actual.startsWith(FAILED)) {
                // A refusal says what to do. Other errors are those of SQL that the rewriting has broken.
                return actual.matches("(?s).*(; (write|split|declare)|cannot store).*") ? "refused" : "different";
            }
            boolean isCut = TypedDatabase.hasLongDecimal(expected)
                    && TypedDatabase.rounded(expected).equals(TypedDatabase.rounded(actual));
            return isCut ? "same but for digits beyond 15" : "different";
        }

        @Override
        public String toString() {
            return "statement: " + TypedDatabase.inDialect(sql, true) + "\nonly PostgreSQL: " + only(expected, actual)
                    + "\nonly the node:   " + only(actual, expected);
        }

        private static List<String> only(String answer, String other) {
            List<String> rows = new ArrayList<>(answer.lines().toList());
            other.lines().forEach(rows::remove);
            return rows;
        }
    }

    private static String digest(String answer) {
        return Integer.toHexString(answer.hashCode());
    }

    private static void count(String name) {
        COUNTS.merge(name, 1, Integer::sum);
    }
}
