package dev.corrosion.spring.frameworks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.jooq.impl.DSL.field;
import static org.jooq.impl.DSL.name;
import static org.jooq.impl.DSL.table;

import dev.corrosion.Corrosion;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.spring.CorrosionSchema;
import dev.corrosion.spring.CorrosionTemplate;
import dev.corrosion.spring.autoconfigure.CorrosionAutoConfiguration;
import dev.corrosion.spring.autoconfigure.CorrosionDataSourceAutoConfiguration;
import dev.corrosion.spring.autoconfigure.CorrosionJooqAutoConfiguration;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.EnumType;
import jakarta.persistence.Enumerated;
import jakarta.persistence.Table;
import java.lang.reflect.RecordComponent;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.file.Path;
import java.sql.CallableStatement;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Year;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TimeZone;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import javax.sql.DataSource;
import org.apache.ibatis.annotations.Insert;
import org.apache.ibatis.annotations.Select;
import org.apache.ibatis.mapping.Environment;
import org.apache.ibatis.session.Configuration;
import org.apache.ibatis.session.SqlSession;
import org.apache.ibatis.session.SqlSessionFactoryBuilder;
import org.apache.ibatis.transaction.jdbc.JdbcTransactionFactory;
import org.apache.ibatis.type.BaseTypeHandler;
import org.apache.ibatis.type.JdbcType;
import org.jooq.DSLContext;
import org.jooq.Field;
import org.jooq.Record;
import org.jooq.SortField;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurationPackage;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.data.jdbc.autoconfigure.DataJdbcRepositoriesAutoConfiguration;
import org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.JdbcClientAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.JdbcTemplateAutoConfiguration;
import org.springframework.boot.jooq.autoconfigure.JooqAutoConfiguration;
import org.springframework.boot.persistence.autoconfigure.EntityScan;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.transaction.autoconfigure.TransactionAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.data.annotation.Id;
import org.springframework.data.jdbc.core.JdbcAggregateTemplate;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.util.ReflectionUtils;

/**
 * Tests all combinations of value types and persistence frameworks: each framework stores a value in the same format as
 * {@link CorrosionTemplate}, and each reads it back unchanged, also in another default time zone.
 */
@Tag("medium")
class FrameworkValuesTests {

    enum Colour {
        RED,
        GREEN
    }

    @SuppressWarnings("ArrayRecordComponent") // compared by its fields
    @org.springframework.data.relational.core.mapping.Table("samples")
    record Sample(
            @Id String id,
            boolean flag,
            int small,
            long whole,
            double ratio,
            BigDecimal price,
            BigInteger huge,
            byte[] bytes,
            UUID ref,
            Colour colour,
            Instant instant,
            OffsetDateTime shifted,
            LocalDateTime moment,
            LocalDate day,
            LocalTime clock,
            Year born) {}

    /** Entity with additional types that not all frameworks support. */
    @jakarta.persistence.Entity(name = "Entity")
    @Table(name = "samples")
    static class Entity {

        @jakarta.persistence.Id
        String id;

        boolean flag;
        int small;
        long whole;
        double ratio;
        BigDecimal price;
        BigInteger huge;
        byte[] bytes;
        UUID ref;

        @Enumerated(EnumType.STRING)
        Colour colour;

        Instant instant;
        OffsetDateTime shifted;
        LocalDateTime moment;
        LocalDate day;
        LocalTime clock;
        Year born;
        ZonedDateTime zoned;
        OffsetTime evening;
        Duration took;

        Entity() {}

        Entity(Sample sample) {
            id = sample.id;
            flag = sample.flag;
            small = sample.small;
            whole = sample.whole;
            ratio = sample.ratio;
            price = sample.price;
            huge = sample.huge;
            bytes = sample.bytes;
            ref = sample.ref;
            colour = sample.colour;
            instant = sample.instant;
            shifted = sample.shifted;
            moment = sample.moment;
            day = sample.day;
            clock = sample.clock;
            born = sample.born;
        }

        Sample sample() {
            return new Sample(
                    id, flag, small, whole, ratio, price, huge, bytes, ref, colour, instant, shifted, moment, day,
                    clock, born);
        }
    }

    @org.springframework.context.annotation.Configuration(proxyBeanMethods = false)
    @AutoConfigurationPackage(basePackageClasses = FrameworkValuesTests.class)
    @EntityScan(basePackageClasses = FrameworkValuesTests.class)
    static class Entities {}

