package dev.corrosion.crdt.replica;

import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;

/**
 * Record of a cell or of the existence of a row, as stored in this database.
 *
 * @param colVersion number of writes, or the time of the last one (W1); for a row, its causal length
 * @param actor number of the actor of the last write
 * @param version version of that actor
 * @param seq position in that version
 * @param ts time of the write, which decides between inserts (W6)
 */
record Stamp(long colVersion, long actor, long version, long seq, Timestamp ts) {

    /** Number of columns in the tables. */
    static final int COLUMNS = 5;

    static Stamp read(ResultSet rows, int column) throws SQLException {
        return new Stamp(
                rows.getLong(column),
                rows.getLong(column + 1),
                rows.getLong(column + 2),
                rows.getLong(column + 3),
                Timestamp.read(rows, column + 4));
    }

    void bind(PreparedStatement statement, int index) throws SQLException {
        statement.setLong(index, colVersion);
        statement.setLong(index + 1, actor);
        statement.setLong(index + 2, version);
        statement.setLong(index + 3, seq);
        ts.bind(statement, index + 4);
    }

    Stamp withColVersion(long colVersion) {
        return new Stamp(colVersion, actor, version, seq, ts);
    }

    /** Returns the record written together with this one, this many seqs later. */
    Stamp plus(long seqs) {
        return new Stamp(colVersion, actor, version, seq + seqs, ts);
    }

    boolean isOfEarlierVersion(Stamp other) {
        return (actor != other.actor || version != other.version) && isBefore(other);
    }

    /** Returns whether this was written first. Between actors only their clocks can tell. */
    boolean isBefore(Stamp other) {
        if (actor == other.actor) {
            return version == other.version ? seq < other.seq : version < other.version;
        }
        Long time = ts.time();
        Long otherTime = other.ts.time();
        return time != null && otherTime != null && time < otherTime;
    }
}
