package dev.corrosion.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.Statement;
import dev.corrosion.WriteException;
import dev.corrosion.build.Seeds;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A node refuses and cascades the same writes as SQLite with its own enforcement. */
class ForeignKeyOracleTest {

    private static final List<String> TABLES = List.of("a", "b", "c", "d");
    private static final List<String> ACTIONS = List.of("", " ON DELETE CASCADE", " ON DELETE SET NULL");
    private static final int TRANSACTIONS = 150;

    private interface Step {
        Object run(Connection connection) throws SQLException;
    }

    static LongStream seeds() {
        return Seeds.few("foreignKeys", 1, 2, 3);
    }

    private static String pick(Random random, List<String> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private static String clause(Random random) {
        return pick(random, ACTIONS) + (random.nextInt(3) == 0 ? " DEFERRABLE INITIALLY DEFERRED" : "");
    }

    private static List<String> schema(Random random) {
        return List.of(
                "CREATE TABLE a (id INTEGER PRIMARY KEY, x INTEGER REFERENCES A" + clause(random) + ", y INTEGER)",
                "CREATE TABLE b (id TEXT PRIMARY KEY, x REFERENCES a (ID)" + clause(random) + ", y TEXT REFERENCES b"
                        + clause(random) + ") WITHOUT ROWID",
                "CREATE TABLE c (id INTEGER, x TEXT NOT NULL DEFAULT '1', y INT REFERENCES b" + clause(random)
                        + ", PRIMARY KEY (x, id))",
                "CREATE TABLE d (id INTEGER PRIMARY KEY, x TEXT, y INTEGER, FOREIGN KEY (y, x) REFERENCES c (id, x)"
                        + clause(random) + ")",
                "CREATE TABLE log (id INTEGER PRIMARY KEY, x TEXT, y TEXT)");
    }

    /** Each trigger logs what it sees of all tables. One deletes rows itself, and then logs. */
    private static List<String> triggers(Random random) {
        String seen = TABLES.stream()
                .map(table -> "(SELECT json_array(count(*), count(x), count(y)) FROM " + table + ")")
                .collect(Collectors.joining(" || "));
        List<String> all = new ArrayList<>();
        for (String event : List.of("BEFORE DELETE", "AFTER DELETE", "AFTER UPDATE", "BEFORE INSERT")) {
            for (String table : TABLES) {
                String name = event.replace(' ', '_') + "_" + table;
                String first = name.equals("BEFORE_INSERT_d") ? "DELETE FROM b WHERE id = NEW.id; " : "";
                if (random.nextBoolean()) {
                    all.add("CREATE TRIGGER " + name + " " + event + " ON " + table + " BEGIN " + first
                            + "INSERT INTO log SELECT count(*), '" + name + "', " + seen + " FROM log; END");
                }
            }
        }
        return all;
    }

    private static String write(Random random) {
        String table = pick(random, TABLES);
        int id = random.nextInt(4);
        String x = table.equals("c") ? "'" + random.nextInt(2) + "'" : value(random);
        String row = "(" + id + ", " + x + ", " + value(random) + ")";
        return switch (random.nextInt(9)) {
            case 0 -> "DELETE FROM " + table + " WHERE id + 0 = " + id;
            case 1 -> "DELETE FROM " + table + " WHERE id + 0 > " + id;
            case 2 -> "UPDATE " + table + " SET y = " + value(random) + " WHERE id + 0 >= " + id;
            case 3 -> "UPDATE " + table + " SET id = " + random.nextInt(4) + " WHERE id + 0 = " + id;
            case 4 -> "INSERT INTO " + table + " VALUES " + row + ", (" + random.nextInt(4) + ", " + x + ", NULL)";
            case 5 -> "INSERT INTO " + table + " VALUES " + row + " ON CONFLICT DO UPDATE SET y = excluded.y";
            case 6 -> "INSERT OR FAIL INTO " + table + " VALUES " + row + ", " + row;
            default -> "INSERT OR IGNORE INTO " + table + " VALUES " + row;
        };
    }

    private static String value(Random random) {
        return random.nextInt(3) == 0
                ? "NULL"
                : pick(random, List.of("%d", "'%d'")).formatted(random.nextInt(4));
    }

    private static Object outcome(Connection connection, Step step) {
        try {
            return step.run(connection);
        } catch (SQLException e) {
            assertThat(e.getMessage()).contains("constraint failed");
            return "refused";
        }
    }

    /** Unless a statement is prepared, the driver also counts the rows of triggers. */
    private static int count(Connection connection, String write) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(write)) {
            return statement.executeUpdate();
        }
    }

    private static Object commit(Connection connection) throws SQLException {
        try {
            connection.commit();
            return "committed";
        } catch (SQLException e) {
            connection.rollback();
            throw e;
        }
    }

    private static Object rows(Connection connection) throws SQLException {
        List<List<String>> rows = new ArrayList<>();
        for (String table : TABLES) {
            rows.add(TestNode.query(connection, "SELECT json_array(id, x, y) FROM " + table + " ORDER BY 1"));
        }
        rows.add(TestNode.query(connection, "SELECT json_array(id, x, y) FROM log ORDER BY id DESC LIMIT 30"));
        return rows;
    }

    private static Object allOrNothing(Connection connection, List<String> writes) throws SQLException {
        try {
            for (String write : writes) {
                TestNode.execute(connection, write);
            }
        } catch (SQLException e) {
            connection.rollback();
            throw e;
        }
        return commit(connection);
    }

    private static Object queued(TestNode node, List<String> writes) {
        try {
            node.corrosion.write(writes.stream().map(Statement::of).toArray(Statement[]::new));
            return "committed";
        } catch (WriteException e) {
            assertThat(e.getMessage()).contains("constraint failed");
            return "refused";
        }
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void followsSqlite(long seed, @TempDir Path directory) throws SQLException {
        Random random = new Random(seed);
        compare(random, new ArrayList<>(schema(random)), directory);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void triggersSeeWhatTheySeeInSqlite(long seed, @TempDir Path directory) throws SQLException {
        Random random = new Random(seed);
        List<String> schema = new ArrayList<>(schema(random));
        schema.addAll(triggers(random));
        compare(random, schema, directory);
    }

    private static void compare(Random random, List<String> history, Path directory) throws SQLException {
        try (TestNode node = TestNode.withSchema(directory, String.join(";", history));
                Connection ours = node.begin();
                Connection plain = DriverManager.getConnection("jdbc:sqlite::memory:?foreign_keys=on")) {
            TestNode.execute(plain, "PRAGMA recursive_triggers = ON");
            for (String table : history) {
                TestNode.execute(plain, table);
            }
            for (String table : TABLES) {
                // Without a trigger, SQLite goes on counting a deferred violation of a refused row, and fails the
                // commit.
                TestNode.execute(
                        plain, "CREATE TRIGGER on_" + table + " AFTER INSERT ON " + table + " BEGIN SELECT 1; END");
            }
            plain.setAutoCommit(false);
            int refused = 0;
            for (int i = 0; i < TRANSACTIONS; i++) {
                List<String> writes = random.ints(1 + random.nextInt(3))
                        .mapToObj(n -> write(random))
                        .toList();
                List<Step> steps = new ArrayList<>();
                history.addAll(writes);
                if (random.nextBoolean()) {
                    Object expected = outcome(plain, connection -> allOrNothing(connection, writes));
                    assertThat(queued(node, writes)).as("%s", history).isEqualTo(expected);
                    refused += expected.equals("refused") ? 1 : 0;
                } else {
                    for (String write : writes) {
                        // SQLite does not count a row that a cascade has deleted before the statement came to it.
                        steps.add(
                                random.nextBoolean()
                                        ? connection -> count(connection, write) > 0
                                        : connection -> TestNode.query(connection, write + " RETURNING id")
                                                .isEmpty());
                        steps.add(ForeignKeyOracleTest::rows);
                    }
                }
                steps.addAll(List.of(
                        ForeignKeyOracleTest::commit, ForeignKeyOracleTest::rows, ForeignKeyOracleTest::commit));
                for (Step step : steps) {
                    assertThat(outcome(ours, step)).as("%s", history).isEqualTo(outcome(plain, step));
                }
                history.add("COMMIT");
            }
            assertThat(refused).isPositive();
        }
    }
}
