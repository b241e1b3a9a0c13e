package dev.corrosion.faults;

import static java.util.Objects.requireNonNull;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.SchemaPlan;
import dev.corrosion.node.NodeProvider;
import dev.corrosion.spi.CorrosionProvider;
import dev.corrosion.test.network.InMemoryNetwork;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Opens the nodes below certain directories on an in-memory network, and all others as usual. It is a service of the class path,
 * because a bean would not apply to the node that reads the configuration before the beans exist.
 */
public final class InMemoryNodes implements CorrosionProvider {

    /** The network of the nodes below each directory. */
    static final Map<Path, InMemoryNetwork> NETWORKS = new ConcurrentHashMap<>();

    private final NodeProvider usual = new NodeProvider();

    static InetSocketAddress address(int port) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }

    @Override
    public Corrosion open(CorrosionOptions options) {
        return NETWORKS.entrySet().stream()
                .filter(entry -> options.database().startsWith(entry.getKey()))
                .map(entry -> new NodeProvider((opened, self) -> entry.getValue()
                        .open(self, address(requireNonNull(opened.cluster().port())), () -> {})))
                .findAny()
                .orElse(usual)
                .open(options);
    }

    @Override
    public void preload() {
        usual.preload();
    }

    @Override
    public void preload(CorrosionOptions options) {
        usual.preload(options);
    }

    @Override
    public SchemaPlan plan(CorrosionOptions options) {
        return usual.plan(options);
    }
}
