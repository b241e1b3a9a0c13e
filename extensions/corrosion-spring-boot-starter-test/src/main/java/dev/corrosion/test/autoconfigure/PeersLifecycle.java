package dev.corrosion.test.autoconfigure;

import dev.corrosion.test.TestCluster;
import org.springframework.context.SmartLifecycle;

/**
 * Stops the peers while the application context is paused in the test context cache. They are started again when the
 * application opens its node, which provides their options.
 */
final class PeersLifecycle implements SmartLifecycle {

    private final TestCluster cluster;
    private volatile boolean running;

    PeersLifecycle(TestCluster cluster) {
        this.cluster = cluster;
    }

    @Override
    public void start() {
        running = true;
    }

    @Override
    public void stop() {
        running = false;
        cluster.pause();
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    /** Stops before the node of the application, which is the last to stop. */
    @Override
    public int getPhase() {
        return Integer.MIN_VALUE + 1;
    }
}
