package dev.corrosion.crdt.replica;

import dev.corrosion.ActorId;
import dev.corrosion.crdt.SiteStamp;
import dev.corrosion.crdt.SumBase;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What a row was before a node recorded it again in a version of its own (G2, G5). The timestamp of those records holds
 * it, as {@code time/causal length/actor/version}, so all releases store it and pass it on.
 *
 * @param firstLength the causal length with which the row was inserted
 * @param insert the transaction that inserted the row, with the time of the new records; null if that is unknown
 */
public record RowHistory(long firstLength, @Nullable SiteStamp insert) {

    private static final Pattern TEXT =
            Pattern.compile("(-?[0-9]+)/([0-9]{1,18})(?:/([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})/([0-9]{1,18}))?"
                    + "(?:/r([0-9]{1,9}))?");

    /** Returns null if the timestamp holds no history. A timestamp may be any text (T1). */
    public static @Nullable RowHistory parse(String ts) {
        Matcher parts = match(ts);
        if (parts == null) {
            return null;
        }
        SiteStamp insert = parts.group(3) == null
                ? null
                : new SiteStamp(1, ActorId.parse(parts.group(3)), Long.parseLong(parts.group(4)), 0, parts.group(1));
        return new RowHistory(Long.parseLong(parts.group(2)), insert);
    }

    /** Returns the time in a timestamp, in milliseconds since 1970; 0 if it has none. */
    public static long millis(String ts) {
        int slash = ts.indexOf('/');
        Long time = Timestamp.of(slash < 0 ? ts : ts.substring(0, slash)).number();
        return time == null ? 0 : Math.max(0, time);
    }

    /** Returns how often a record with this timestamp has replaced one with the same causal length. */
    public static int repetitions(String ts) {
        Matcher parts = match(ts);
        return parts == null || parts.group(5) == null ? 0 : Integer.parseInt(parts.group(5));
    }

    private static @Nullable Matcher match(String ts) {
        Matcher parts = ts.indexOf('/') < 0 ? null : TEXT.matcher(SumBase.removeFrom(ts));
        return parts != null && parts.matches() ? parts : null;
    }

    /** Returns the timestamp that holds this history, and the number of {@link #repetitions}. */
    public String timestamp(long millis, int repetitions) {
        return millis + "/" + firstLength + (insert == null ? "" : "/" + insert.site() + "/" + insert.version())
                + (repetitions == 0 ? "" : "/r" + repetitions);
    }

    /** Returns the SQL for {@link #timestamp}, from SQL for the parts. */
    static String sql(String millis, String firstLength, ActorId actor, String version) {
        return millis + " || '/' || " + firstLength + " || '/" + actor + "/' || " + version;
    }
}
