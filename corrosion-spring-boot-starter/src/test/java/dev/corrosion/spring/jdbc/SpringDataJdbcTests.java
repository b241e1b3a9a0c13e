package dev.corrosion.spring.jdbc;

import static dev.corrosion.spring.jdbc.NodeContext.titles;
import static dev.corrosion.spring.jdbc.NodeContext.versions;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.spring.CorrosionSchema;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.TimeZone;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.data.jdbc.autoconfigure.DataJdbcRepositoriesAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.convert.converter.Converter;
import org.springframework.data.annotation.Id;
import org.springframework.data.convert.ReadingConverter;
import org.springframework.data.domain.Example;
import org.springframework.data.domain.ExampleMatcher;
import org.springframework.data.domain.ExampleMatcher.StringMatcher;
import org.springframework.data.domain.PageRequest;
import org.springframework.data.domain.Sort;
import org.springframework.data.jdbc.core.JdbcAggregateTemplate;
import org.springframework.data.jdbc.core.dialect.JdbcArrayColumns;
import org.springframework.data.jdbc.core.dialect.JdbcDialect;
import org.springframework.data.jdbc.core.mapping.JdbcMappingContext;
import org.springframework.data.jdbc.repository.config.EnableJdbcRepositories;
import org.springframework.data.relational.core.dialect.AnsiDialect;
import org.springframework.data.relational.core.dialect.LimitClause;
import org.springframework.data.relational.core.mapping.Table;
import org.springframework.data.relational.core.mapping.event.BeforeConvertCallback;
import org.springframework.data.relational.core.query.Query;
import org.springframework.data.relational.repository.query.RelationalExampleMapper;
import org.springframework.data.repository.ListCrudRepository;
import org.springframework.data.repository.PagingAndSortingRepository;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Tests Spring Data JDBC with our dialect, and with one that the application defines. */
@Tag("medium")
class SpringDataJdbcTests {

    @Table("todos")
    record Todo(@Id String id, String title, boolean done) {}

    interface Todos extends ListCrudRepository<Todo, String>, PagingAndSortingRepository<Todo, String> {

        Optional<Todo> findByTitle(String title);

        List<Todo> findTop2ByDoneOrderByTitle(boolean done);

        List<Todo> findByTitleContaining(String part);

        List<Todo> findByTitleNotContaining(String part);

        List<Todo> findByTitleStartingWithIgnoreCase(String start);

        long deleteByTitleEndingWith(String end);
    }

    /** Converts 0 and 1, since SQLite has no boolean type. */
    @ReadingConverter
    enum NumberToBoolean implements Converter<Number, Boolean> {
        INSTANCE;

        @Override
        public Boolean convert(Number number) {
            return number.intValue() != 0;
        }
    }

    /** Dialect defined by the application, which replaces that of the starter. */
    static class SqliteDialect extends AnsiDialect implements JdbcDialect {

        @Override
        public JdbcArrayColumns getArraySupport() {
            return JdbcArrayColumns.Unsupported.INSTANCE;
        }

        @Override
        public Collection<Object> getConverters() {
            return List.of(NumberToBoolean.INSTANCE);
        }

