package dev.corrosion.crdt;

import dev.corrosion.ActorId;

/**
 * Record of a cell or of the existence of a row, in a form that is the same on every node.
 *
 * @param colVersion number of writes; for a row, its causal length
 * @param site actor of the last write
 * @param version version of that actor
 * @param seq position in that version
 * @param ts time by the actor's clock; it may also hold the history of the row (T1)
 */
public record SiteStamp(long colVersion, ActorId site, long version, long seq, String ts) {

    public SiteStamp withColVersion(long colVersion) {
        return new SiteStamp(colVersion, site, version, seq, ts);
    }

    /** Returns the record written together with this one, this many seqs later. */
    public SiteStamp plus(long seqs) {
        return new SiteStamp(colVersion, site, version, seq + seqs, ts);
    }
}
