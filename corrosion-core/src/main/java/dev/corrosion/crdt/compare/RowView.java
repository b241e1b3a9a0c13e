package dev.corrosion.crdt.compare;

import dev.corrosion.ActorId;
import dev.corrosion.crdt.RowState;
import dev.corrosion.crdt.SiteStamp;
import dev.corrosion.ledger.ActorVersions;
import java.util.Map;

/**
 * A row as read by a node.
 *
 * @param row content of the row
 * @param holds versions that the node had at the latest when it read the row
 */
public record RowView(RowState row, Map<ActorId, ActorVersions> holds) {

    boolean holds(SiteStamp stamp) {
        return holds.getOrDefault(stamp.site(), ActorVersions.NONE).contains(stamp.version());
    }

    /** Returns whether table and records agree, and no record belongs to a version that the node does not have. */
    boolean isSound() {
        return hasSoundRecord() && row.present() == row.lives();
    }

    /** Returns whether the node can have the record of the row itself. */
    boolean hasSoundRecord() {
        SiteStamp sentinel = row.sentinel();
        return row.regular() && (row.lives() || sentinel == null || holds(sentinel));
    }
}
