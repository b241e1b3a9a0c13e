package dev.corrosion.crdt;

import dev.corrosion.ActorId;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Change of one cell of a row, or, with {@link #SENTINEL}, of the existence of the row.
 *
 * @param table name of the replicated table
 * @param pk packed primary key ({@link PackedKey})
 * @param cid wire name of the column, or {@link #SENTINEL}
 * @param val value: null, Long, Double, String or byte[]; null for the sentinel
 * @param colVersion number of writes to the cell; for the sentinel, the causal length it set
 * @param dbVersion version of the actor to which the change belongs
 * @param site actor that made the change
 * @param cl causal length of the row when the change was read: odd if the row exists, even if it is deleted
 * @param seq position within the version
 * @param ts time of the change by the actor's clock; it may also hold the history of the row (T1)
 */
@SuppressWarnings("ArrayRecordComponent") // compared by content; not wrapped, since there are millions
public record Change(
        String table,
        byte[] pk,
        String cid,
        @Nullable Object val,
        long colVersion,
        long dbVersion,
        ActorId site,
        long cl,
        long seq,
        String ts) {

    /** Used instead of a column name for changes of the existence of a row. */
    public static final String SENTINEL = "-1";

    /** Generous estimate of the size of all numbers of a change. */
    private static final int FIXED_BYTES = 64;

    public boolean isSentinel() {
        return cid.equals(SENTINEL);
    }

    public boolean isOfSameRow(Change other) {
        return table.equals(other.table) && Arrays.equals(pk, other.pk);
    }

    public SiteStamp stamp() {
        return new SiteStamp(colVersion, site, dbVersion, seq, ts);
    }

    /** Returns this change with the key of another change of its row. A key may be so large that a copy for each column fills the heap. */
    public Change sharingKeyWith(Change other) {
        return new Change(table, other.pk, cid, val, colVersion, dbVersion, site, cl, seq, ts);
    }

    /** Returns the sentinel that this change of a cell implies. */
    public Change asSentinel() {
        return new Change(table, pk, SENTINEL, null, cl, dbVersion, site, cl, seq, ts);
    }

    /** Returns the approximate size when sent or stored, at least the size of key and value. */
    public int estimatedBytes() {
        return FIXED_BYTES + table.length() + pk.length + cid.length() + ts.length() + valueBytes(val);
    }

    public static int valueBytes(@Nullable Object value) {
        if (value instanceof String text) {
            return Utf8.length(text);
        }
        return value instanceof byte[] bytes ? bytes.length : Long.BYTES;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Change change
                && table.equals(change.table)
                && Arrays.equals(pk, change.pk)
                && cid.equals(change.cid)
                && Objects.deepEquals(val, change.val)
                && colVersion == change.colVersion
                && dbVersion == change.dbVersion
                && site.equals(change.site)
                && cl == change.cl
                && seq == change.seq
                && ts.equals(change.ts);
    }

    @Override
    public int hashCode() {
        return Objects.hash(table, Arrays.hashCode(pk), cid, dbVersion, site, seq);
    }

    @Override
    public String toString() {
        String value = val instanceof byte[] bytes ? "blob of " + bytes.length : String.valueOf(val);
        return table + "[" + describeKey() + "]." + cid + " = " + value + " (cv " + colVersion + ", v " + dbVersion
                + " of " + site.shortId() + ", cl " + cl + ", seq " + seq + ")";
    }

    private String describeKey() {
        try {
            return PackedKey.unpack(pk).toString();
        } catch (IllegalArgumentException e) {
            return "malformed key";
        }
    }
}
