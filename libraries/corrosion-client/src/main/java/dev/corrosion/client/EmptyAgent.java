package dev.corrosion.client;

import dev.corrosion.ActorId;
import dev.corrosion.NodeActivity;
import dev.corrosion.NodeStatus;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** What {@link CorrosionClient#unconnected} has in place of an agent. */
final class EmptyAgent {

    private static final Duration AT_ONCE = Duration.ofMillis(1);

    /** Nothing connects to this address. */
    static final ClientOptions OPTIONS =
            ClientOptions.of(List.of("http://none.invalid:1")).withTimeouts(AT_ONCE, AT_ONCE);

    static final NodeStatus STATUS = new NodeStatus(
            new ActorId(new UUID(0, 0)),
            "none",
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            Instant.EPOCH,
            Path.of(""),
            0,
            "none",
            List.of(),
            List.of(),
            Map.of(),
            List.of(),
            Map.of(),
            List.of(),
            List.of(),
            List.of(),
            NodeActivity.NONE,
            NodeStatus.Certificates.NONE,
            NodeStatus.UNKNOWN_SOFTWARE);

    private EmptyAgent() {}
}
