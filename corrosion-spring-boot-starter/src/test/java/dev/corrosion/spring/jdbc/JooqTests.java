package dev.corrosion.spring.jdbc;

import static dev.corrosion.spring.jdbc.NodeContext.titles;
import static dev.corrosion.spring.jdbc.NodeContext.versions;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.jooq.impl.DSL.field;
import static org.jooq.impl.DSL.name;
import static org.jooq.impl.DSL.table;
import static org.jooq.impl.DSL.val;

import dev.corrosion.spring.CorrosionSchema;
import dev.corrosion.spring.autoconfigure.CorrosionJooqAutoConfiguration;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.sql.SQLException;
import java.sql.Timestamp;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Set;
import java.util.TimeZone;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jooq.BindingGetResultSetContext;
import org.jooq.BindingSQLContext;
import org.jooq.BindingSetStatementContext;
import org.jooq.CloseableQuery;
import org.jooq.Converter;
import org.jooq.DSLContext;
import org.jooq.DataType;
import org.jooq.DatePart;
import org.jooq.Field;
import org.jooq.Param;
import org.jooq.Query;
import org.jooq.Record;
import org.jooq.SQLDialect;
import org.jooq.Table;
import org.jooq.impl.AbstractBinding;
import org.jooq.impl.DSL;
import org.jooq.impl.SQLDataType;
import org.jooq.impl.TableImpl;
import org.jooq.impl.TableRecordImpl;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.jooq.autoconfigure.JooqAutoConfiguration;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Tests jOOQ with the auto-configuration of Spring Boot. */
@Tag("medium")
class JooqTests {

    private static final Table<Record> TASKS = table(name("todos"));
    private static final Field<String> ID = field(name("id"), String.class);
    private static final Field<String> TITLE = field(name("title"), String.class);
    private static final Field<Boolean> DONE = field(name("done"), Boolean.class);

    private static final Table<Record> TOKENS = table(name("token"));
    private static final Field<LocalDateTime> MADE = field(name("made"), SQLDataType.LOCALDATETIME);
    private static final Field<Timestamp> STAMP = field(name("made"), SQLDataType.TIMESTAMP);

    @Test
    void executesStatementsTransactionsAndReturning(@TempDir Path directory) {
        NodeContext.in(directory, JooqAutoConfiguration.class).run(context -> {
            DSLContext jooq = context.getBean(DSLContext.class);
            assertThat(jooq.dialect()).isEqualTo(SQLDialect.SQLITE);
            TransactionTemplate transaction =
                    new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
            long before = versions(context);

            transaction.executeWithoutResult(status -> {
                insert(jooq, "1", "a");
                insert(jooq, "2", "b");
            });
            assertThat(versions(context)).isEqualTo(before + 2);
            assertThat(jooq.update(TASKS)
                            .set(DONE, true)
                            .where(TITLE.eq("a"))
                            .returning(ID)
                            .fetchOne(ID))
                    .isEqualTo("1");
            assertThat(versions(context)).isEqualTo(before + 4);
            NodeContext.whileAnotherWrites(context, () -> {
                List<String> done = NodeContext.readOnly(
                        context,
                        () -> jooq.select(TITLE).from(TASKS).where(DONE).fetch(TITLE));
                assertThat(done).containsExactly("a");
            });

            assertThatThrownBy(() -> insert(jooq, "1", "twice")).isInstanceOf(DuplicateKeyException.class);
            assertThatThrownBy(() -> jooq.transaction(nested -> {
                        nested.dsl().deleteFrom(TASKS).execute();
                        throw new IllegalStateException("no");
                    }))
                    .isInstanceOf(IllegalStateException.class);
            assertThat(titles(context)).containsExactly("a", "b");
            assertThat(jooq.deleteFrom(TASKS).where(DONE).execute()).isEqualTo(1);
            assertThat(titles(context)).containsExactly("b");
        });
    }

    private static void withTokens(Path directory, Consumer<DSLContext> test) {
        TimeZone before = TimeZone.getDefault();
        TimeZone.setDefault(TimeZone.getTimeZone("Asia/Tokyo"));
        try {
            NodeContext.in(directory, JooqAutoConfiguration.class, CorrosionJooqAutoConfiguration.class)
                    .withBean("tokens", CorrosionSchema.class, () -> new CorrosionSchema("tokens", """
                            CREATE TABLE token (
                                id TEXT PRIMARY KEY, made TIMESTAMP DEFAULT CURRENT_TIMESTAMP, day DATE, price NUMERIC(15,2)
                            ) WITHOUT ROWID;"""))
                    .run(context -> test.accept(context.getBean(DSLContext.class)));
        } finally {
            TimeZone.setDefault(before);
        }
    }

