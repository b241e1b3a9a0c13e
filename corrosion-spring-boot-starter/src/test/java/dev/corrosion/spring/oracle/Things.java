package dev.corrosion.spring.oracle;

import java.lang.reflect.Field;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.sql.Time;
import java.sql.Timestamp;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Year;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Date;
import java.util.GregorianCalendar;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullUnmarked;
import org.springframework.beans.DirectFieldAccessor;

/** The columns of {@link Thing} with their values: edges, and seeded ones. The last row has only NULL. */
@NullUnmarked
@SuppressWarnings("JavaUtilDate")
final class Things {

    static final int ROWS = 16;

    private static final String INSTANTS = "2026-07-01T12:00:00Z 2026-07-01T12:00:00.200Z 2026-07-01T12:00:00.000001Z"
            + " 2026-07-01T12:00:01Z 1969-12-31T23:59:59.500Z 1970-01-01T00:00:00Z 2024-02-29T23:59:59.999Z"
            + " 2026-12-31T23:30:00Z 2026-03-07T18:00:00Z 2026-04-04T02:00:00Z 2099-01-31T00:00:00Z";

    private final Map<String, String> types = new LinkedHashMap<>();
    private final Map<String, List<Object>> values = new LinkedHashMap<>();
    private final Random random;

    Things(long seed) {
        random = new Random(seed);
        add("flag", "BOOLEAN", Boolean::valueOf, "true false", random::nextBoolean);
        add("tiny", "SMALLINT", Byte::valueOf, "0 -128 127", () -> (byte) random.nextInt());
        add("small", "SMALLINT", Short::valueOf, "0 -32768 32767", () -> (short) random.nextInt(99));
        add("qty", "INTEGER", Integer::valueOf, "0 1 -1 2 7 -7 10 10", () -> random.nextInt(40));
        add("big", "BIGINT", Long::valueOf, "0 -1 9007199254740993 -9007199254740993", () -> (long) random.nextInt());
        add("ratio", "REAL", Float::valueOf, "0 0.5 -2.5 4096.25", () -> random.nextInt(999) / 8f);
        add(
                "weight",
                "DOUBLE PRECISION",
                Double::valueOf,
                "0 0.1 -2.5 2.5 3.5 10 1e-7",
                () -> random.nextDouble() * 99);
        add(
                "price",
                "NUMERIC(19,2)",
                BigDecimal::new,
                "0.00 0.10 0.20 0.30 10.00 5.00 -2.50 19.90 1.15 99999999999.99",
                () -> decimal(2));
        add(
                "rate",
                "NUMERIC(12,6)",
                BigDecimal::new,
                "1.000000 0.000001 1.005000 -0.190000 3.000000",
                () -> decimal(6));
        add("amount", "NUMERIC", BigDecimal::new, "10 5 0.1 0.7 -7 2.675", () -> decimal(3)
                .stripTrailingZeros()
                .add(new BigDecimal("0.0001")));
        add(
                "huge",
                "NUMERIC(38,0)",
                BigInteger::new,
                "0 7 -7 9007199254740993",
                () -> BigInteger.valueOf(random.nextInt()));
        add("letter", "CHAR(1)", text -> text.charAt(0), "a Z \u00fc 7 '", () -> (char) ('a' + random.nextInt(26)));
        add(
                "name",
                "VARCHAR(40)",
                text -> text.replace('~', ' '),
                "ann_lee annxlee 50% 500 M\u00fcller M\u00dcLLER  ~~pad~ a\\b o'neil \ud83d\ude00x banana 007",
                () -> Integer.toString(random.nextInt(1 << 20), 36));
        add(
                "token",
                "UUID",
                UUID::fromString,
                "00000000-0000-0000-0000-000000000000 ffffffff-ffff-ffff-ffff-ffffffffffff 12345678-1234-1234-1234-123456789012",
                () -> new UUID(random.nextLong(), random.nextLong()));
        add("bytes", "BYTEA", text -> text.getBytes(StandardCharsets.ISO_8859_1), "a  \0 \u00ff\0", () ->
                new byte[] {(byte) random.nextInt(), 1});
        add("colour", "VARCHAR(9)", Thing.Colour::valueOf, "RED GREEN", () -> List.of(Thing.Colour.values())
                .get(random.nextInt(3)));
        add("shade", "SMALLINT", Thing.Colour::valueOf, "RED GREEN", () -> List.of(Thing.Colour.values())
                .get(random.nextInt(3)));
        String days =
                "2026-07-01 2024-02-29 2026-01-31 2027-01-01 2024-12-30 1969-12-31 1970-01-01 2026-03-01 2999-12-31";
        add("sold", "DATE", LocalDate::parse, days, () -> local().toLocalDate());
        add("due", "DATE", java.sql.Date::valueOf, days, () -> java.sql.Date.valueOf(local().toLocalDate()));
        add(
                "opens",
                "TIME(6)",
                LocalTime::parse,
                "00:00 09:30 09:30:00.2 09:30:01 23:59:59.999",
                () -> local().toLocalTime().truncatedTo(ChronoUnit.MILLIS));
        add("alarm", "TIME(6)", Time::valueOf, "00:00:00 09:30:00 23:59:59", () -> Time.valueOf(local().toLocalTime()));
        // Hibernate moves them by the offset of the JVM for PostgreSQL, where they must not pass midnight.
        add(
                "rings",
                "TIME(6) WITH TIME ZONE",
                OffsetTime::parse,
                "10:00+02:00 08:30Z 08:30:01Z 05:00-04:00",
                () -> OffsetTime.of(4, 0, 0, 0, ZoneOffset.UTC).plusSeconds(random.nextInt(20_000)));
        add(
                "paid",
                "TIMESTAMP(6)",
                text -> LocalDateTime.parse(text.replace("Z", "")),
                INSTANTS.replace("04T02", "04T09"),
                this::local);
        add("seen", "TIMESTAMP(6) WITH TIME ZONE", Instant::parse, INSTANTS, this::instant);
        add(
                "sent",
                "TIMESTAMP(6) WITH TIME ZONE",
                OffsetDateTime::parse,
                "2026-07-01T10:00+02:00 2026-07-01T08:30Z 2026-07-01T08:00:00.2Z 2026-06-30T23:00-09:30",
                () -> instant().atOffset(ZoneOffset.ofHours(random.nextInt(25) - 12)));
        add("met", "TIMESTAMP(6) WITH TIME ZONE", text -> Instant.parse(text).atZone(zone()), INSTANTS, () -> instant()
                .atZone(zone()));
        add(
                "stamp",
                "TIMESTAMP(6) WITH TIME ZONE",
                text -> Timestamp.from(Instant.parse(text)),
                INSTANTS,
                () -> Timestamp.from(instant()));
        add(
                "legacy",
                "TIMESTAMP(6) WITH TIME ZONE",
                text -> Date.from(Instant.parse(text)),
                INSTANTS,
                () -> Date.from(instant()));
        add(
                "noted",
                "TIMESTAMP(6) WITH TIME ZONE",
                text -> GregorianCalendar.from(Instant.parse(text).atZone(ZoneId.systemDefault())),
                INSTANTS,
                () -> GregorianCalendar.from(instant().atZone(ZoneId.systemDefault())));
        add(
                "took",
                "NUMERIC(21,0)",
                Duration::parse,
                "PT0S PT9S PT5M PT1H PT0.2S PT-1S PT-0.5S PT-2H PT49H P400D",
                () -> Duration.ofMillis(random.nextInt(1 << 28)));
        add(
                "built",
                "INTEGER",
                text -> Year.of(Integer.parseInt(text)),
                "2026 999 1970",
                () -> Year.of(1900 + random.nextInt(200)));
    }

