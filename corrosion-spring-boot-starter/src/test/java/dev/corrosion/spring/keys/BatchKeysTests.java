package dev.corrosion.spring.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.Corrosion;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLDataException;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.ServiceLoader;
import java.util.stream.Stream;
import javax.sql.DataSource;
import kotlin.Unit;
import org.apache.ibatis.annotations.Insert;
import org.apache.ibatis.annotations.Options;
import org.apache.ibatis.mapping.Environment;
import org.apache.ibatis.session.Configuration;
import org.apache.ibatis.session.ExecutorType;
import org.apache.ibatis.session.SqlSession;
import org.apache.ibatis.session.SqlSessionFactoryBuilder;
import org.apache.ibatis.transaction.jdbc.JdbcTransactionFactory;
import org.jetbrains.exposed.dao.id.IntIdTable;
import org.jetbrains.exposed.dao.id.LongIdTable;
import org.jetbrains.exposed.sql.Column;
import org.jetbrains.exposed.sql.Database;
import org.jetbrains.exposed.sql.DatabaseConnectionAutoRegistration;
import org.jetbrains.exposed.sql.QueriesKt;
import org.jetbrains.exposed.sql.transactions.ThreadLocalTransactionManager;
import org.jetbrains.exposed.sql.transactions.ThreadLocalTransactionManagerKt;
import org.jooq.Field;
import org.jooq.SQLDialect;
import org.jooq.conf.FetchTriggerValuesAfterReturning;
import org.jooq.conf.Settings;
import org.jooq.impl.DSL;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.namedparam.MapSqlParameterSource;
import org.springframework.jdbc.core.namedparam.NamedParameterJdbcTemplate;
import org.springframework.jdbc.core.namedparam.SqlParameterSource;
import org.springframework.jdbc.support.GeneratedKeyHolder;

/** Each library gets the keys of all rows that it inserts at once, although these keys are not consecutive. */
@Tag("medium")
@NullUnmarked
class BatchKeysTests {

    private static final List<String> NAMES = List.of("a", "b", "c");

    private static Corrosion node;
    private static DataSource source;
    private static JdbcTemplate jdbc;

    static class Person {
        Long id;
        final String name;

        Person(String name) {
            this.name = name;
        }
    }

    interface People {
        @Insert("INSERT INTO person (name) VALUES (#{name})")
        @Options(useGeneratedKeys = true, keyProperty = "id")
        void insert(Person person);

        @Insert("<script>INSERT INTO person (name) VALUES"
                + " <foreach collection='list' item='p' separator=','>(#{p.name})</foreach></script>")
        @Options(useGeneratedKeys = true, keyProperty = "id")
        void insertAll(List<Person> people);
    }

