package dev.corrosion.postgres.sql;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.postgres.type.PgException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Translates statements in which words are missing, repeated or exchanged. */
class DamagedStatementsTest {

    private static final int STATEMENTS = Integer.getInteger("damaged.statements", 20_000);

    @Test
    void causeErrorsOfPostgresOnly() throws SQLException {
        List<List<String>> statements = new ArrayList<>();
        ValuesTest.examples().forEach(example -> statements.add(words(example.query())));
        for (String sql : List.of(
                "INSERT INTO items (id, name) VALUES (1, DEFAULT), ($1, 'x') ON CONFLICT (id) DO UPDATE SET name = excluded.name RETURNING *",
                "UPDATE items i SET name = 'x', (id, price) = (1, 2) FROM tags t WHERE t.item = i.id RETURNING i.id",
                "DELETE FROM items USING tags t WHERE t.item = items.id",
                "COPY items (id, name) FROM STDIN WITH (FORMAT csv, HEADER, DELIMITER ';')",
                "SET SESSION CHARACTERISTICS AS TRANSACTION ISOLATION LEVEL READ COMMITTED")) {
            statements.add(words(sql));
        }
        try (Connection database = DriverManager.getConnection("jdbc:sqlite::memory:");
                Statement statement = database.createStatement()) {
            for (String sql : ValuesTest.resource("tables.sql").strip().split(";\n", -1)) {
                statement.execute(sql);
            }
            SqlTranslator translator = new SqlTranslator(SchemaTables.read(database));
            Random random = new Random(Long.getLong("damaged.seed", 7));
            int understood = 0;
            for (int i = 0; i < STATEMENTS; i++) {
                understood += translate(translator, damaged(statements, random)) ? 1 : 0;
            }
            assertThat(understood).isPositive();
        }
    }

    private static boolean translate(SqlTranslator translator, String sql) {
        try {
            translator.plan(sql, ZoneOffset.UTC, List.of()).statement();
            return true;
        } catch (PgException e) {
            assertThat(e.sqlState()).as(sql).matches("[0-9A-Z]{5}");
            return false;
        } catch (RuntimeException | StackOverflowError e) {
            throw new AssertionError(sql, e);
        }
    }

    private static String damaged(List<List<String>> statements, Random random) {
        List<String> words = new ArrayList<>(statements.get(random.nextInt(statements.size())));
        for (int i = random.nextInt(4); i >= 0 && !words.isEmpty(); i--) {
            int at = random.nextInt(words.size());
            List<String> other = statements.get(random.nextInt(statements.size()));
            switch (random.nextInt(4)) {
                case 0 -> words.remove(at);
                case 1 -> words.add(at, words.get(random.nextInt(words.size())));
                case 2 -> words.set(at, other.get(random.nextInt(other.size())));
                default -> words.add(at, other.get(random.nextInt(other.size())));
            }
        }
        return String.join(" ", words);
    }

    private static List<String> words(String sql) {
        return Arrays.asList(sql.split("(?<=[ (),:\\[\\]'.])|(?=[ (),:\\[\\]'.])", -1));
    }
}