    private <T> void add(String column, String type, Function<String, T> parser, String edges, Supplier<T> more) {
        List<Object> all = Stream.of(edges.split(" ")).map(parser).collect(Collectors.toCollection(ArrayList::new));
        while (all.size() < ROWS - 1) {
            all.add(more.get());
        }
        Collections.shuffle(all, random);
        types.put(column, type);
        values.put(column, all);
    }

    private BigDecimal decimal(int scale) {
        return BigDecimal.valueOf(random.nextInt(2_000_000) - 500_000, scale);
    }

    /** Far from the present, which the databases read at different moments. */
    private Instant instant() {
        Instant any = Instant.ofEpochSecond(random.nextInt(1_700_000_000), random.nextInt(1_000_000) * 1000L);
        return any.truncatedTo(List.of(ChronoUnit.MICROS, ChronoUnit.MILLIS, ChronoUnit.MINUTES)
                .get(random.nextInt(3)));
    }

    private LocalDateTime local() {
        return LocalDateTime.ofInstant(instant(), ZoneId.systemDefault());
    }

    private ZoneId zone() {
        return ZoneId.of(List.of("UTC", "Asia/Tokyo", "America/New_York").get(random.nextInt(3)));
    }

    List<String> columns() {
        return List.copyOf(types.keySet());
    }

    /** Returns the value of a column in a row, of which there is no last one. */
    Object value(String column, int row) {
        return values.get(column).get(row % (ROWS - 1));
    }

    Thing row(int row) {
        Thing thing = new Thing();
        thing.id = row;
        if (row < ROWS - 1) {
            DirectFieldAccessor fields = new DirectFieldAccessor(thing);
            values.keySet().forEach(column -> fields.setPropertyValue(column, value(column, row)));
        }
        return thing;
    }

    static boolean isOnlyOfJpa(String column) {
        return Stream.of(Thing.class.getDeclaredFields())
                .filter(field -> field.isAnnotationPresent(org.springframework.data.annotation.Transient.class))
                .map(Field::getName)
                .anyMatch(column::equals);
    }

    /** Returns the tables. A node has the same types, except those for which the manual names another. */
    String schema(boolean ofNode) {
        StringBuilder sql = new StringBuilder("""
                CREATE TABLE shelf (id INTEGER NOT NULL PRIMARY KEY, title VARCHAR(9));
                CREATE TABLE shelf_tags (shelf_id INTEGER NOT NULL, tags_order INTEGER NOT NULL, tags VARCHAR(9),
                    PRIMARY KEY (shelf_id, tags_order));
                CREATE TABLE shelf_stock (shelf_id INTEGER NOT NULL, stock_key VARCHAR(9) NOT NULL, stock INTEGER,
                    PRIMARY KEY (shelf_id, stock_key));
                CREATE TABLE thing (id INTEGER NOT NULL PRIMARY KEY, shelf_id INTEGER""");
        types.forEach((column, type) -> sql.append(", " + column + " " + type));
        sql.append(");\n");
        types.forEach((column, type) ->
                sql.append("CREATE TABLE by_" + column + " (id " + type + " NOT NULL PRIMARY KEY, uses INTEGER);\n"));
        return ofNode
                ? sql.toString()
                        .replace("UUID", "TEXT")
                        .replace("BYTEA", "BLOB")
                        .replace("(6) WITH TIME ZONE", "")
                : sql.toString();
    }
}
