package dev.corrosion.postgres.sql;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.postgres.type.PgException;
import dev.corrosion.postgres.type.PgType;
import java.io.IOException;
import java.io.InputStream;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs translated queries on SQLite and compares the results with those that a PostgreSQL server gave for the original ones. */
@TestInstance(Lifecycle.PER_CLASS)
class ValuesTest {

    private final Connection database = open();
    private final SqlTranslator translator = new SqlTranslator(read(database));

    private static Connection open() {
        try {
            return DriverManager.getConnection("jdbc:sqlite::memory:");
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    private static Tables read(Connection database) {
        try (Statement statement = database.createStatement()) {
            for (String sql : resource("tables.sql").strip().split(";\n", -1)) {
                statement.execute(sql);
            }
            new SqlFunctions().install(database);
            return SchemaTables.read(database);
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    @BeforeAll
    void isOpen() throws SQLException {
        assertThat(database.isClosed()).isFalse();
    }

    @AfterAll
    void close() throws SQLException {
        database.close();
    }

    /** A query and its result, with columns between bars and rows between semicolons, or its SQLSTATE. */
    record Example(String query, String result) {}

    static List<Example> examples() {
        List<Example> examples = new ArrayList<>();
        for (String line : resource("values.txt").lines().toList()) {
            int arrow = line.lastIndexOf(" => ");
            if (!line.startsWith("#") && arrow > 0) {
                examples.add(new Example(line.substring(0, arrow), line.substring(arrow + 4)));
            }
        }
        return examples;
    }

    @ParameterizedTest
    @MethodSource("examples")
    void givesTheResultOfPostgres(Example example) throws SQLException {
        assertThat(run(example.query)).isEqualTo(example.result);
    }

    private String run(String query) throws SQLException {
        PgStatement translated;
        try {
            translated = translator.plan(query, ZoneOffset.UTC, List.of()).statement();
        } catch (PgException e) {
            return "ERROR " + e.sqlState();
        }
        try (Statement statement = database.createStatement();
                ResultSet rows = statement.executeQuery(translated.sql())) {
            return text(rows, translated.columns());
        } catch (PgException e) {
            return "ERROR " + e.sqlState();
        } catch (SQLException e) {
            PgException raised = RaisedErrors.find(e.getMessage());
            return raised == null ? e.getMessage() + " in " + translated.sql() : "ERROR " + raised.sqlState();
        }
    }

    private static String text(ResultSet rows, List<@Nullable PgType> types) throws SQLException {
        StringBuilder out = new StringBuilder();
        while (rows.next()) {
            out.append(out.isEmpty() ? "" : ";");
            for (int i = 1; i <= rows.getMetaData().getColumnCount(); i++) {
                Object value = rows.getObject(i);
                PgType type = i <= types.size() ? types.get(i - 1) : null;
                out.append(i == 1 ? "" : "|");
                out.append(
                        value == null
                                ? "NULL"
                                : new String((type == null ? PgType.TEXT : type).encode(value, false), UTF_8));
            }
        }
        return out.toString();
    }

    static String resource(String name) {
        try (InputStream in = Objects.requireNonNull(ValuesTest.class.getResourceAsStream(name), name)) {
            return new String(in.readAllBytes(), UTF_8);
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }
}
