package dev.corrosion.test;

import dev.corrosion.CorrosionOptions;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Builder for {@link TestCluster}. Not thread-safe. */
public final class TestClusterBuilder {

    private final int nodes;
    private final boolean aroundApplication;
    private final List<String> schema = new ArrayList<>();
    private final List<Consumer<CorrosionOptions.Builder>> customizers = new ArrayList<>();
    private @Nullable Long seed;

    TestClusterBuilder(int nodes, boolean aroundApplication) {
        if (nodes < 1 || nodes > TestCluster.MAX_NODES) {
            throw new IllegalArgumentException("A test cluster must have 1 to " + TestCluster.MAX_NODES + " nodes, not "
                    + nodes + "; use the simulation of corrosion-core for larger ones");
        }
        this.nodes = nodes;
        this.aroundApplication = aroundApplication;
    }

    /** Adds SQL statements to the schema of all nodes. */
    public TestClusterBuilder schema(String sql) {
        schema.add(sql);
        return this;
    }

    /**
     * Customizes the options of all nodes, after the defaults for tests have been applied, for example to set longer
     * intervals or limits. The cluster sets the directory, address and seed nodes itself.
     */
    public TestClusterBuilder options(Consumer<CorrosionOptions.Builder> customizer) {
        customizers.add(customizer);
        return this;
    }

    /**
     * Sets the random seed. Default: the system property {@value TestCluster#SEED_PROPERTY}, otherwise a random one.
     */
    public TestClusterBuilder seed(long seed) {
        this.seed = seed;
        return this;
    }

    /** Starts all nodes and returns when they know each other. If a node cannot be opened, all nodes are closed. */
    public TestCluster start() {
        return TestCluster.start(this, nodes, aroundApplication);
    }

    /**
     * Returns a JUnit extension that starts the cluster before each test, or before all tests if it is in a static
     * field.
     */
    public TestClusterExtension extension() {
        return new TestClusterExtension(this);
    }

    long seed() {
        if (seed != null) {
            return seed;
        }
        Long given = Long.getLong(TestCluster.SEED_PROPERTY);
        return given != null ? given : new SecureRandom().nextInt(Integer.MAX_VALUE);
    }

    CorrosionOptions options(TestNode node, List<TestNode> all) {
        CorrosionOptions.Builder options = TestOptions.builder().name(node.name());
        schema.forEach(options::schema);
        customizers.forEach(customizer -> customizer.accept(options));
        return TestOptions.at(node, all, options);
    }
}
