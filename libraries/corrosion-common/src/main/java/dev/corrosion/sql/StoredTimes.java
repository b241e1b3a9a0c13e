package dev.corrosion.sql;

import dev.corrosion.values.internal.TimeForms;
import dev.corrosion.values.internal.TimeForms.Stamp;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/** The texts in which rows may have one time. The first is the sortable form, and the second the old one, if that differs. */
public final class StoredTimes {

    private static final int MINUTES = "2000-01-01T00:00".length();
    private static final int SECONDS = MINUTES + 3;
    private static final int MILLIS = SECONDS + 4;

    private static final Instant FIRST = Instant.parse("0000-01-02T00:00:00Z");
    private static final Instant LAST = LocalDate.MAX.atStartOfDay().toInstant(ZoneOffset.UTC);

    /** No earlier time is after the year 9999 in any zone. */
    static final OffsetDateTime LATE = OffsetDateTime.parse("9999-12-30T00:00Z");

    /** The offsets that zones have today. */
    private static final List<ZoneOffset> OFFSETS = DoubleStream.concat(
                    IntStream.rangeClosed(-12, 14).asDoubleStream(),
                    DoubleStream.of(-9.5, -3.5, -2.5, 3.5, 4.5, 5.5, 5.75, 6.5, 8.75, 9.5, 10.5, 12.75, 13.75))
            .mapToObj(hours -> ZoneOffset.ofTotalSeconds((int) (hours * 3600)))
            .toList();

    private StoredTimes() {}

    /** Returns the forms that Corrosion writes for this very value. */
    public static List<String> own(Object time) {
        List<String> forms = new ArrayList<>(List.of(TimeForms.sortable(time)));
        add(forms, time.toString());
        return forms;
    }

    /** Adds the forms that a row has if it reads as this value, and is near it in the order of the texts. */
    public static List<String> near(Object time) {
        List<String> forms = own(time);
        if (TimeForms.instant(time) != null) {
            addShort(forms, MILLIS, 'T', "Z"); // strftime with %f
            if (time instanceof Stamp stamp && !isInUtc(stamp)) {
                own(local(stamp)).forEach(form -> add(forms, form));
            }
        } else if (time instanceof LocalDateTime local) {
            addShort(forms, SECONDS, 'T', "");
            add(forms, TimeForms.sortable(zoned(local)));
        }
        return forms;
    }

    /** Adds those of SQLite's functions, of imported files, and of other offsets. */
    public static List<String> all(Object time) {
        List<String> forms = near(time);
        Instant instant = TimeForms.instant(time);
        if (time instanceof LocalTime local && local.equals(local.withNano(0))) {
            add(forms, forms.get(0).substring(0, "00:00:00".length()));
        } else if (time instanceof OffsetTime withOffset) {
            OFFSETS.forEach(offset ->
                    add(forms, withOffset.withOffsetSameInstant(offset).toString()));
        } else if (time instanceof LocalDateTime local) {
            addShort(forms, SECONDS, ' ', "");
            addShort(forms, MILLIS, ' ', "");
            addDay(forms, local);
        } else if (time instanceof LocalDate day) {
            all(day.atStartOfDay()).forEach(form -> add(forms, form));
        } else if (instant != null) {
            addShort(forms, SECONDS, 'T', "Z");
            addShort(forms, MINUTES, 'T', "Z");
            addShort(forms, SECONDS, ' ', "");
            if (time instanceof Stamp stamp) {
                own(local(stamp)).forEach(form -> add(forms, form));
                addDay(forms, local(stamp));
            } else {
                addShort(forms, TimeForms.ZEROS.length(), 'T', "");
            }
            if (hasOffset(time) && instant.isAfter(FIRST) && instant.isBefore(LAST)) {
                OFFSETS.forEach(offset -> add(forms, instant.atOffset(offset).toString()));
            }
        }
        return forms;
    }

    /** Adds the start of the sortable form, if only zeros follow. */
    private static void addShort(List<String> forms, int length, char separator, String zone) {
        String sortable = forms.get(0);
        if (sortable.startsWith(TimeForms.ZEROS.substring(length), length) && sortable.charAt(MINUTES) == ':') {
            add(forms, sortable.substring(0, length).replace('T', separator) + zone);
        }
    }

    private static void addDay(List<String> forms, LocalDateTime time) {
        if (time.toLocalTime().equals(LocalTime.MIDNIGHT)) {
            own(time.toLocalDate()).forEach(form -> add(forms, form));
        }
    }

    private static void add(List<String> forms, String form) {
        if (!forms.contains(form)) {
            forms.add(form);
        }
    }

    /** A row with a zone is read as a local time of this process. */
    public static ZonedDateTime zoned(LocalDateTime time) {
        return time.atZone(ZoneId.systemDefault());
    }

    static LocalDateTime local(Stamp time) {
        return local(time.instant());
    }

    /** Returns the time in the zone of this process, or the last one that there is. */
    public static LocalDateTime local(Instant time) {
        return time.isAfter(zoned(LocalDateTime.MAX).toInstant())
                ? LocalDateTime.MAX
                : LocalDateTime.ofInstant(time, ZoneId.systemDefault());
    }

    /** Returns whether a time compares with all rows as its instant does. */
    static boolean isInUtc(Stamp time) {
        return ZoneId.systemDefault().getRules().getOffset(time.instant()).equals(ZoneOffset.UTC);
    }

    /** Returns the form of an instant for a date and time, or for the midnight of a date, in the zone of this process. */
    static String asInstant(Object time) {
        return TimeForms.sortable(dateTime(time) instanceof LocalDateTime local ? zoned(local) : time);
    }

    /** Returns the form of the instant that a row without a zone has in UTC, if it reads as this time. */
    static String asIfInUtc(Object time) {
        Object local = time instanceof Stamp stamp ? local(stamp) : dateTime(time);
        return TimeForms.sortable(local) + (local instanceof LocalDateTime ? "Z" : "");
    }

    private static Object dateTime(Object time) {
        return time instanceof LocalDate day ? day.atStartOfDay() : time;
    }

    /** Returns whether a time is after the year 9999, as an instant or as a local time. */
    static boolean isDistant(Object time) {
        Instant instant = TimeForms.instant(time);
        boolean late = instant == null
                ? dateTime(time) instanceof LocalDateTime local && local.getYear() >= LATE.getYear()
                : instant.isAfter(LATE.toInstant());
        return late && (asInstant(time).startsWith("Y") || asIfInUtc(time).startsWith("Y"));
    }

    /** Returns whether old rows of this type have their own offsets. */
    static boolean hasOffset(Object time) {
        return time instanceof OffsetDateTime || time instanceof ZonedDateTime;
    }
}
