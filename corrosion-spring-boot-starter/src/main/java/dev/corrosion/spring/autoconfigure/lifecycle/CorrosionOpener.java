package dev.corrosion.spring.autoconfigure.lifecycle;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.internal.SeedRegistry;
import dev.corrosion.node.NodeProvider;

/**
 * Strategy for opening the node of the application. A bean of this type replaces {@link Corrosion#open}, for example in
 * tests, to connect nodes in memory.
 */
@FunctionalInterface
public interface CorrosionOpener {

    /**
     * Opens the node. Called each time the application context is started, after the previous node has been closed.
     *
     * @see Corrosion#open(CorrosionOptions)
     */
    Corrosion open(CorrosionOptions options);

    /** Opens the node of a named database, which finds its peers in a registry. */
    default Corrosion openNamed(String database, CorrosionOptions options, SeedRegistry holders) {
        return new NodeProvider().open(options, holders);
    }
}
