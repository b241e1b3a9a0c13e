package dev.corrosion.spring.autoconfigure.lifecycle;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.NodeStatus;
import dev.corrosion.internal.BuildVersion;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens the node and logs a summary of its configuration. */
public final class NodeOpener {

    private static final Logger log = LoggerFactory.getLogger(NodeOpener.class);

    private NodeOpener() {}

    public static Corrosion open(CorrosionOptions options, CorrosionOpener opener) {
        log.info("Starting Corrosion {}", BuildVersion.seenBy(NodeOpener.class));
        Corrosion corrosion = opener.open(options);
        if (log.isInfoEnabled()) {
            log.info(describe(corrosion.status(), options.cluster().bootstrap()));
        }
        return corrosion;
    }

    private static String describe(NodeStatus status, List<String> bootstrap) {
        String seedNodes = bootstrap.isEmpty() ? "none (corrosion.cluster.bootstrap is empty)" : bootstrap.toString();
        return "Corrosion node '" + status.name() + "' (" + status.actorId().shortId() + ") started on "
                + hostAndPort(status) + ", seed nodes: " + seedNodes + ", database: " + status.database()
                + ", security: " + status.security();
    }

    private static String hostAndPort(NodeStatus status) {
        return status.address().getHostString() + ":" + status.address().getPort();
    }
}
