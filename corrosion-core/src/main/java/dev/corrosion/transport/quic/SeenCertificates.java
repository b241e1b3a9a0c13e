package dev.corrosion.transport.quic;

import dev.corrosion.ActorId;
import dev.corrosion.NodeStatus;
import dev.corrosion.internal.BoundedMap;
import dev.corrosion.transport.identity.CertificateFacts;
import java.security.cert.X509Certificate;
import java.util.Map;

/** Certificate on the link that was last chosen for each actor. Written by the event loop, read by any thread. */
final class SeenCertificates {

    /** Maximum number of actors. The oldest entries are removed first. */
    static final int MAX_ACTORS = 4096;

    private final Map<ActorId, NodeStatus.Certificate> seen = BoundedMap.fifo(MAX_ACTORS);

    synchronized void put(ActorId actor, X509Certificate certificate) {
        seen.remove(actor);
        seen.put(actor, CertificateFacts.of(certificate));
    }

    synchronized Map<ActorId, NodeStatus.Certificate> snapshot() {
        return Map.copyOf(seen);
    }
}
