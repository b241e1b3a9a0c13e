package dev.corrosion.spring.autoconfigure;

import org.springframework.boot.context.properties.bind.Binder;
import org.slf4j.LoggerFactory;
import org.slf4j.Logger;
import org.jspecify.annotations.Nullable;
import java.util.stream.Stream;
import java.util.Objects;
import java.util.List;
import java.nio.file.Path;
import java.net.InetSocketAddress;
import dev.corrosion.node.NodeProvider;
import dev.corrosion.internal.SeedRegistry;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Corrosion;
/** Opens the node of each application that has no {@link CorrosionOpener} of its own. */
record DefaultOpener(DevelopmentMode development) implements CorrosionOpener {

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
