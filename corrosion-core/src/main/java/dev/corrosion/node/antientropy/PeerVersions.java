package dev.corrosion.node.antientropy;

import dev.corrosion.ActorId;
import dev.corrosion.ledger.ActorVersions;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The versions that a peer had in a comparison.
 *
 * @param ledger null if the tombstone horizons differ, so that the ledgers were not compared
 */
public record PeerVersions(@Nullable Function<ActorId, ActorVersions> ledger) {

    /** Returns how many of these versions the peer lacked; empty if that is unknown. */
    public OptionalLong missing(Map<ActorId, ActorVersions> versions) {
        Function<ActorId, ActorVersions> theirs = ledger;
        return theirs == null
                ? OptionalLong.empty()
                : OptionalLong.of(versions.entrySet().stream()
                        .mapToLong(mine -> mine.getValue()
                                .missingAt(theirs.apply(mine.getKey()))
                                .size())
                        .sum());
    }
}
