package dev.corrosion.transport;

import dev.corrosion.ActorId;
import dev.corrosion.feature.Feature;
import dev.corrosion.feature.Software;
import java.net.InetSocketAddress;

/**
 * The node at the other end of a link.
 *
 * @param actorId actor ID from its certificate or, if the certificate has none, as announced by the peer
 * @param address announced listening address, used for logs and for messages to the peer
 * @param credentials attributes from its certificate
 * @param software announced software
 */
public record Peer(ActorId actorId, InetSocketAddress address, Credentials credentials, Software software) {

    /** Returns whether the peer understands messages and fields of this feature. */
    public boolean understands(Feature feature) {
        return software.understands(feature);
    }
}
