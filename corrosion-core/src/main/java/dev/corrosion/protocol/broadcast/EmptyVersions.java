package dev.corrosion.protocol.broadcast;

import dev.corrosion.ActorId;
import dev.corrosion.ledger.VersionRange;
import dev.corrosion.protocol.message.Message;
import java.util.List;

/** Versions without changes, because later versions have overwritten all of them. */
public record EmptyVersions(ActorId actor, List<VersionRange> ranges) implements Message {

    public EmptyVersions {
        ranges = List.copyOf(ranges);
    }
}
