import dev.corrosion.JavaValues;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.client.ClientOptions;
import dev.corrosion.client.CorrosionClient;
import java.math.BigDecimal;
import java.sql.Time;
import java.sql.Timestamp;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.Month;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.YearMonth;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Objects;
import java.util.UUID;

/**
 * Upserts a row for each type, which has it in its key and as a value. Runs with the jars of either build. Arguments: the agent,
 * the name of the rows, and how often each must then have been written.
 */
public final class TypedRows {

    private static final Instant NOON = Instant.parse("2026-03-01T12:00:00Z");

    private static final List<Object> VALUES = List.of(
            "text",
            7L,
            0.5,
            true,
            new byte[] {1, 2},
            new BigDecimal("19.5"),
            UUID.fromString("5d2f9c1e-7ab4-4c3d-9e8f-0a1b2c3d4e5f"),
            Month.MAY,
            YearMonth.of(2026, 3),
            Period.ofDays(3),
            LocalDate.of(2026, 3, 1),
            NOON,
            Timestamp.from(NOON.plusMillis(200)),
            java.util.Date.from(NOON),
            Time.valueOf("12:00:00"),
            LocalTime.NOON,
            LocalDateTime.parse("2026-03-01T12:00"),
            OffsetDateTime.parse("2026-03-01T14:00+02:00"),
            ZonedDateTime.parse("2026-03-01T13:00+01:00[Europe/Berlin]"),
            OffsetTime.parse("14:00+02:00"),
            Duration.ofSeconds(-90));

    private TypedRows() {}

    public static void main(String[] arguments) {
        try (CorrosionClient client = CorrosionClient.connect(ClientOptions.of(List.of(arguments[0])))) {
            for (Object value : VALUES) {
                String name = arguments[1] + " " + value.getClass().getSimpleName();
                client.write(Statement.of(
                        "INSERT INTO typed VALUES (?1, ?2, ?2, 1) ON CONFLICT DO UPDATE SET writes = writes + 1", name, value));
                boolean hasOrder = !(value instanceof Month || value instanceof Period);
                List<Row> rows = client.query(Statement.of(
                        "SELECT id, value, writes, (SELECT count(*) FROM typed WHERE name = ?1) FROM typed"
                                + " WHERE name = ?1 AND id = ?2 AND value IN (?2)"
                                + (hasOrder ? " AND value BETWEEN ?2 AND ?2" : ""),
                        name,
                        value));
                if (rows.size() != 1
                        || !isSame(rows.get(0).get(0), value)
                        || !isSame(rows.get(0).get(1), value)
                        || !rows.get(0).values().subList(2, 4).equals(List.of(Long.valueOf(arguments[2]), 1L))) {
                    throw new IllegalStateException(name + " gives " + rows);
                }
            }
        }
    }

    private static boolean isSame(Object stored, Object value) {
        return Objects.deepEquals(inUtc(JavaValues.read(stored, value.getClass())), inUtc(value));
    }

    private static Object inUtc(Object value) {
        if (value instanceof OffsetTime time) {
            return time.withOffsetSameInstant(ZoneOffset.UTC);
        }
        if (value instanceof ZonedDateTime time) {
            return time.toInstant();
        }
        return value instanceof OffsetDateTime time ? time.toInstant() : value;
    }
}
