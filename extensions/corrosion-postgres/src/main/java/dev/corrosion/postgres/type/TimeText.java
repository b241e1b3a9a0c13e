package dev.corrosion.postgres.type;

import java.time.LocalDate;
import java.time.LocalTime;

/** Writes dates and times as PostgreSQL does with {@code DateStyle} ISO. */
final class TimeText {

    private static final int MAX_YEAR = 9999;

    private TimeText() {}

    static void write(LocalDate date, PgBuffer out) {
        int year = date.getYear();
        if (year > MAX_YEAR) {
            out.writeDigits(year);
        } else {
            out.writePadded(year > 0 ? year : 1 - year, 4);
        }
        out.writeByte('-').writePadded(date.getMonthValue(), 2).writeByte('-').writePadded(date.getDayOfMonth(), 2);
    }

    /** Writes a time with as many digits as it needs. */
    static void write(LocalTime time, PgBuffer out) {
        out.writePadded(time.getHour(), 2).writeByte(':').writePadded(time.getMinute(), 2);
        out.writeByte(':').writePadded(time.getSecond(), 2);
        int nanos = time.getNano();
        if (nanos > 0) {
            int digits = 9;
            while (nanos % 10 == 0) {
                nanos /= 10;
                digits--;
            }
            out.writeByte('.').writePadded(nanos, digits);
        }
    }
}
