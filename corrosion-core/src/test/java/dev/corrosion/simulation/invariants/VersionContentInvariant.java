package dev.corrosion.simulation.invariants;

import dev.corrosion.ActorId;
import dev.corrosion.crdt.Change;
import dev.corrosion.crdt.SumBase;
import dev.corrosion.protocol.Wire;
import dev.corrosion.protocol.broadcast.Changes;
import dev.corrosion.protocol.broadcast.VersionPart;
import dev.corrosion.protocol.message.Message;
import dev.corrosion.simulation.simulator.Delivery;
import dev.corrosion.simulation.simulator.Invariant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/**
 * I4: a version of an actor has one content for ever, whichever node sends it. The sentinel of a recreated row is an
 * exception: a node that receives a cell of the new row first creates a sentinel in its place (rule M11). So is a sum that a merge has calculated, which has the record of a share (N4).
 */
public final class VersionContentInvariant implements Invariant {

    private record Place(ActorId actor, long version, long seq) {}

    private final Map<Place, Change> received = new HashMap<>();

    @Override
    public void delivered(Delivery delivery) {
        if (delivery.kind() != Delivery.Kind.FRAME && delivery.kind() != Delivery.Kind.ANSWER) {
            return;
        }
        Message message = Wire.decode(delivery.payload());
        if (message instanceof Changes changes) {
            for (VersionPart part : changes.parts()) {
                part.changes().stream()
                        .filter(change -> !change.isSentinel() && !isCalculated(change))
                        .forEach(change -> check(part, change));
            }
        }
    }

    private static boolean isCalculated(Change change) {
        SumBase base = SumBase.of(change.ts());
        return base != null && base.isCalculated(change.colVersion());
    }

    private void check(VersionPart part, Change change) {
        Change before = received.putIfAbsent(new Place(part.actor(), part.version(), change.seq()), change);
        if (before != null && !isSame(before, change)) {
            throw new AssertionError("two changes have one place: " + before + " and " + change);
        }
    }

    /** Compares everything except the causal length of the row, which is the one at the time of reading. */
    private static boolean isSame(Change one, Change other) {
        return one.table().equals(other.table())
                && Arrays.equals(one.pk(), other.pk())
                && one.cid().equals(other.cid())
                && Objects.deepEquals(one.val(), other.val())
                && one.colVersion() == other.colVersion()
                && one.ts().equals(other.ts());
    }
}
