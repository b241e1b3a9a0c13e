package dev.corrosion.discovery.autoconfigure;

import dev.corrosion.discovery.catalog.LiveCatalog;
import dev.corrosion.spring.internal.NodeFollower;
import java.util.function.BooleanSupplier;

/**
 * Stops the catalogue with the node of a paused context, and reads it again before the restart goes on. The catalogue would
 * resume by itself, but in the background, so that the first lookups and health checks would find that of before the pause.
 */
final class CatalogLifecycle implements NodeFollower {

    private final LiveCatalog catalog;
    private final BooleanSupplier nodeStops;
    private volatile boolean running;

    /** @param nodeStops returns whether the present stop of the context is a pause, after which the streams must begin anew */
    CatalogLifecycle(LiveCatalog catalog, BooleanSupplier nodeStops) {
        this.catalog = catalog;
        this.nodeStops = nodeStops;
    }

    @Override
    public void start() {
        catalog.start();
        running = true;
    }

    @Override
    public void stop() {
        running = false;
        if (nodeStops.getAsBoolean()) {
            catalog.close();
        }
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    /** Starts after the node, and after the beans that pass on changes of the catalogue, so that they miss none. */
    @Override
    public int getPhase() {
        return Integer.MIN_VALUE + 1;
    }
}