    /** Type handler of docs/guides/jdbc.md, since MyBatis has none for UUIDs. */
    static class UuidHandler extends BaseTypeHandler<UUID> {

        @Override
        public void setNonNullParameter(PreparedStatement statement, int index, UUID value, JdbcType type)
                throws SQLException {
            statement.setObject(index, value);
        }

        @Override
        public UUID getNullableResult(ResultSet rows, String column) throws SQLException {
            return rows.getObject(column, UUID.class);
        }

        @Override
        public UUID getNullableResult(ResultSet rows, int column) throws SQLException {
            return rows.getObject(column, UUID.class);
        }

        @Override
        public UUID getNullableResult(CallableStatement statement, int column) throws SQLException {
            return statement.getObject(column, UUID.class);
        }
    }

    interface Mapper {

        @Insert("INSERT INTO samples (id, flag, small, whole, ratio, price, huge, bytes, ref, colour, instant, shifted,"
                + " moment, day, clock, born) VALUES (#{id}, #{flag}, #{small}, #{whole}, #{ratio}, #{price}, #{huge},"
                + " #{bytes}, #{ref}, #{colour}, #{instant}, #{shifted}, #{moment}, #{day}, #{clock}, #{born})")
        void insert(Sample sample);

        @Select("SELECT " + COLUMNS + " FROM samples WHERE id = #{id}")
        Sample find(String id);
    }

    private static final String COLUMNS =
            "id, flag, small, whole, ratio, price, huge, bytes, ref, colour, instant, shifted,"
                    + " moment, day, clock, born";

    private static final String VALUES = Arrays.stream(COLUMNS.split(", *"))
            .map(column -> ":" + column)
            .reduce((a, b) -> a + ", " + b)
            .orElseThrow();

    private static final String INSERT = "INSERT INTO samples (" + COLUMNS + ") VALUES (" + VALUES + ")";

    private final TimeZone zone = TimeZone.getDefault();

    /** Framework with functions to write and read a sample. */
    private record Framework(
            String name,
            BiConsumer<ApplicationContext, Sample> write,
            BiFunction<ApplicationContext, String, Sample> read) {}

    private static final List<Framework> FRAMEWORKS = List.of(
            new Framework(
                    "template",
                    (context, sample) -> context.getBean(CorrosionTemplate.class)
                            .execute(Statement.of(INSERT, named(sample)))
                            .block(),
                    (context, id) -> context.getBean(CorrosionTemplate.class)
                            .queryOne(Sample.class, "SELECT " + COLUMNS + " FROM samples WHERE id = ?", id)
                            .block()),
            new Framework(
                    "JdbcClient",
                    (context, sample) -> context.getBean(JdbcClient.class)
                            .sql(INSERT)
                            .paramSource(sample)
                            .update(),
                    (context, id) -> context.getBean(JdbcClient.class)
                            .sql("SELECT * FROM samples WHERE id = ?")
                            .param(id)
                            .query(Sample.class)
                            .single()),
            new Framework(
                    "Spring Data JDBC",
                    (context, sample) ->
                            context.getBean(JdbcAggregateTemplate.class).insert(sample),
                    (context, id) ->
                            context.getBean(JdbcAggregateTemplate.class).findById(id, Sample.class)),
            new Framework(
                    "JPA",
                    (context, sample) -> inJpa(context, entities -> {
                        entities.persist(new Entity(sample));
                        return sample;
                    }),
                    (context, id) -> inJpa(
                            context, entities -> entities.find(Entity.class, id).sample())),
            new Framework(
                    "MyBatis",
                    (context, sample) -> inMyBatis(context, mapper -> {
                        mapper.insert(sample);
                        return sample;
                    }),
                    (context, id) -> inMyBatis(context, mapper -> mapper.find(id))),
            new Framework("jOOQ", FrameworkValuesTests::insertByJooq, (context, id) -> context.getBean(DSLContext.class)
                    .select(jooqFields())
                    .from(table(name("samples")))
                    .where(field(name("id"), String.class).eq(id))
                    .fetchSingleInto(Sample.class)));

    private static Map<String, Object> named(Sample sample) {
        Map<String, Object> values = new HashMap<>();
        for (RecordComponent component : Sample.class.getRecordComponents()) {
            ReflectionUtils.makeAccessible(component.getAccessor());
            values.put(component.getName(), ReflectionUtils.invokeMethod(component.getAccessor(), sample));
        }
        return values;
    }

