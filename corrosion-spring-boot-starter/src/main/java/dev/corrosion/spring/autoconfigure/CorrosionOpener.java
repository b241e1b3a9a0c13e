package dev.corrosion.spring.autoconfigure;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Internal;

/**
 * Strategy for opening the node of the application. A bean of this type replaces {@link Corrosion#open}, for example in
 * tests, to connect nodes in memory.
 */
@FunctionalInterface
@Internal
public interface CorrosionOpener {

    /**
     * Opens the node. Called each time the application context is started, after the previous node has been closed.
     *
     * @see Corrosion#open(CorrosionOptions)
     */
    Corrosion open(CorrosionOptions options);
}
