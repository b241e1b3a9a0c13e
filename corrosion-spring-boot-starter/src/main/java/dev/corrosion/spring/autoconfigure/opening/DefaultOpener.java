package dev.corrosion.spring.autoconfigure.opening;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.internal.SeedRegistry;
import dev.corrosion.node.NodeProvider;
import dev.corrosion.spring.autoconfigure.lifecycle.CorrosionOpener;
import java.net.InetSocketAddress;
import java.util.List;

/** Opens the node of each application that has no {@link CorrosionOpener} of its own. */
public record DefaultOpener(DevelopmentMode development) implements CorrosionOpener {

    @Override
    public Corrosion open(CorrosionOptions options) {
        if (development.hasCompleted(options)) {
            return development.open(options);
        }
        if (DataDirectories.isShared(options.database())
                && options.cluster().bootstrap().isEmpty()) {
            // With an empty registry, the node does not return to the members that it met in development mode.
            return new NodeProvider().open(options, new Nobody());
        }
        return Corrosion.open(options);
    }

    /** Registry of a node that runs alone. It needs no temporary directory. */
    private static final class Nobody implements SeedRegistry {

        @Override
        public void register(InetSocketAddress address) {}

        @Override
        public List<InetSocketAddress> addresses() {
            return List.of();
        }

        @Override
        public void close() {}
    }
}
