package dev.corrosion.crdt;

import java.math.BigDecimal;
import org.jspecify.annotations.Nullable;

/**
 * The assignment or insert on which increments build (rule N1). The timestamp of an incremented cell ends with it, as in {@code
 * 1767225600000/+2:1000}, so all releases store it and pass it on.
 *
 * @param colVersion that of the assignment, or {@link #INSERTED}
 * @param value the value that the assignment has stored
 */
public record SumBase(long colVersion, BigDecimal value) implements Comparable<SumBase> {

    /**
     * The column version of the base of all inserts, so that two inserts of one value are one base. It is not 1, since an insert may be
     * recorded again with 2 (N7).
     */
    public static final long INSERTED = 2;

    /** No sum of REALs has more digits. */
    private static final int MAX_NUMBER_LENGTH = 800;

    private static final String MARK = "/+";

    public SumBase {
        value = value.stripTrailingZeros();
    }

    /** Returns the base of the first increment of a cell that has this column version and value. */
    public static SumBase after(long colVersion, BigDecimal value) {
        return new SumBase(Math.max(colVersion, INSERTED), value);
    }

    /** Returns the base in the timestamp of a cell; null if its last write was no increment. */
    public static @Nullable SumBase of(String ts) {
        int mark = ts.indexOf(MARK);
        try {
            return mark < 0 ? null : parse(ts.substring(mark + MARK.length()));
        } catch (NumberFormatException e) {
            return null; // a timestamp may be any text (T1)
        }
    }

    /** Reads what {@link #toString} returns, or throws a {@link NumberFormatException}. */
    static SumBase parse(String text) {
        int colon = text.indexOf(':');
        return new SumBase(Long.parseLong(text, 0, Math.max(colon, 0), 10), number(text.substring(colon + 1)));
    }

    /** Refuses an exponent, which could make an addition take any time and memory. */
    static BigDecimal number(String text) {
        if (text.length() > MAX_NUMBER_LENGTH || text.indexOf('e') >= 0 || text.indexOf('E') >= 0) {
            throw new NumberFormatException("not the digits of a sum");
        }
        return new BigDecimal(text);
    }

    /** Returns a timestamp without its base. */
    public static String removeFrom(String ts) {
        int mark = ts.indexOf(MARK);
        return mark < 0 ? ts : ts.substring(0, mark);
    }

    /** Returns SQL for the end of a timestamp that names its base, or else for an empty text. */
    public static String sql(String ts) {
        String mark = "instr(" + ts + ", '" + MARK + "')";
        return "iif(" + mark + ", substr(" + ts + ", " + mark + "), '')";
    }

    /** Returns a timestamp with this base. */
    public String addTo(String ts) {
        return removeFrom(ts) + MARK + this;
    }

    /** Returns the column version that a writer gives a cell with this many increments. */
    public long written(long increments) {
        return colVersion + 2 * increments;
    }

    /** Returns the column version of a sum that a merge has calculated. It loses to the same sum from a writer. */
    public long calculated(long increments) {
        return written(increments) - 1;
    }

    /** Returns whether the column version of a cell with this base is a {@link #calculated} one. */
    public boolean isCalculated(long ofCell) {
        return ofCell != written(increments(ofCell));
    }

    /** Returns the number of increments in a cell with this base. */
    public long increments(long ofCell) {
        return (ofCell - colVersion + 1) / 2;
    }

    @Override
    public int compareTo(SumBase other) {
        return colVersion == other.colVersion
                ? value.compareTo(other.value)
                : Long.compare(colVersion, other.colVersion);
    }

    @Override
    public String toString() {
        return colVersion + ":" + value.toPlainString();
    }
}
