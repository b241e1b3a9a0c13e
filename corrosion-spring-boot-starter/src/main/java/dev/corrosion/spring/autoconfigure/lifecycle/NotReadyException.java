package dev.corrosion.spring.autoconfigure.lifecycle;

import dev.corrosion.CorrosionException;

/** Thrown when the node has not joined the cluster or has not caught up within {@code corrosion.readiness.timeout}. */
public final class NotReadyException extends CorrosionException {

    private static final long serialVersionUID = 1L;

    public NotReadyException(String message) {
        super(message);
    }

    /** Returns the action for the failure analysis. */
    public String action() {
        return "Check that the seed nodes (corrosion.cluster.bootstrap) are running and reachable over UDP, that all nodes"
                + " have the same corrosion.security.secret and corrosion.cluster.id (refused connections are logged), and"
                + " that their clocks are synchronized. Increase corrosion.readiness.timeout if the node needs more time,"
                + " or set corrosion.readiness.fail-on-timeout=false, and no ready-nodes, to start without the other nodes.";
    }
}
