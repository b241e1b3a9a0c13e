package dev.corrosion.test.autoconfigure;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.internal.DatabaseNames;
import dev.corrosion.internal.SeedRegistry;
import dev.corrosion.spring.autoconfigure.lifecycle.CorrosionOpener;
import dev.corrosion.test.TestCluster;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Opens the nodes of an application in memory. The cluster of the test has the database with the application's tables. Each other
 * database has a single node.
 */
final class TestOpener implements CorrosionOpener, AutoCloseable {

    private final TestCluster cluster;
    private final String own;
    private final Map<String, TestCluster> others = new ConcurrentHashMap<>();

    /** @param name of the application's database; empty for the global one */
    TestOpener(TestCluster cluster, String name) {
        this.cluster = cluster;
        this.own = name.isEmpty() ? DatabaseNames.GLOBAL : name;
    }

    private TestCluster of(String database) {
        return database.equals(own)
                ? cluster
                : others.computeIfAbsent(
                        database, name -> TestCluster.aroundApplication(1).start());
    }

    CorrosionOptions applicationOptions(CorrosionOptions options) {
        return of(DatabaseNames.GLOBAL).applicationOptions(options);
    }

    @Override
    public Corrosion open(CorrosionOptions options) {
        return of(DatabaseNames.GLOBAL).openApplication(options);
    }

    @Override
    public Corrosion openNamed(String database, CorrosionOptions options, SeedRegistry holders) {
        return of(database).openApplication(options);
    }

    @Override
    public void close() {
        others.values().forEach(TestCluster::close);
    }
}
