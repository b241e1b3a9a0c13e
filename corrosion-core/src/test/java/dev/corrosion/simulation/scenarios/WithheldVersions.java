package dev.corrosion.simulation.scenarios;

import dev.corrosion.WriteResult;
import dev.corrosion.feature.Software;
import dev.corrosion.protocol.Wire;
import dev.corrosion.protocol.broadcast.Changes;
import dev.corrosion.protocol.broadcast.VersionId;
import dev.corrosion.protocol.broadcast.VersionPart;
import dev.corrosion.simulation.simulator.Delivery;
import dev.corrosion.simulation.simulator.PlantedBug;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** A network that removes some versions from all messages with changes. */
final class WithheldVersions implements PlantedBug {

    private final Set<VersionId> withheld = new HashSet<>();

    void add(WriteResult write) {
        withheld.add(new VersionId(write.actorId(), write.version()));
    }

    void clear() {
        withheld.clear();
    }

    @Override
    public byte[] payload(Delivery delivery) {
        if (!withheld.isEmpty() && Wire.decode(delivery.payload()) instanceof Changes changes) {
            List<VersionPart> parts = new ArrayList<>(changes.parts());
            parts.removeIf(part -> withheld.contains(new VersionId(part.actor(), part.version())));
            return Wire.encode(new Changes(parts), Software.current());
        }
        return delivery.payload();
    }
}