    @Test
    void insertReturnsItsRowsOutsideOfATransaction(@TempDir Path directory) {
        withTokens(directory, jooq -> {
            Field<Long> key = field(name("id"), Long.class);
            Function<DSLContext, Long> generated = dsl -> dsl.insertInto(table(name("marker")))
                    .set(field(name("n")), 7)
                    .returningResult(key)
                    .fetchOne(key);

            Long first = generated.apply(jooq);
            Long second = generated.apply(DSL.using(jooq.configuration().connectionProvider(), SQLDialect.SQLITE));

            assertThat(jooq.select(key).from(table(name("marker"))).orderBy(key).fetch(key))
                    .containsExactly(first, second);
            assertThat(jooq.insertInto(TOKENS, ID)
                            .values("a")
                            .values("b")
                            .returningResult(ID)
                            .fetch()
                            .getValues(ID))
                    .containsExactly("a", "b");
        });
    }

    @Test
    void plainSqlGivesCalculatedValuesTheirTypes(@TempDir Path directory) {
        withTokens(directory, jooq -> {
            Instant time = Instant.parse("2026-03-01T08:30:00Z");
            jooq.execute("INSERT INTO token VALUES ('a', ?, '2026-03-01', 10.5)", time);

            assertThat(jooq.fetchSingle("SELECT sum(price), price * 3, max(made), min(day) FROM token")
                            .intoList())
                    .containsExactly(
                            new BigDecimal("10.50"),
                            new BigDecimal("31.50"),
                            Timestamp.from(time),
                            java.sql.Date.valueOf("2026-03-01"));
        });
    }

    @Test
    void calculatesWithTimes(@TempDir Path directory) {
        withTokens(directory, jooq -> {
            Field<LocalDate> day = field(name("day"), SQLDataType.LOCALDATE);
            LocalDate first = LocalDate.parse("2026-03-01");
            jooq.insertInto(TOKENS).set(ID, "a").set(day, first).execute();
            Field<LocalDateTime> soon = DSL.localDateTimeAdd(DSL.currentLocalDateTime(), 1, DatePart.HOUR);
            assertThat(List.of(jooq.fetchCount(TOKENS, MADE.lt(soon)), jooq.fetchCount(TOKENS, MADE.gt(soon))))
                    .containsExactly(1, 0);

            assertThat(jooq.select(day.plus(1)).from(TOKENS).fetchSingle().value1())
                    .isEqualTo(first.plusDays(1));
            assertThat(jooq.fetchCount(TOKENS, day.plus(1).eq(first.plusDays(1)), day.lt(day.plus(1))))
                    .isOne();
            jooq.update(TOKENS).set(day, day.plus(1)).execute();
            assertThat(jooq.fetchCount(TOKENS, day.eq(first.plusDays(1)))).isOne();

            LocalDateTime local = LocalDateTime.parse("2026-03-01T17:30:00.250");
            LocalDateTime expected = local.plusDays(1).plusMinutes(5);
            Field<LocalDateTime> later = DSL.localDateTimeAdd(MADE.plus(1), 5, DatePart.MINUTE);
            for (Object time : List.of(local, Instant.parse("2026-03-01T08:30:00.250Z"))) {
                jooq.execute("UPDATE token SET made = ?", time);
                assertThat(jooq.select(later).from(TOKENS).fetchSingle(later))
                        .as("%s", time)
                        .isEqualTo(expected);
                assertThat(jooq.fetchCount(TOKENS, later.eq(expected)))
                        .as("%s", time)
                        .isOne();
                jooq.update(TOKENS).set(MADE, later).execute();
                assertThat(jooq.fetchCount(TOKENS, MADE.eq(expected)))
                        .as("%s", time)
                        .isOne();
            }
        });
    }