    private static List<Field<?>> jooqFields() {
        return Arrays.stream(Sample.class.getRecordComponents())
                .<Field<?>>map(component -> component.getType().isEnum()
                        ? field(name(component.getName()), String.class)
                        : field(name(component.getName()), component.getType()))
                .toList();
    }

    private static void insertByJooq(ApplicationContext context, Sample sample) {
        DSLContext jooq = context.getBean(DSLContext.class);
        Record row = jooq.newRecord(jooqFields());
        row.from(sample);
        jooq.insertInto(table(name("samples"))).set(row).execute();
    }

    private static Sample inJpa(ApplicationContext context, java.util.function.Function<EntityManager, Sample> work) {
        return Objects.requireNonNull(
                context.getBean(EntityManagerFactory.class).callInTransaction(entities -> work.apply(entities)));
    }

    private static Sample inMyBatis(ApplicationContext context, java.util.function.Function<Mapper, Sample> work) {
        Configuration configuration = new Configuration(
                new Environment("test", new JdbcTransactionFactory(), context.getBean(DataSource.class)));
        configuration.getTypeHandlerRegistry().register(UUID.class, new UuidHandler());
        configuration.addMapper(Mapper.class);
        configuration.setArgNameBasedConstructorAutoMapping(true);
        try (SqlSession session =
                new SqlSessionFactoryBuilder().build(configuration).openSession(true)) {
            return work.apply(session.getMapper(Mapper.class));
        }
    }

    private static Sample sample(String id) {
        return new Sample(
                id,
                true,
                7,
                1L << 40,
                0.1,
                new BigDecimal("12.5"),
                BigInteger.TEN.pow(18),
                new byte[] {0, -1},
                UUID.fromString("01234567-89ab-cdef-0123-456789abcdef"),
                Colour.GREEN,
                Instant.parse("2026-01-02T03:04:05.678Z"),
                OffsetDateTime.parse("2026-01-02T03:04:05.678Z"),
                LocalDateTime.parse("2026-03-08T12:30:05.678"),
                LocalDate.parse("2026-03-01"),
                LocalTime.parse("23:04:05"),
                Year.of(2026));
    }

