package dev.corrosion.postgres.type;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Time zones as PostgreSQL understands them. */
public final class TimeZones {

    private static final Pattern HOURS = Pattern.compile("[+-]?\\d{1,2}(\\.\\d+)?");

    /** Offset as of POSIX, which counts westwards: GMT-2 is two hours ahead of UTC. */
    private static final Pattern POSIX =
            Pattern.compile("(?:[A-Za-z]{3,}|<[\\w:+-]+>)?([+-]?)(\\d{1,2})(?::([0-5]\\d))?");

    private static final Map<String, String> ALIASES = Map.of("EST", "-05", "MST", "-07", "HST", "-10");
    private static final Map<String, String> NAMES = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

    static {
        ZoneId.getAvailableZoneIds().forEach(name -> NAMES.put(name, name));
        ALIASES.keySet().forEach(name -> NAMES.put(name, name));
    }

    private TimeZones() {}

    /** Returns the zone for a value of the setting TimeZone: an offset if it has always had the same. */
    public static ZoneId named(String name) {
        Matcher posix = POSIX.matcher(name);
        try {
            if (NAMES.containsKey(name)) {
                return ZoneId.of(NAMES.get(name), ALIASES).normalized();
            } else if (HOURS.matcher(name).matches()) {
                return ZoneOffset.ofTotalSeconds((int) (Double.parseDouble(name) * 3600));
            } else if (posix.matches()) {
                int minutes = 60 * Integer.parseInt(posix.group(2))
                        + (posix.group(3) == null ? 0 : Integer.parseInt(posix.group(3)));
                return ZoneOffset.ofTotalSeconds(minutes * (posix.group(1).equals("-") ? 60 : -60));
            }
        } catch (DateTimeException e) {
            throw new PgException("22023", "the time zone \"" + name + "\" is more than 18 hours from UTC");
        }
        throw new PgException(
                "22023", "unknown time zone \"" + Codec.excerpt(name) + "\"; use a name like Europe/Berlin");
    }

    /** Returns the spelling of a zone that is reported to clients. */
    public static String spelling(String name) {
        ZoneId zone = named(name);
        if (!HOURS.matcher(name).matches()) {
            return NAMES.getOrDefault(name, name.toUpperCase(Locale.ROOT));
        }
        String east = text((ZoneOffset) zone);
        return "<" + east + ">" + (east.startsWith("-") ? "+" : "-") + east.substring(1);
    }

    /** Returns the instant of a local time: the later one if a change of the clocks has repeated or skipped it. */
    public static Instant instant(LocalDateTime time, ZoneId zone) {
        return time.atZone(zone).withLaterOffsetAtOverlap().toInstant();
    }

    static String text(ZoneOffset offset) {
        int seconds = offset.getTotalSeconds();
        return seconds == 0 ? "+00" : seconds % 3600 == 0 ? offset.getId().substring(0, 3) : offset.getId();
    }
}