        @Override
        public LimitClause limit() {
            return new LimitClause() {
                @Override
                public String getLimit(long limit) {
                    return "LIMIT " + limit;
                }

                @Override
                public String getOffset(long offset) {
                    return "LIMIT -1 OFFSET " + offset;
                }

                @Override
                public String getLimitOffset(long limit, long offset) {
                    return "LIMIT " + limit + " OFFSET " + offset;
                }

                @Override
                public Position getClausePosition() {
                    return Position.AFTER_ORDER_BY;
                }
            };
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableJdbcRepositories(considerNestedRepositories = true, basePackageClasses = SpringDataJdbcTests.class)
    static class Repositories {

        @Bean
        JdbcDialect jdbcDialect() {
            return new SqliteDialect();
        }

        /** Assigns IDs that are unique in the cluster to new entities. */
        @Bean
        BeforeConvertCallback<Todo> newId() {
            return todo -> todo.id() != null ? todo : new Todo(UUID.randomUUID().toString(), todo.title(), todo.done());
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableJdbcRepositories(considerNestedRepositories = true, basePackageClasses = SpringDataJdbcTests.class)
    static class WithOurDialect {}

    @Test
    void searchesForWildcardsAsTheyAreWritten(@TempDir Path directory) {
        NodeContext.in(directory, DataJdbcRepositoriesAutoConfiguration.class)
                .withUserConfiguration(WithOurDialect.class)
                .run(context -> {
                    JdbcTemplate jdbc = context.getBean(JdbcTemplate.class);
                    jdbc.update(
                            "INSERT INTO todos (id, title) VALUES ('a', 'änn_lee'), ('b', 'ännxlee'), ('c', 'C:\\x_50%')");
                    Todos todos = context.getBean(Todos.class);

                    assertThat(todos.findByTitleContaining("nn_l"))
                            .extracting(Todo::id)
                            .containsExactly("a");
                    assertThat(todos.findByTitleNotContaining("_"))
                            .extracting(Todo::id)
                            .containsExactly("b");
                    assertThat(todos.findByTitleStartingWithIgnoreCase("ÄNN_"))
                            .extracting(Todo::id)
                            .containsExactly("a");
                    assertThat(todos.findByTitleContaining("\\x"))
                            .extracting(Todo::id)
                            .containsExactly("c");
                    assertThat(todos.findByTitleContaining("\\x_"))
                            .extracting(Todo::id)
                            .containsExactly("c");
                    Query example = new RelationalExampleMapper(context.getBean(JdbcMappingContext.class))
                            .getMappedExample(Example.of(
                                    new Todo(null, "n_l", false),
                                    ExampleMatcher.matching()
                                            .withIgnorePaths("done")
                                            .withStringMatcher(StringMatcher.CONTAINING)));
                    assertThat(context.getBean(JdbcAggregateTemplate.class).findAll(example, Todo.class))
                            .extracting(Todo::id)
                            .containsExactly("a");
                    assertThat(jdbc.queryForList("SELECT id FROM todos WHERE title LIKE ?", String.class, "C:\\x%"))
                            .containsExactly("c");
                    assertThat(todos.deleteByTitleEndingWith("%")).isOne();
                });
    }

    @Table("events")
    record Event(@Id String id, LocalDateTime skipped, Instant at, String text, LocalTime opens, LocalDate day) {}

    @Test
    void readsTimesThatTheTypesOfJdbcCannotHold(@TempDir Path directory) {
        TimeZone before = TimeZone.getDefault();
        TimeZone.setDefault(TimeZone.getTimeZone("Europe/Berlin"));
        try {
            NodeContext.in(directory, DataJdbcRepositoriesAutoConfiguration.class)
                    .withUserConfiguration(WithOurDialect.class)
                    .withBean("events", CorrosionSchema.class, () -> new CorrosionSchema("events", """
                            CREATE TABLE events (
                                id TEXT PRIMARY KEY, skipped TIMESTAMP, at TIMESTAMP, text TIMESTAMP, opens TIME, day DATE);"""))
                    .run(context -> {
                        JdbcAggregateTemplate events = context.getBean(JdbcAggregateTemplate.class);
                        Event event = events.insert(new Event(
                                "a",
                                LocalDateTime.parse("2026-03-29T02:30:00"),
                                Instant.parse("2026-10-25T00:30:00.000000005Z"),
                                "2026-03-01T08:30:00.000000000Z",
                                LocalTime.NOON.plusNanos(5),
                                LocalDate.parse("1582-10-10")));

                        assertThat(events.findAll(Event.class)).containsExactly(event);
                    });
        } finally {
            TimeZone.setDefault(before);
        }
    }

    @Test
    void storesAndFindsEntities(@TempDir Path directory) {
        NodeContext.in(directory, DataJdbcRepositoriesAutoConfiguration.class)
                .withUserConfiguration(Repositories.class)
                .run(context -> {
                    Todos todos = context.getBean(Todos.class);
                    long before = versions(context);

                    Todo saved = todos.save(new Todo(null, "a", false));
                    assertThat(saved.id()).isNotNull();
                    assertThat(versions(context)).isEqualTo(before + 2);
                    todos.saveAll(List.of(new Todo(null, "b", false), new Todo(null, "c", false)));
                    assertThat(versions(context)).isEqualTo(before + 4);

                    todos.save(new Todo(saved.id(), "a", true));
                    assertThat(todos.findByTitle("a")).contains(new Todo(saved.id(), "a", true));
                    assertThat(todos.findTop2ByDoneOrderByTitle(false))
                            .extracting(Todo::title)
                            .containsExactly("b", "c");
                    assertThat(todos.findAll(PageRequest.of(1, 2, Sort.by("title"))))
                            .extracting(Todo::title)
                            .containsExactly("c");
                    NodeContext.whileAnotherWrites(
                            context, () -> assertThat(todos.findAll()).hasSize(3));

                    todos.deleteById(saved.id());
                    assertThat(titles(context)).containsExactly("b", "c");

                    TransactionTemplate transaction =
                            new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
                    assertThatThrownBy(() -> transaction.executeWithoutResult(status -> {
                                todos.deleteAll();
                                throw new IllegalStateException("no");
                            }))
                            .isInstanceOf(IllegalStateException.class);
                    assertThat(titles(context)).containsExactly("b", "c");
                });
    }
}
