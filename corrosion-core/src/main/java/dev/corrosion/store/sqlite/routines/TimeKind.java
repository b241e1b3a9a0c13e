package dev.corrosion.store.sqlite.routines;

import dev.corrosion.JavaValues;
import java.sql.Timestamp;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.Temporal;

/** The type of a time. A stored text does not always tell it, so a routine gets it as an argument. */
public enum TimeKind {
    DATE(LocalDate.class),
    TIME(LocalTime.class),
    OFFSET_TIME(OffsetTime.class),
    LOCAL(LocalDateTime.class),
    INSTANT(Instant.class),

    /** An instant too, but a stored time without a zone is in that of the JVM instead of UTC. */
    TIMESTAMP(Timestamp.class),

    /** A date at midnight, and else a local time. Its text compares with that of a date as its value does. */
    DATE_OR_LOCAL(LocalDateTime.class);

    private final Class<?> type;

    TimeKind(Class<?> type) {
        this.type = type;
    }

    public boolean isInstant() {
        return this == INSTANT || this == TIMESTAMP;
    }

    /** Returns the value that a field of an entity gets, an instant in the zone of the JVM. */
    Temporal read(Object stored) {
        Object value = JavaValues.read(stored, type);
        return isInstant()
                ? (value instanceof Timestamp stamp ? stamp.toInstant() : (Instant) value)
                        .atZone(ZoneId.systemDefault())
                : (Temporal) value;
    }

    /** Converts a time of another kind. */
    Temporal of(Temporal time) {
        return switch (this) {
            case DATE -> LocalDate.from(time);
            case TIME -> time instanceof LocalDate ? LocalTime.MIDNIGHT : LocalTime.from(time);
            case OFFSET_TIME ->
                OffsetTime.from(time instanceof LocalTime local ? local.atOffset(ZoneOffset.UTC) : time);
            case LOCAL -> time instanceof LocalDate date ? date.atStartOfDay() : LocalDateTime.from(time);
            case INSTANT, TIMESTAMP ->
                time instanceof ZonedDateTime
                        ? time
                        : ((LocalDateTime) LOCAL.of(time))
                                .atZone(ZoneId.systemDefault())
                                .withLaterOffsetAtOverlap();
            case DATE_OR_LOCAL -> TIME.of(time).equals(LocalTime.MIDNIGHT) ? DATE.of(time) : LOCAL.of(time);
        };
    }
}
