package dev.corrosion.config;

import dev.corrosion.CorrosionException;

/** Thrown when a node without a local copy of the configuration did not receive one from a peer. */
public final class NoFirstCopyException extends CorrosionException {

    NoFirstCopyException(String message) {
        super(message);
    }

    String action() {
        return "Start one of the seed nodes (corrosion.cluster.bootstrap), increase corrosion.config.first-sync-timeout, or"
                + " import optional:corrosion: to start without the configuration and apply it when it is received.";
    }
}
