package dev.corrosion.test;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * JUnit extension that provides a cluster, created by {@link TestClusterBuilder#extension} and registered in a field
 * with {@code @RegisterExtension}. With an instance field each test has its own cluster; with a static field all tests
 * of the class share one, which is restored after each test. Tests access the cluster by {@link #get} or a parameter.
 * If a test fails, the seed and the state of the network are logged.
 */
public final class TestClusterExtension
        implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback, ParameterResolver {

    private static final Logger log = LoggerFactory.getLogger(TestClusterExtension.class);

    private final TestClusterBuilder builder;
    private boolean shared;
    private @Nullable TestCluster cluster;

    TestClusterExtension(TestClusterBuilder builder) {
        this.builder = builder;
    }

    /** Returns the running cluster. */
    public TestCluster get() {
        TestCluster running = cluster;
        if (running == null) {
            throw new IllegalStateException(
                    "The test cluster is only available during a test; register its extension with @RegisterExtension");
        }
        return running;
    }

    /** Returns a node by its number, starting at 0. */
    public TestNode node(int number) {
        return get().node(number);
    }

    /** Returns all nodes. */
    public List<TestNode> nodes() {
        return get().nodes();
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        shared = true;
        cluster = builder.start();
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        if (!shared) {
            cluster = builder.start();
        }
    }

    @Override
    public void afterEach(ExtensionContext context) {
        TestCluster running = get();
        context.getExecutionException()
                .ifPresent(failure -> log.error("Test {} failed. {}", context.getDisplayName(), running));
        if (shared) {
            running.restore();
        } else {
            close();
        }
    }

    @Override
    public void afterAll(ExtensionContext context) {
        if (shared) {
            close();
        }
    }

    private void close() {
        get().close();
        cluster = null;
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == TestCluster.class && cluster != null;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return get();
    }
}
