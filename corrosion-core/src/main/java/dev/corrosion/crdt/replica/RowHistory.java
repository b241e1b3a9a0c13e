package dev.corrosion.crdt.replica;

import dev.corrosion.ActorId;
import dev.corrosion.crdt.replica.RowLookup.Origin;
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
public record RowHistory(long firstLength, @Nullable Origin insert) {

    private static final Pattern TEXT = Pattern.compile(
            "(-?[0-9]+)/([0-9]{1,18})(?:/([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})/([0-9]{1,18}))?");

    /** Returns null if the timestamp holds no history. A timestamp may be any text (T1). */
    public static @Nullable RowHistory parse(String ts) {
        Matcher parts = ts.indexOf('/') < 0 ? null : TEXT.matcher(ts);
        if (parts == null || !parts.matches()) {
            return null;
        }
        Origin insert = parts.group(3) == null
                ? null
                : new Origin(ActorId.parse(parts.group(3)), Long.parseLong(parts.group(4)), parts.group(1));
        return new RowHistory(Long.parseLong(parts.group(2)), insert);
    }

    /** Returns the time in a timestamp, in milliseconds since 1970; 0 if it has none. */
    public static long millis(String ts) {
        String time = ts.split("/", 2)[0];
        return time.matches("[0-9]{1,18}") ? Long.parseLong(time) : 0;
    }

    public String timestamp(long millis) {
        return millis + "/" + firstLength + (insert == null ? "" : "/" + insert.actor() + "/" + insert.version());
    }

    /** Returns the SQL for {@link #timestamp}, from SQL for the parts. */
    static String sql(String millis, String firstLength, ActorId actor, String version) {
        return millis + " || '/' || " + firstLength + " || '/" + actor + "/' || " + version;
    }
}