    @Test
    void readsInstantsAsLocalTimesInNestedResults(@TempDir Path directory) {
        withTokens(directory, jooq -> {
            String text = "[\"2026-03-01T08:30:00.000000000Z\", \\";
            Instant time = Instant.parse("2026-03-01T08:30:00.250Z");
            jooq.insertInto(TOKENS, ID).values(text).execute();
            assertThat(jooq.fetchValue(DSL.multiset(DSL.select(MADE).from(TOKENS)))
                            .getValues(MADE))
                    .doesNotContainNull();

            jooq.execute("UPDATE token SET made = ?", time);
            LocalDateTime local = LocalDateTime.parse("2026-03-01T17:30:00.250");
            Field<String> stored = field(name("made"), String.class);
            var inner = DSL.multiset(DSL.select(STAMP).from(TOKENS)).convertFrom(rows -> rows.getValues(STAMP));
            var outer = DSL.multiset(
                    DSL.select(ID, stored, DSL.row(ID, MADE), inner).from(TOKENS));
            var row = jooq.select(DSL.row(ID, MADE), outer).from(TOKENS).fetchSingle();

            assertThat(row.value1().value2()).isEqualTo(local);
            var nested = row.value2().get(0);
            assertThat(List.of(nested.value1(), nested.value2(), nested.value3().intoList(), nested.value4()))
                    .containsExactly(
                            text,
                            "2026-03-01T08:30:00.250000000Z",
                            List.of(text, local),
                            List.of(Timestamp.from(time)));
        });
    }

    @Test
    void storesWhatAConverterMakesOfAValue(@TempDir Path directory) {
        NodeContext.in(directory, JooqAutoConfiguration.class, CorrosionJooqAutoConfiguration.class)
                .run(context -> {
                    DSLContext jooq = context.getBean(DSLContext.class);
                    Instant time = Instant.parse("2026-03-01T08:30:00Z");
                    DataType<Instant> seconds = SQLDataType.BIGINT.asConvertedDataType(Converter.ofNullable(
                            Long.class, Instant.class, Instant::ofEpochSecond, Instant::getEpochSecond));
                    DataType<BigDecimal> cents = SQLDataType.NUMERIC.asConvertedDataType(Converter.ofNullable(
                            BigDecimal.class,
                            BigDecimal.class,
                            stored -> stored.movePointLeft(2),
                            price -> price.movePointRight(2)));
                    Param<Instant> repeated = val(time, seconds);

                    jooq.insertInto(TASKS, field(name("id"), SQLDataType.INSTANT), field(name("title"), seconds))
                            .values(time, time)
                            .execute();

                    assertThat(jooq.select(ID, TITLE).from(TASKS).fetchSingle().intoList())
                            .containsExactly("2026-03-01T08:30:00.000000000Z", Long.toString(time.getEpochSecond()));
                    assertThat(jooq.fetchValue(field("{0} + {1}", Long.class, repeated, repeated)))
                            .isEqualTo(2 * time.getEpochSecond());
                    assertThat(jooq.fetchValue(field(
                                    "{0} between 1199 and 1201", Boolean.class, val(new BigDecimal("12.00"), cents))))
                            .isTrue();
                });
    }

    @Test
    void batchesStoreAndFindValuesAsSingleStatementsDo(@TempDir Path directory) {
        NodeContext.in(directory, JooqAutoConfiguration.class, CorrosionJooqAutoConfiguration.class)
                .run(context -> {
                    DSLContext jooq = context.getBean(DSLContext.class);
                    Instant time = Instant.parse("2026-03-01T08:30:00.250Z");
                    assertSameInBatches(jooq, SQLDataType.INSTANT, time);
                    assertSameInBatches(jooq, SQLDataType.OFFSETDATETIME, time.atOffset(ZoneOffset.UTC));
                    assertSameInBatches(jooq, SQLDataType.LOCALDATETIME, LocalDateTime.parse("2026-03-01T08:30:00"));
                    assertSameInBatches(jooq, SQLDataType.TIMESTAMP, Timestamp.from(time));
                    assertSameInBatches(jooq, SQLDataType.LOCALDATE, LocalDate.parse("2026-03-01"));
                    assertSameInBatches(jooq, SQLDataType.LOCALTIME, LocalTime.NOON);
                    assertSameInBatches(jooq, SQLDataType.TIMESTAMP.asConvertedDataType(new Millis()), time);
                    assertSameInBatches(jooq, SQLDataType.NUMERIC, new BigDecimal("12.50"));
                    assertSameInBatches(jooq, SQLDataType.UUID, new UUID(1, 2));
                    assertSameInBatches(
                            jooq,
                            SQLDataType.BIGINT.asConvertedDataType(Converter.ofNullable(
                                    Long.class, Instant.class, Instant::ofEpochMilli, Instant::toEpochMilli)),
                            time);
                    assertSameInBatches(
                            jooq,
                            SQLDataType.NUMERIC.asConvertedDataType(Converter.ofNullable(
                                    BigDecimal.class,
                                    BigDecimal.class,
                                    stored -> stored.movePointLeft(2),
                                    price -> price.movePointRight(2))),
                            new BigDecimal("12.00"));
                });
    }

