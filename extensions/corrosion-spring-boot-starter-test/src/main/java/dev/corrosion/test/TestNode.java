package dev.corrosion.test;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.WriteResult;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Node of a {@link TestCluster}, running or stopped. This object remains valid when the node is restarted; the result
 * of {@link #corrosion} does not. Thread-safe.
 */
public final class TestNode {

    private final String name;
    private final Path directory;
    private final InetSocketAddress address;
    private final boolean application;

    /** Options with which the node is opened, also after a restart. */
    private volatile @Nullable CorrosionOptions options;

    private volatile @Nullable Corrosion running;

    TestNode(String name, Path directory, InetSocketAddress address, boolean application) {
        this.name = name;
        this.directory = directory;
        this.address = address;
        this.application = application;
    }

    /** Returns the name: {@code node-0}, {@code node-1}, and so on. */
    public String name() {
        return name;
    }

    /** Returns the directory of the database files. */
    public Path directory() {
        return directory;
    }

    /** Returns whether the node is running. */
    public boolean isRunning() {
        return running != null;
    }

    /** Returns whether this is the node of the tested application, which is opened and closed by its context. */
    public boolean isApplication() {
        return application;
    }

    /**
     * Returns the running node.
     *
     * @throws CorrosionException if the node is not running
     */
    public Corrosion corrosion() {
        Corrosion open = running;
        if (open == null) {
            throw new CorrosionException(name + " is not running; start it with TestCluster.start");
        }
        return open;
    }

    /**
     * Executes a statement as a transaction on this node.
     *
     * @see Corrosion#write(Statement...)
     */
    public WriteResult write(String sql, @Nullable Object... parameters) {
        return corrosion().write(Statement.of(sql, parameters));
    }

    /**
     * Runs a query on this node.
     *
     * @see Corrosion#query(Statement)
     */
    public List<Row> query(String sql, @Nullable Object... parameters) {
        return corrosion().query(Statement.of(sql, parameters));
    }

    InetSocketAddress address() {
        return address;
    }

    Path database() {
        return directory.resolve("corrosion.db");
    }

    /** Returns the options, or null before the application has provided them. */
    @Nullable CorrosionOptions options() {
        return options;
    }

    void options(CorrosionOptions next) {
        options = next;
    }

    void opened(Corrosion corrosion) {
        running = corrosion;
    }

    void closed() {
        running = null;
    }

    @Override
    public String toString() {
        return name;
    }
}