    @BeforeAll
    static void start(@TempDir Path directory) {
        node = Nodes.open(directory, "CREATE TABLE person (id INTEGER PRIMARY KEY, name TEXT);");
        source = node.dataSource();
        jdbc = new JdbcTemplate(source);
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @BeforeEach
    void clear() {
        jdbc.update("DELETE FROM person");
    }

    private static List<Long> stored() {
        return jdbc.queryForList("SELECT id FROM person ORDER BY name", Long.class);
    }

    private static Database exposed() {
        return Database.Companion.connect(
                source,
                connection -> Unit.INSTANCE,
                null,
                ServiceLoader.load(DatabaseConnectionAutoRegistration.class)
                        .findFirst()
                        .orElseThrow(),
                opened -> new ThreadLocalTransactionManager(opened, null));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void exposedGetsTheIdsOfItsRows(boolean assigned) {
        LongIdTable people = new LongIdTable("person", "id");
        Column<String> name = people.text("name", null, false);

        List<Long> ids = ThreadLocalTransactionManagerKt.transaction(
                exposed(), transaction -> QueriesKt.batchInsert(people, NAMES, false, true, (row, value) -> {
                            row.set(name, value);
                            if (assigned) {
                                row.setWithEntityIdValue(people.getId(), 10L * value.charAt(0));
                            }
                            return Unit.INSTANCE;
                        })
                        .stream()
                        .map(row -> row.get(people.getId()).getValue())
                        .toList());

        assertThat(ids).hasSize(3).isEqualTo(stored());
    }

    @Test
    void exposedGetsNoTruncatedId() {
        IntIdTable people = new IntIdTable("person", "id");

        assertThatThrownBy(() -> ThreadLocalTransactionManagerKt.transaction(
                        exposed(), transaction -> QueriesKt.insertAndGetId(people, (table, row) -> Unit.INSTANCE)
                                .getValue()))
                .hasMessageContaining("LongIdTable");
        assertThat(stored()).isEmpty();
    }

    @Test
    void othersGetOneRowForTheQueryOfExposed() throws SQLException {
        try (Connection connection = source.getConnection();
                PreparedStatement insert = connection.prepareStatement(
                        "INSERT INTO person (name) VALUES ('a'), ('b')", Statement.RETURN_GENERATED_KEYS)) {
            insert.executeUpdate();
            try (PreparedStatement query = connection.prepareStatement("select last_insert_rowid();");
                    ResultSet last = query.executeQuery()) {
                assertThat(last.next()).isTrue();
                assertThat(last.getLong(1)).isEqualTo(stored().get(1));
                assertThat(last.next()).isFalse();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "INSERT INTO person (name) VALUES (:name)",
                "INSERT OR IGNORE INTO person (name) VALUES (:name); -- a comment",
                "INSERT INTO person (id, name) VALUES (NULL, :name) ON CONFLICT (id) DO UPDATE SET name = 'x'",
                "WITH given (name) AS (VALUES (:name)) INSERT INTO person (name) SELECT name FROM given",
                "INSERT INTO person (name) VALUES (:name) RETURNING id",
                "INSERT INTO person (name) VALUES (:name) RETURNING *"
            })
    void keyHolder(String sql) {
        NamedParameterJdbcTemplate template = new NamedParameterJdbcTemplate(jdbc);
        GeneratedKeyHolder batch = new GeneratedKeyHolder();
        GeneratedKeyHolder single = new GeneratedKeyHolder();

        template.batchUpdate(
                sql,
                NAMES.stream()
                        .map(name -> new MapSqlParameterSource("name", name))
                        .toArray(SqlParameterSource[]::new),
                batch,
                new String[] {"id"});
        template.update(sql, new MapSqlParameterSource("name", "d"), single);

        Stream<Number> keys = Stream.concat(
                batch.getKeyList().stream().map(row -> (Number) row.get("id")), Stream.ofNullable(single.getKey()));
        assertThat(keys.map(Number::longValue)).hasSize(4).isEqualTo(stored());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void myBatis(boolean batch) {
        Configuration configuration = new Configuration(new Environment("test", new JdbcTransactionFactory(), source));
        configuration.addMapper(People.class);
        List<Person> people = NAMES.stream().map(Person::new).toList();

        try (SqlSession session = new SqlSessionFactoryBuilder()
                .build(configuration)
                .openSession(batch ? ExecutorType.BATCH : ExecutorType.SIMPLE)) {
            if (batch) {
                people.forEach(session.getMapper(People.class)::insert);
            } else {
                session.getMapper(People.class).insertAll(people);
            }
            session.commit();
        }

        assertThat(people.stream().map(person -> person.id)).isEqualTo(stored());
    }

    @Test
    void jooq() {
        Settings settings = new Settings().withFetchTriggerValuesAfterReturning(FetchTriggerValuesAfterReturning.NEVER);
        Field<Long> id = DSL.field("id", Long.class);

        List<Long> ids = DSL.using(source, SQLDialect.SQLITE, settings)
                .insertInto(DSL.table("person"), DSL.field("name", String.class))
                .values("a")
                .values("b")
                .returningResult(id)
                .fetch()
                .getValues(id);

        assertThat(ids).hasSize(2).isEqualTo(stored());
    }

    @Test
    void keyIsNeverTruncated() throws SQLException {
        try (Connection connection = source.getConnection();
                Statement insert = connection.createStatement()) {
            insert.executeUpdate("INSERT INTO person (id) VALUES (1 << 40)", Statement.RETURN_GENERATED_KEYS);
            try (ResultSet keys = insert.getGeneratedKeys()) {
                assertThat(keys.next()).isTrue();
                assertThatThrownBy(() -> keys.getInt(1)).hasMessageContaining("read it with getLong");
                assertThatThrownBy(() -> keys.getShort(1)).hasMessageContaining("read it with getLong");
                assertThatThrownBy(() -> keys.getObject(1, Integer.class)).isInstanceOf(SQLDataException.class);
            }
        }
    }
}
