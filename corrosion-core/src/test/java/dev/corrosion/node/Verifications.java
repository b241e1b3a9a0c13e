package dev.corrosion.node;

import dev.corrosion.Corrosion;
import dev.corrosion.NodeStatus;
import dev.corrosion.protocol.membership.MemberRecord;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Compares the rows of two nodes. */
final class Verifications {

    private Verifications() {}

    /** Waits for the result; fails if the other node is not a present member. */
    static List<NodeStatus.Verification> run(Corrosion asker, Corrosion other) {
        CorrosionNode node = (CorrosionNode) asker;
        MemberRecord peer = node.parts().membership().members().stream()
                .filter(member -> member.id().equals(other.actorId()) && member.isPresent())
                .findFirst()
                .orElseThrow();
        return node.verifier().verify(peer).orTimeout(2, TimeUnit.MINUTES).join();
    }
}