    private static <T> void assertSameInBatches(DSLContext jooq, DataType<T> type, T value) {
        Field<T> column = field(name("title"), type);
        Function<String, Query> insert =
                id -> jooq.insertInto(TASKS, ID, column).values(id, value);
        insert.apply("single").execute();
        assertThat(jooq.update(TASKS).set(column, value).returningResult(column).fetchSingle(column))
                .isEqualTo(value);
        jooq.batch(insert.apply("a"), insert.apply("b")).execute();
        jooq.batch(jooq.insertInto(TASKS, ID, column).values((String) null, (T) null))
                .bind("c", value)
                .bind("d", value)
                .execute();

        assertThat(jooq.selectDistinct(TITLE).from(TASKS).fetch(TITLE)).hasSize(1);
        assertThat(jooq.select(column).from(TASKS).fetch(column)).hasSize(5).containsOnly(value);
        assertThat(jooq.batch(
                                jooq.deleteFrom(TASKS).where(column.eq(value), ID.eq("single")),
                                jooq.deleteFrom(TASKS).where(column.eq(value)))
                        .execute())
                .containsExactly(1, 4);
    }

    @Test
    void batchesOfPlainSqlAndOfRecordsBindValuesUnchanged(@TempDir Path directory) {
        NodeContext.in(directory, JooqAutoConfiguration.class, CorrosionJooqAutoConfiguration.class)
                .run(context -> {
                    DSLContext jooq = context.getBean(DSLContext.class);
                    Instant time = Instant.parse("2026-03-01T08:30:00Z");
                    jooq.batch("INSERT INTO todos (id, title, done) VALUES (?, ?, ?)")
                            .bind("a", time, true)
                            .execute();
                    jooq.batchInsert(new Reminder("b", time), new Reminder("c", time))
                            .execute();
                    assertThat(titles(context)).hasSize(3).containsOnly("2026-03-01T08:30:00.000000000Z");

                    // As text, a decimal would be greater than every number.
                    assertThat(jooq.batch("DELETE FROM todos WHERE ? < 2")
                                    .bind(new BigDecimal("1.5"))
                                    .execute())
                            .containsExactly(3);
                });
    }

    @Test
    void keptStatementBindsValuesUnchangedEachTime(@TempDir Path directory) {
        NodeContext.in(directory, JooqAutoConfiguration.class, CorrosionJooqAutoConfiguration.class)
                .run(context -> {
                    try (CloseableQuery kept = context.getBean(DSLContext.class)
                            .insertInto(TASKS, ID, Reminders.TABLE.at)
                            .values("a", Instant.EPOCH)
                            .keepStatement(true)) {
                        kept.execute();
                        kept.bind(1, "b").execute();
                    }
                    assertThat(titles(context)).hasSize(2).containsOnly("1970-01-01T00:00:00.000000000Z");
                });
    }

    @Test
    void batchOfSeveralStatementsIsOneTransaction(@TempDir Path directory) {
        NodeContext.in(directory, JooqAutoConfiguration.class, CorrosionJooqAutoConfiguration.class)
                .run(context -> {
                    DSLContext jooq = context.getBean(DSLContext.class);
                    Function<String, Query> insert =
                            id -> jooq.insertInto(TASKS, ID, Reminders.TABLE.at).values(id, Instant.EPOCH);

                    assertThatThrownBy(jooq.batch(insert.apply("a"), insert.apply("a"))::execute)
                            .isInstanceOf(DuplicateKeyException.class);
                    new TransactionTemplate(context.getBean(PlatformTransactionManager.class))
                            .executeWithoutResult(status -> {
                                jooq.batch(insert.apply("a"), insert.apply("b")).execute();
                                assertThat(jooq.fetchCount(TASKS)).isEqualTo(2);
                                status.setRollbackOnly();
                            });

                    assertThat(titles(context)).isEmpty();
                });
    }

