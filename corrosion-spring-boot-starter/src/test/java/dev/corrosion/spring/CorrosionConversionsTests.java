package dev.corrosion.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.corrosion.ActorId;
import dev.corrosion.JavaValues;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.sql.SqlValues;
import java.lang.reflect.Type;
import java.net.URI;
import java.sql.Time;
import java.sql.Timestamp;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.Month;
import java.time.OffsetDateTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.core.ResolvableType;
import org.springframework.core.convert.converter.Converter;
import tools.jackson.databind.json.JsonMapper;

@NullUnmarked // a null fails the test anyway
class CorrosionConversionsTests {

    private static final CorrosionJson JSON = new CorrosionJson() {
        @Override
        public String write(Object value) {
            return JsonMapper.shared().writeValueAsString(value);
        }

        @Override
        public Object read(String json, Type type) {
            return JsonMapper.shared().readValue(json, JsonMapper.shared().constructType(type));
        }
    };

    private final CorrosionConversions plain = new CorrosionConversions();
    private final CorrosionConversions withJson = new CorrosionConversions(JSON, List.of());

    enum Colour {
        RED
    }

    record Point(int x, int y) {}

    record Shape(UUID id, Point centre, List<Point> corners, Map<String, List<Integer>> tags, List<String> names) {}

    public record Title(String text) {}

    record Money(long cents) {}

    static final class MoneyToText implements Converter<Money, String> {
        @Override
        public String convert(Money money) {
            return money.cents() + " ct";
        }
    }

    static final class TextToMoney implements Converter<String, Money> {
        @Override
        public Money convert(String text) {
            return new Money(Long.parseLong(text.replace(" ct", "")));
        }
    }

    static List<Object> values() {
        return List.of(
                new UUID(1, 2),
                Instant.parse("2026-01-02T03:04:05.123456789Z"),
                LocalDate.of(2026, 1, 2),
                LocalTime.of(3, 4, 5, 6),
                LocalDateTime.of(2026, 1, 2, 3, 4, 5),
                OffsetDateTime.parse("2026-01-02T03:04:05+01:00"),
                ZonedDateTime.parse("2026-01-02T03:04:05+01:00[Europe/Paris]"),
                YearMonth.of(2026, 1),
                Duration.ofSeconds(61),
                Period.ofDays(3),
                ZoneId.of("Europe/Paris"),
                Colour.RED,
                true,
                'x',
                URI.create("http://example.com/a?b"),
                5L,
                2.5);
    }

    private static Object write(CorrosionConversions conversions, Object value) {
        return conversions.write(Statement.of("SELECT ?", value)).parameters().get(0);
    }

    /** Returns the value that SQLite returns for a bound value. */
    private static Object stored(Object bound) {
        if (bound instanceof Boolean flag) {
            return flag ? 1L : 0L;
        }
        return bound instanceof Number || bound instanceof byte[] ? bound : bound.toString();
    }

    @ParameterizedTest
    @MethodSource("values")
    void readsWrittenValues(Object value) {
        Class<?> type = value instanceof ZoneId ? ZoneId.class : value.getClass();

        Object read = plain.read(stored(write(plain, value)), ResolvableType.forClass(type));

        assertThat(read).isEqualTo(value);
    }

    @Test
    void readsUuidsFromBytesAndInstantsFromMilliseconds() {
        byte[] bytes = {0, 0, 0, 0, 0, 0, 0, 1, 0, 0, 0, 0, 0, 0, 0, 2};

        assertThat(plain.read(bytes, ResolvableType.forClass(UUID.class))).isEqualTo(new UUID(1, 2));
        assertThat(plain.read(1_000L, ResolvableType.forClass(Instant.class))).isEqualTo(Instant.ofEpochSecond(1));
    }

    @Test
    void storesComplexTypesAsJson() {
        Shape shape = new Shape(
                new UUID(1, 2),
                new Point(1, 2),
                List.of(new Point(3, 4)),
                Map.of("a", List.of(1, 2)),
                List.of("a,b", "c"));
        List<Object> stored = new ArrayList<>();
        for (Object value : List.of(shape.id(), shape.centre(), shape.corners(), shape.tags(), shape.names())) {
            stored.add(stored(write(withJson, value)));
        }

        Row row = Row.of(List.of("id", "centre", "corners", "tags", "names"), stored.toArray());

        assertThat(stored.get(1)).isEqualTo("{\"x\":1,\"y\":2}");
        assertThat(new RowMappers(withJson).of(Shape.class).map(row)).isEqualTo(shape);
    }

