package dev.corrosion.node;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Row;
import dev.corrosion.SchemaPlan;
import dev.corrosion.Statement;
import dev.corrosion.internal.SchemaVerdict;
import dev.corrosion.internal.SeedRegistry;
import dev.corrosion.node.antientropy.SchemaInquiry;
import dev.corrosion.node.damage.StartCheck;
import dev.corrosion.node.snapshot.BackupAncestry;
import dev.corrosion.node.snapshot.SnapshotPolicy;
import dev.corrosion.schema.StoredSchema;
import dev.corrosion.spi.CorrosionProvider;
import dev.corrosion.store.Database;
import dev.corrosion.store.file.DatabaseLock;
import dev.corrosion.store.sqlite.SqlErrors;
import dev.corrosion.transport.TransportFactory;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Opens {@link CorrosionNode}s. */
public final class NodeProvider implements CorrosionProvider {

    private final ProcessHost host;

    /** Creates nodes that communicate over QUIC; for {@link java.util.ServiceLoader}. */
    public NodeProvider() {
        this(new ProcessHost());
    }

    /** Creates nodes with another transport. */
    public NodeProvider(TransportFactory transports) {
        this(new ProcessHost(transports));
    }

    private NodeProvider(ProcessHost host) {
        this.host = host;
    }

    @Override
    public Corrosion open(CorrosionOptions options) {
        return CorrosionNode.open(options, SnapshotPolicy.DEFAULT, host);
    }

    /** Opens a node that finds its peers in a registry, and is listed there until it is closed. */
    public Corrosion open(CorrosionOptions options, SeedRegistry registry) {
        try {
            Corrosion node = CorrosionNode.open(options, SnapshotPolicy.DEFAULT, host, registry);
            registry.register(node.status().address());
            return node;
        } finally {
            registry.endTurn();
        }
    }

    /** Returns whether a node of any process has this database open. A node that opens it at the same moment may fail. */
    public static boolean isOpen(Path database) {
        return DatabaseLock.isTaken(database);
    }

    /** Returns whether an error of SQLite says that its file is damaged. */
    public static boolean isDamage(Throwable failure) {
        return SqlErrors.isDamaged(failure);
    }

    /** See {@link StartCheck#setOldWalAside}. */
    public static boolean setOldWalAside(Path database) {
        return StartCheck.setOldWalAside(database);
    }

    /** Returns those of the older backups from which a backup descends. Both lists have the newest first. */
    public static List<Path> ancestors(Path backup, List<Path> older) {
        return BackupAncestry.of(backup, older).ancestors();
    }

    /** See {@link StoredSchema#read}. */
    public static List<CorrosionOptions.SchemaSource> storedSchema(Path database) {
        return StoredSchema.read(database);
    }

    @Override
    public void preload() {
        // Options must name a database, which is not opened here.
        preload(CorrosionOptions.builder().database(Path.of("unused")).build());
    }

    @Override
    public void preload(CorrosionOptions options) {
        Database.preload();
        host.preload(options);
    }

    @Override
    public SchemaPlan plan(CorrosionOptions options) {
        return dryRunOf(options).plan();
    }

    /** See {@link DryRun#verdict}. */
    public SchemaVerdict dryRun(CorrosionOptions options, boolean asksRemembered) {
        return dryRunOf(options).verdict(asksRemembered);
    }

    /** See {@link DryRun#query}. */
    public Optional<List<Row>> queryCluster(CorrosionOptions options, String table, Statement query) {
        return dryRunOf(options).query(table, query);
    }

    /** See {@link DryRun#withRows}. */
    public List<String> tablesWithRows(CorrosionOptions options, List<String> tables) {
        return dryRunOf(options).withRows(tables);
    }

    private DryRun dryRunOf(CorrosionOptions options) {
        return new DryRun(host, options, SchemaInquiry.LONG_PATIENCE);
    }
}
