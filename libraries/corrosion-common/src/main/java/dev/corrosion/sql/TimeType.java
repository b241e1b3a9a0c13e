package dev.corrosion.sql;

import java.sql.Types;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The declared types of dates and times. */
public enum TimeType {
    DATE(Types.DATE),
    TIME(Types.TIME),
    TIMESTAMP(Types.TIMESTAMP);

    private static final Pattern DECLARED = Pattern.compile("(?i)(?:(DATETIME|TIMESTAMP)|(DATE)|TIME)(?:TZ)?\\b");

    private final int jdbcType;

    TimeType(int jdbcType) {
        this.jdbcType = jdbcType;
    }

    /** Returns null for any other type. */
    public static @Nullable TimeType of(String declared) {
        Matcher type = DECLARED.matcher(declared);
        return !type.lookingAt() ? null : type.group(1) != null ? TIMESTAMP : type.group(2) != null ? DATE : TIME;
    }

    /** Returns the type of a value that has either of two; null if there is none. */
    public static @Nullable TimeType either(@Nullable TimeType one, @Nullable TimeType other) {
        if (one == other) {
            return one;
        }
        return one == null || other == null || one == TIME || other == TIME ? null : TIMESTAMP;
    }

    public int jdbcType() {
        return jdbcType;
    }
}
