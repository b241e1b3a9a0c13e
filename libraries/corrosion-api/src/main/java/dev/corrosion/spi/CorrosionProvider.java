package dev.corrosion.spi;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.SchemaPlan;

/** Opens nodes. Found with {@link java.util.ServiceLoader}. */
public interface CorrosionProvider {

    /**
     * Opens a node, or throws and leaves nothing running.
     *
     * @see Corrosion#open(CorrosionOptions)
     */
    Corrosion open(CorrosionOptions options);

    /**
     * Loads everything that the first call of {@link #open} needs.
     *
     * @see Corrosion#preload()
     */
    void preload();

    /**
     * Like {@link #preload()}, and computes what depends on the options.
     *
     * @see Corrosion#preload(CorrosionOptions)
     */
    default void preload(CorrosionOptions options) {
        preload();
    }

    /**
     * Compares the declared schema with the database without changing it.
     *
     * @see Corrosion#plan(CorrosionOptions)
     */
    SchemaPlan plan(CorrosionOptions options);
}