    private static ApplicationContextRunner in(Path directory) {
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        CorrosionAutoConfiguration.class,
                        CorrosionDataSourceAutoConfiguration.class,
                        CorrosionJooqAutoConfiguration.class,
                        TransactionAutoConfiguration.class,
                        DataSourceTransactionManagerAutoConfiguration.class,
                        JdbcTemplateAutoConfiguration.class,
                        JdbcClientAutoConfiguration.class,
                        HibernateJpaAutoConfiguration.class,
                        DataJdbcRepositoriesAutoConfiguration.class,
                        JooqAutoConfiguration.class))
                .withPropertyValues(
                        "corrosion.datasource.mode=primary",
                        "corrosion.node.data-directory=" + directory.resolve("data"),
                        "corrosion.cluster.port=0")
                .withUserConfiguration(Entities.class)
                .withBean("samples", CorrosionSchema.class, () -> new CorrosionSchema("samples", """
                        CREATE TABLE samples (
                            id TEXT NOT NULL PRIMARY KEY, flag BOOLEAN, small INTEGER, whole BIGINT, ratio REAL, price NUMERIC,
                            huge NUMERIC, bytes BLOB, ref TEXT, colour TEXT, instant TIMESTAMP, shifted TIMESTAMP,
                            moment TIMESTAMP, day DATE, clock TIME, born TEXT, zoned TIMESTAMP, evening TIME,
                            took NUMERIC
                        );"""));
    }

    @AfterEach
    void restoreZone() {
        TimeZone.setDefault(zone);
    }

    @Test
    void jooqSeeksEachRowOnce(@TempDir Path directory) {
        in(directory).run(context -> {
            DSLContext jooq = context.getBean(DSLContext.class);
            Field<String> id = field(name("id"), String.class);
            Field<Instant> at = field(name("instant"), Instant.class);
            Map<String, Instant> rows = new HashMap<>();
            for (int millis : List.of(0, 100, 200, 1100)) {
                rows.put("r" + millis, Instant.parse("2026-03-01T12:00:00Z").plusMillis(millis));
            }
            rows.forEach((key, instant) -> jooq.insertInto(table(name("samples")), id, at)
                    .values(key, instant)
                    .execute());

            for (SortField<Instant> order : List.of(at.asc(), at.desc())) {
                List<String> whole =
                        jooq.select(id).from("samples").orderBy(order, id).fetch(id);
                assertThat(whole).hasSize(rows.size());
                for (int last = 0; last < whole.size(); last++) {
                    assertThat(jooq.select(id)
                                    .from("samples")
                                    .orderBy(order, id)
                                    .seek(rows.get(whole.get(last)), whole.get(last))
                                    .fetch(id))
                            .isEqualTo(whole.subList(last + 1, whole.size()));
                }
            }
        });
    }

    @Test
    void allFrameworksUseTheSameFormatForEachType(@TempDir Path directory) {
        in(directory).run(context -> {
            TimeZone.setDefault(TimeZone.getTimeZone("Asia/Tokyo"));
            for (Framework framework : FRAMEWORKS) {
                framework.write().accept(context, sample(framework.name()));
            }
            Corrosion node = context.getBean(Corrosion.class);
            List<Row> rows = node.query(Statement.of("SELECT " + COLUMNS + " FROM samples ORDER BY rowid"));
            for (Row row : rows) {
                assertThat(row.values().subList(1, 16))
                        .as(row.getString("id"))
                        .usingRecursiveComparison()
                        .isEqualTo(rows.get(0).values().subList(1, 16));
            }
            assertThat(rows).hasSameSizeAs(FRAMEWORKS);
            for (String other : List.of("America/New_York", "UTC")) {
                TimeZone.setDefault(TimeZone.getTimeZone(other));
                for (Framework reader : FRAMEWORKS) {
                    for (Framework writer : FRAMEWORKS) {
                        assertThat(reader.read().apply(context, writer.name()))
                                .as("written by %s, read by %s in %s", writer.name(), reader.name(), other)
                                .usingRecursiveComparison()
                                .withComparatorForType(BigDecimal::compareTo, BigDecimal.class)
                                .isEqualTo(sample(writer.name()));
                    }
                }
            }
        });
    }

    /** Older rows contain the default formats of the frameworks: milliseconds, and nanoseconds for durations. */
    @Test
    void jpaDatesAreIndependentOfTheZoneAndOlderRowsAreReadable(@TempDir Path directory) {
        in(directory).run(context -> {
            TimeZone.setDefault(TimeZone.getTimeZone("Asia/Tokyo"));
            Entity entity = new Entity(sample("new"));
            entity.zoned = ZonedDateTime.parse("2026-01-02T03:04:05Z");
            entity.evening = OffsetTime.parse("19:30:00Z");
            entity.took = Duration.ofMillis(1500);
            inJpa(context, entities -> {
                entities.persist(entity);
                return entity.sample();
            });
            Corrosion node = context.getBean(Corrosion.class);
            node.write(Statement.of(
                    "INSERT INTO samples (id, flag, small, whole, ratio, day, clock, moment, instant, ref, took)"
                            + " VALUES ('old', 0, 0, 0, 0, ?, ?, ?, ?, X'0123456789abcdef0123456789abcdef', 1500000000)",
                    LocalDate.parse("2026-03-01")
                            .atStartOfDay(ZoneId.systemDefault())
                            .toInstant()
                            .toEpochMilli(),
                    java.sql.Time.valueOf("23:04:05").getTime(),
                    entity.moment.atZone(ZoneId.systemDefault()).toInstant().toEpochMilli(),
                    entity.instant.toEpochMilli()));
            inJpa(context, entities -> {
                Entity old = entities.find(Entity.class, "old");
                assertThat(old)
                        .usingRecursiveComparison()
                        .comparingOnlyFields("day", "clock", "moment", "instant", "ref", "took")
                        .isEqualTo(entity);
                return old.sample();
            });

            TimeZone.setDefault(TimeZone.getTimeZone("America/New_York"));
            inJpa(context, entities -> {
                Entity found = entities.createQuery(
                                "select e from Entity e where e.day = :day and e.took = :took", Entity.class)
                        .setParameter("day", entity.day)
                        .setParameter("took", entity.took)
                        .getSingleResult();
                assertThat(found)
                        .usingRecursiveComparison()
                        .withComparatorForType(BigDecimal::compareTo, BigDecimal.class)
                        .isEqualTo(entity);
                List<LocalDate> days = entities.createQuery(
                                "select e.day from Entity e group by e.day having sum(e.price) > :least",
                                LocalDate.class)
                        .setParameter("least", new BigDecimal("12.4999"))
                        .getResultList();
                assertThat(days).containsExactly(entity.day);
                return found.sample();
            });
        });
    }
}
