package dev.corrosion.postgres.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.postgres.sql.PgStatement.Kind;
import dev.corrosion.postgres.sql.Tables.Column;
import dev.corrosion.postgres.type.PgException;
import dev.corrosion.postgres.type.PgType;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StatementsTest {

    private static final List<Column> TODOS = List.of(
            new Column("id", PgType.TEXT, true, true),
            new Column("title", PgType.TEXT, true, false),
            new Column("due", PgType.TIMESTAMPTZ, false, false),
            new Column("size", PgType.INT8, false, false));

    private final SqlTranslator translator = new SqlTranslator(name -> name.equalsIgnoreCase("todos") ? TODOS : null);

    @ParameterizedTest
    @CsvSource(delimiter = '|', nullValues = "-", quoteCharacter = '`', textBlock = """
            begin                                          | BEGIN           | ``                          | -               | BEGIN
            BEGIN ISOLATION LEVEL REPEATABLE READ          | BEGIN           | ``                          | repeatable read | BEGIN
            START TRANSACTION READ ONLY                    | BEGIN_READ_ONLY | ``                          | -               | START TRANSACTION
            COMMIT WORK                                    | COMMIT          | ``                          | -               | COMMIT
            end                                            | COMMIT          | ``                          | -               | COMMIT
            abort                                          | ROLLBACK        | ``                          | -               | ROLLBACK
            SAVEPOINT "A b"                                | SAVEPOINT       | A b                         | -               | SAVEPOINT
            RELEASE SAVEPOINT a                            | RELEASE         | a                           | -               | RELEASE
            ROLLBACK TO SAVEPOINT a                        | ROLLBACK_TO     | a                           | -               | ROLLBACK
            SET extra_float_digits = 3                     | SET             | extra_float_digits          | 3               | SET
            SET search_path TO a, "B"                      | SET             | search_path                 | a, B            | SET
            SET TimeZone = 'UTC'                           | SET             | timezone                    | UTC             | SET
            SET TIME ZONE 'UTC'                            | SET             | timezone                    | UTC             | SET
            SET x.y TO DEFAULT                             | SET             | x.y                         | -               | SET
            SET SESSION CHARACTERISTICS AS TRANSACTION READ ONLY | SET       | default_transaction_read_only | on            | SET
            SHOW TRANSACTION ISOLATION LEVEL               | SHOW            | transaction_isolation       | -               | SHOW
            show all                                       | SHOW            | all                         | -               | SHOW
            RESET ALL                                      | RESET           | all                         | -               | RESET
            LISTEN changes                                 | LISTEN          | changes                     | -               | LISTEN
            UNLISTEN *                                     | UNLISTEN        | *                           | -               | UNLISTEN
            DISCARD ALL                                    | DISCARD         | all                         | -               | DISCARD ALL
            DEALLOCATE ALL                                 | DEALLOCATE      | ``                          | -               | DEALLOCATE ALL
            /* nothing */ ;                                | EMPTY           | ``                          | -               | ``
            """)
    void knowsStatementsOfSessions(String sql, Kind kind, String argument, String value, String tag) {
        PgStatement statement = translator.plan(sql, ZoneOffset.UTC, List.of()).statement();
        assertThat(List.of(statement.kind(), statement.sql(), statement.tag())).containsExactly(kind, argument, tag);
        assertThat(statement.value()).isEqualTo(value);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            CREATE TABLE a (b int)                 | 0A000
            TRUNCATE todos                         | 0A000
            DECLARE c CURSOR FOR SELECT 1          | 0A000
            SELEC 1                                | 42601
            SELECT 1 2                             | 42601
            SELECT (1                              | 42601
            SELECT * FROM other                    | 42P01
            SELECT title FROM todos JOIN pg_class ON true | 0A000
            INSERT INTO todos (nope) VALUES (1)    | 42703
            INSERT INTO todos (size) VALUES ('x')  | 22P02
            INSERT INTO todos (size) VALUES (true) | 42804
            UPDATE todos SET title = 5 WHERE size  | 42804
            """)
    void refusesWithTheStateOfPostgres(String sql, String sqlState) {
        assertThatThrownBy(() -> translator.plan(sql, ZoneOffset.UTC, List.of()).statement())
                .isInstanceOfSatisfying(
                        PgException.class, e -> assertThat(e.sqlState()).isEqualTo(sqlState));
    }

    @Test
    void findsTypesOfParametersAndResults() {
        PgStatement insert = translator
                .plan("INSERT INTO todos VALUES ($1, $2, $3) RETURNING id, size", ZoneOffset.UTC, List.of())
                .statement();
        assertThat(insert.parameters()).containsExactly(PgType.TEXT, PgType.TEXT, PgType.TIMESTAMPTZ);
        assertThat(insert.columns()).containsExactly(PgType.TEXT, PgType.INT8);

        PgStatement query = translator
                .plan(
                        "SELECT *, count(*), $4, $1::int FROM todos WHERE due > $2 AND size = ANY($3) GROUP BY id LIMIT $5",
                        ZoneOffset.UTC,
                        List.of())
                .statement();
        assertThat(query.parameters())
                .containsExactly(PgType.INT4, PgType.TIMESTAMPTZ, PgType.INT8_ARRAY, PgType.TEXT, PgType.INT8);
        assertThat(query.columns())
                .containsExactly(
                        PgType.TEXT,
                        PgType.TEXT,
                        PgType.TIMESTAMPTZ,
                        PgType.INT8,
                        PgType.INT8,
                        PgType.TEXT,
                        PgType.INT4);
    }

    @Test
    void splitsAtSemicolons() {
        assertThat(translator.split("SELECT ';'; ; -- a;\n SELECT 2;"))
                .containsExactly("SELECT ';'", " -- a;\n SELECT 2");
    }

    @Test
    void listensToQueries() {
        PgStatement listen = translator
                .plan("LISTEN \"SELECT title FROM todos WHERE size > 3\"", ZoneOffset.UTC, List.of())
                .statement();
        assertThat(listen.sql()).isEqualTo("SELECT title FROM todos WHERE size > 3");
        assertThat(listen.value()).startsWith("SELECT `todos`.`title`");
    }

    @Test
    void readsOptionsOfCopy() {
        PgStatement in = translator
                .plan(
                        "COPY todos (id, size) FROM STDIN WITH (FORMAT csv, HEADER, DELIMITER ';', NULL 'x')",
                        ZoneOffset.UTC,
                        List.of())
                .statement();
        assertThat(in.kind()).isEqualTo(Kind.COPY_IN);
        assertThat(in.sql()).isEqualTo("INSERT INTO `todos`(`id`,`size`) VALUES (?1,?2)");
        assertThat(in.parameters()).containsExactly(PgType.TEXT, PgType.INT8);
        assertThat(in.copy()).isEqualTo(new CopyOptions(CopyOptions.Format.CSV, true, ';', "x", '"', '"'));

        PgStatement out = translator
                .plan("COPY (SELECT 1 AS a) TO STDOUT", ZoneOffset.UTC, List.of())
                .statement();
        assertThat(out.copy()).isEqualTo(new CopyOptions(CopyOptions.Format.TEXT, false, '\t', "\\N", '"', '"'));
    }

    @Test
    void limitsDepthAndAcceptsLongConditions() {
        assertThatThrownBy(() -> translator
                        .plan("SELECT " + "(".repeat(100_000), ZoneOffset.UTC, List.of())
                        .statement())
                .isInstanceOfSatisfying(
                        PgException.class, e -> assertThat(e.sqlState()).isEqualTo("54001"));
        String[] conditions = new String[20_000];
        Arrays.fill(conditions, "size = 1");
        assertThat(translator
                        .plan(
                                "SELECT id FROM todos WHERE " + String.join(" OR ", conditions),
                                ZoneOffset.UTC,
                                List.of())
                        .statement()
                        .kind())
                .isEqualTo(Kind.QUERY);
    }
}
