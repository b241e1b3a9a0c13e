package dev.corrosion.crdt;

import dev.corrosion.ActorId;
import java.math.BigDecimal;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What one actor has added to a cell (rule N2). It travels and is stored as a cell of the same row, in a column that no table declares
 * (A2). So each release keeps it, passes it on, and drops it with the row.
 *
 * <p>An actor begins a new share in each run, which takes over the totals of its earlier ones. Two copies of a disk that run under one
 * actor ID thus never overwrite each other's increments.
 *
 * @param name the name of its column, in which the shares of an actor sort by their age
 * @param run tells the process that writes it from others with the same actor ID
 * @param inherited what it has taken over from earlier shares
 * @param total all increments, including the inherited ones
 * @param written the column version that its last increment gave the cell
 * @param lineage the last runs that it has taken over, see {@link RunTotals}
 */
public record Share(String name, SumBase base, long run, Total inherited, Total total, long written, String lineage) {

    /** Begins the name of each share. */
    public static final String PREFIX = "corrosion+";

    private static final int ACTOR_LENGTH = 22;
    private static final int ORDINAL_LENGTH = 12;

    /** Length of the end of a name, which tells the shares of a cell apart. */
    public static final int OWNER_LENGTH = ACTOR_LENGTH + ORDINAL_LENGTH;

    private static final int SUFFIX_LENGTH = 1 + OWNER_LENGTH;
    private static final int FIELDS = 7;

    /** A number of increments and their sum. */
    public record Total(long count, BigDecimal sum) {
        public static final Total NONE = new Total(0, BigDecimal.ZERO);

        public Total plus(Total other) {
            return new Total(count + other.count, sum.add(other.sum));
        }

        Total minus(Total other) {
            return new Total(count - other.count, sum.subtract(other.sum));
        }

        @Override
        public String toString() {
            return count + " " + sum.toPlainString();
        }
    }

    /** Returns whether the column of a change is a share. */
    public static boolean isShare(String name) {
        return name.startsWith(PREFIX) && name.length() > PREFIX.length() + SUFFIX_LENGTH;
    }

    /** Returns SQL for whether the name of a column is that of a share. */
    public static String isShareSql(String name) {
        return "(" + name + " GLOB '" + PREFIX + "*' AND length(" + name + ") > " + (PREFIX.length() + SUFFIX_LENGTH)
                + ")";
    }

    /** Returns the wire name of the column to which a share belongs. */
    public static String columnOf(String name) {
        return name.substring(PREFIX.length(), name.length() - SUFFIX_LENGTH);
    }

    /** Returns how the names of the shares of a column begin. */
    public static String prefix(String column) {
        return PREFIX + column + "/";
    }

    /** Returns how the names of the shares of an actor begin. */
    public static String prefix(String column, ActorId actor) {
        return prefix(column) + Base64.getUrlEncoder().withoutPadding().encodeToString(actor.bytes());
    }

    /** Returns null unless a parked cell is a share of this column. */
    public static @Nullable Share parse(String column, String name, @Nullable Object value) {
        String[] fields = value instanceof String text ? text.split(" ", FIELDS + 1) : new String[0];
        if (fields.length < FIELDS || name.length() != PREFIX.length() + column.length() + SUFFIX_LENGTH) {
            return null;
        }
        try {
            return new Share(
                    name,
                    SumBase.parse(fields[0]),
                    Long.parseLong(fields[1]),
                    new Total(Long.parseLong(fields[2]), SumBase.number(fields[3])),
                    new Total(Long.parseLong(fields[4]), SumBase.number(fields[5])),
                    Long.parseLong(fields[6]),
                    fields.length > FIELDS ? fields[FIELDS] : "");
        } catch (NumberFormatException e) {
            return null;
        }
    }

    /** Returns the name of a share from the prefix of its actor, and a number that grows with each of its shares. */
    public static String name(String prefix, long ordinal) {
        String digits = Long.toString(ordinal, Character.MAX_RADIX);
        return prefix + "0".repeat(Math.max(0, ORDINAL_LENGTH - digits.length())) + digits;
    }

    /**
     * Returns the share with which a run begins to add to a cell.
     *
     * @param prefix of the actor's names
     * @param earlier all shares of the actor in that cell, sorted by name
     */
    public static Share first(String prefix, SumBase base, long run, List<Share> earlier) {
        long last = earlier.isEmpty()
                ? -1
                : Long.parseLong(earlier.get(earlier.size() - 1).ordinal(), Character.MAX_RADIX);
        RunTotals runs = runs(counting(earlier, base));
        Total inherited = runs.total();
        return new Share(name(prefix, Math.max(run, last + 1)), base, run, inherited, inherited, 0, runs.lineage());
    }

    String ordinal() {
        return name.substring(name.length() - ORDINAL_LENGTH);
    }

    /** Returns those of the sorted shares of a cell that have this base, and that no later share has taken over. */
    public static List<Share> counting(List<Share> shares, SumBase base) {
        Deque<Share> counting = new ArrayDeque<>();
        for (Share share : shares) {
            if (share.base.equals(base)) {
                if (!counting.isEmpty() && counting.getLast().isOfSameActor(share)) {
                    RunTotals runs = RunTotals.of(share);
                    counting.removeIf(earlier -> earlier.isOfSameActor(share) && runs.includes(RunTotals.of(earlier)));
                }
                counting.add(share);
            }
        }
        return List.copyOf(counting);
    }

    /** Adds up the shares that are {@link #counting}. An actor has several only if its disk was copied; their common runs count once. */
    public static Total sum(List<Share> counting) {
        Total sum = Total.NONE;
        int from = 0;
        for (int i = 1; i <= counting.size(); i++) {
            Share first = counting.get(from);
            if (i == counting.size() || !first.isOfSameActor(counting.get(i))) {
                sum = sum.plus(
                        i - from == 1
                                ? first.total
                                : runs(counting.subList(from, i)).total());
                from = i;
            }
        }
        return sum;
    }

    private static RunTotals runs(List<Share> ofOneActor) {
        return ofOneActor.stream().map(RunTotals::of).reduce(RunTotals.NONE, RunTotals::with);
    }

    private boolean isOfSameActor(Share other) {
        return name.regionMatches(0, other.name, 0, name.length() - ORDINAL_LENGTH);
    }

    /** Returns this share after one more increment, which gives the cell this column version. */
    public Share plus(BigDecimal amount, long colVersion) {
        return new Share(name, base, run, inherited, total.plus(new Total(1, amount)), colVersion, lineage);
    }

    /** Returns the value of its cell. */
    public String value() {
        return base + " " + run + " " + inherited + " " + total + " " + written
                + (lineage.isEmpty() ? "" : " " + lineage);
    }
}