    @Test
    void typesWithATextFactoryNeedNoJson() {
        assertThat(withJson.read("hello", ResolvableType.forClass(Title.class))).isEqualTo(new Title("hello"));
    }

    @Test
    void reportsMissingJsonSupportForLists() {
        ResolvableType list = ResolvableType.forClassWithGenerics(List.class, String.class);

        assertThatExceptionOfType(IllegalStateException.class)
                .isThrownBy(() -> plain.read("[]", list))
                .withMessageContaining("Jackson");
        assertThatExceptionOfType(IllegalArgumentException.class)
                .isThrownBy(() -> write(plain, new Point(1, 2)))
                .withMessageContaining("Point")
                .withMessageContaining("Jackson");
    }

    @Test
    void customConvertersTakePrecedence() {
        CorrosionConversions own = new CorrosionConversions(JSON, List.of(new MoneyToText(), new TextToMoney()));

        assertThat(own.write(Statement.of("INSERT INTO t VALUES (?, ?)", new Money(5), null)))
                .isEqualTo(Statement.of("INSERT INTO t VALUES (?, ?)", "5 ct", null));
        assertThat(own.write(Statement.of("SELECT :m", Map.of("m", new Money(7)))))
                .isEqualTo(Statement.of("SELECT :m", Map.of("m", "7 ct")));
        assertThat(new RowMappers(own).of(Money.class).map(Row.of(List.of("price"), "5 ct")))
                .isEqualTo(new Money(5));
    }

    @Test
    void rejectsConverterWithoutTypeArguments() {
        Converter<String, Money> lambda = text -> new Money(1);

        assertThatExceptionOfType(IllegalArgumentException.class)
                .isThrownBy(() -> new CorrosionConversions(null, List.of(lambda)))
                .withMessageContaining("in a class instead of a lambda");
    }

    static List<Arguments> jdbcValues() {
        Timestamp timestamp = Timestamp.from(Instant.parse("2026-03-01T00:30:00.123456789Z"));
        return List.of(
                arguments(java.sql.Date.valueOf("2026-03-01"), "2026-03-01"),
                arguments(Time.valueOf("03:04:05"), "03:04:05"),
                arguments(timestamp, "2026-03-01T00:30:00.123456789Z"),
                arguments(java.util.Date.from(Instant.EPOCH), "1970-01-01T00:00:00Z"),
                arguments(Locale.CANADA_FRENCH, "fr-CA"));
    }

    @ParameterizedTest
    @MethodSource("jdbcValues")
    void writesAndReadsTheFormatOfJdbc(Object value, String stored) {
        assertThat(SqlValues.stored(write(withJson, value))).isEqualTo(stored);
        assertThat(withJson.read(stored, ResolvableType.forClass(value.getClass())))
                .isEqualTo(value);
    }

    static List<Arguments> numbers() {
        return List.of(
                arguments(2026L, Year.of(2026)),
                arguments(Instant.parse("2026-03-01T12:00:00Z").toEpochMilli(), LocalDate.of(2026, 3, 1)),
                arguments(1000L, Timestamp.from(Instant.ofEpochSecond(1))),
                arguments(1000L, java.util.Date.from(Instant.ofEpochSecond(1))),
                arguments(3L, Month.MARCH));
    }

    @ParameterizedTest
    @MethodSource("numbers")
    void readsNumbersAsJdbcDoes(Long stored, Object value) {
        Object read = withJson.read(stored, ResolvableType.forClass(value.getClass()));

        assertThat(read).isEqualTo(value);
        assertThat(read).isEqualTo(JavaValues.read(stored, value.getClass()));
    }

    @Test
    void storesAnActorIdLikeAStatement() {
        ActorId id = new ActorId(UUID.randomUUID());
        ResolvableType type = ResolvableType.forClass(ActorId.class);
        for (CorrosionConversions conversions : List.of(plain, withJson)) {
            assertThat(write(conversions, id)).isEqualTo(SqlValues.stored(id)).isEqualTo(id.toString());
            assertThat(conversions.read(id.toString(), type)).isEqualTo(id);
        }
        // the form that the template once wrote
        assertThat(withJson.read(JSON.write(id), type)).isEqualTo(id);
    }
}
