package dev.corrosion.protocol.sync;

import dev.corrosion.ActorId;
import dev.corrosion.ledger.RangeSet;
import dev.corrosion.protocol.message.Message;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * Tells a neighbour in the same region which versions the sender is fetching, so that the neighbour does not fetch them from another region.
 *
 * @param versions empty when the fetch has ended
 */
public record FetchNotice(Map<ActorId, RangeSet> versions) implements Message {

    public FetchNotice {
        versions = Collections.unmodifiableMap(new TreeMap<>(versions));
    }
}