    @Test
    void queryOfABatchCanRunAgain(@TempDir Path directory) {
        NodeContext.in(directory, JooqAutoConfiguration.class, CorrosionJooqAutoConfiguration.class)
                .run(context -> {
                    DSLContext jooq = context.getBean(DSLContext.class);
                    try (CloseableQuery shared = jooq.update(TASKS)
                            .set(Reminders.TABLE.at, Instant.EPOCH)
                            .keepStatement(true)) {
                        jooq.batch(jooq.insertInto(TASKS, ID, TITLE).values("a", ""), shared)
                                .execute();
                        assertThat(shared.execute()).isEqualTo(1);
                    }
                });
    }

    @Test
    void readsTimesThatItWouldFailToParse(@TempDir Path directory) {
        NodeContext.in(directory, JooqAutoConfiguration.class, CorrosionJooqAutoConfiguration.class)
                .run(context -> {
                    DSLContext jooq = context.getBean(DSLContext.class);
                    Timestamp time = Timestamp.from(Instant.parse("2026-03-01T08:30:00.250Z"));
                    assertThat(jooq.fetchValue(val(time))).isEqualTo(time);
                    assertThat(jooq.fetchValue(field("{0}", LocalDateTime.class, val(time.toInstant()))))
                            .isEqualTo(time.toLocalDateTime());
                    assertThat(jooq.fetchValue(val(LocalTime.NOON.plusNanos(5))))
                            .isEqualTo(LocalTime.NOON);

                    Field<Timestamp> at = field(name("title"), Timestamp.class);
                    jooq.batch(jooq.insertInto(TASKS, ID, at).values((String) null, (Timestamp) null))
                            .bind("a", time)
                            .execute();
                    assertThat(jooq.fetchValue(DSL.multiset(DSL.select(at).from(TASKS)))
                                    .getValues(at))
                            .containsExactly(time);
                });
    }

    @Test
    void statementWithManyValuesStoresTimesAsOthersDo(@TempDir Path directory) {
        NodeContext.in(directory, JooqAutoConfiguration.class, CorrosionJooqAutoConfiguration.class)
                .run(context -> {
                    context.getBean(DSLContext.class)
                            .insertInto(TASKS, ID, Reminders.TABLE.at)
                            .valuesOfRows(IntStream.range(0, 600)
                                    .mapToObj(i -> DSL.row("r" + i, Instant.EPOCH))
                                    .toList())
                            .execute();
                    assertThat(Set.copyOf(titles(context))).containsExactly("1970-01-01T00:00:00.000000000Z");
                });
    }

    /** Binding of an application, with a stored form of its own. */
    private static final class Millis extends AbstractBinding<Timestamp, Instant> {

        private static final long serialVersionUID = 1;

        @Override
        public Converter<Timestamp, Instant> converter() {
            return Converter.ofNullable(Timestamp.class, Instant.class, Timestamp::toInstant, Timestamp::from);
        }

        @Override
        protected void sqlInline(BindingSQLContext<Instant> context) {
            context.render().visit(DSL.inline(context.value().toEpochMilli() + "Z"));
        }

        @Override
        public void set(BindingSetStatementContext<Instant> context) throws SQLException {
            context.statement().setString(context.index(), context.value().toEpochMilli() + "Z");
        }

        @Override
        public void get(BindingGetResultSetContext<Instant> context) throws SQLException {
            String text = context.resultSet().getString(context.index());
            context.value(Instant.ofEpochMilli(Long.parseLong(text.replace("Z", ""))));
        }
    }

    /** A table as jOOQ's generator writes it. */
    private static final class Reminders extends TableImpl<Reminder> {

        private static final long serialVersionUID = 1;
        static final Reminders TABLE = new Reminders();

        final transient Field<String> id = createField(DSL.name("id"), SQLDataType.VARCHAR);
        final transient Field<Instant> at = createField(DSL.name("title"), SQLDataType.INSTANT);

        Reminders() {
            super(DSL.name("todos"));
        }
    }

    private static final class Reminder extends TableRecordImpl<Reminder> {

        private static final long serialVersionUID = 1;

        Reminder(String id, Instant at) {
            super(Reminders.TABLE);
            set(Reminders.TABLE.id, id);
            set(Reminders.TABLE.at, at);
        }
    }

    private static void insert(DSLContext jooq, String id, String title) {
        jooq.insertInto(TASKS, ID, TITLE).values(id, title).execute();
    }
}
