package dev.corrosion.config;

import dev.corrosion.CorrosionException;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.config.ConfigTable.Entry;
import dev.corrosion.spring.autoconfigure.EarlyAgent;
import dev.corrosion.spring.autoconfigure.EarlyDatabase;
import dev.corrosion.spring.autoconfigure.EarlyOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.apache.commons.logging.Log;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Binder;

/**
 * Reads the table {@code config} from the agent, if the application has one, otherwise from the local database file. Before that, the
 * node is opened to catch up with a peer. If there is no file, it waits longer and receives all data. Its schema then consists of this
 * table and the files from the configuration properties.
 */
final class LocalCopy {

    private static final String TABLE = "config";

    /** Time for which a start with a copy waits for a peer to answer. */
    private static final Duration PATIENCE = Duration.ofMillis(1200);

    private static final Duration NO_LIMIT = Duration.ofDays(1);

    private static final String BLANK = """
            SELECT NOT EXISTS (SELECT 1 FROM config)
                AND (EXISTS (SELECT 1 FROM __corrosion_meta WHERE name = 'joining')
                    OR NOT EXISTS (SELECT 1 FROM __corrosion_meta WHERE name = 'clustered'))""";

    private final ConfigImport resource;
    private final Binder binder;
    private final @Nullable String application;
    private final Duration timeout;
    private final Log log;

    /** @param timeout maximum time to wait for a peer */
    LocalCopy(ConfigImport resource, Binder binder, @Nullable String application, Duration timeout, Log log) {
        this.resource = resource;
        this.binder = binder;
        this.application = application;
        this.timeout = timeout;
        this.log = log;
    }

    /**
     * Returns the rows of the namespace, in the order of {@link ConfigTable#QUERY}.
     *
     * @throws NoFirstCopyException if there is no local copy, no peer answered in time, and the import is not optional
     * @throws CorrosionException if the file cannot be read or the node cannot be opened
     */
    List<Entry> read(LoadedConfig loaded) {
        List<Path> local = EarlyOptions.localDatabases(binder);
        if (!local.isEmpty()) {
            loaded.isFromPeer = local.size() > 1;
            return local.stream()
                    .flatMap(file -> readFile(file).stream())
                    .filter(rows -> !rows.isEmpty())
                    .findFirst()
                    .orElse(List.of());
        }
        if (EarlyAgent.isUsed(binder)) {
            return readAgent();
        }
        Path database = EarlyOptions.database(binder);
        Path incomplete = incomplete(database);
        Optional<List<Entry>> here = Files.exists(incomplete) ? Optional.empty() : readFile(database);
        if (here.isEmpty()) {
            if (!EarlyDatabase.isBuildTime()) {
                create(incomplete);
            }
            fetch();
            delete(incomplete);
            here = readFile(database);
        } else if (!loaded.hasAskedPeers && !timeout.isZero()) {
            catchUp(isBlank(database));
            here = readFile(database);
        }
        loaded.hasAskedPeers = true;
        return here.orElse(List.of());
    }

    private List<Entry> readAgent() {
        try {
            return EarlyDatabase.isBuildTime()
                    ? List.of()
                    : EarlyAgent.query(binder, resource.resources, ConfigTable.query(resource.namespace)).stream()
                            .map(Entry::of)
                            .toList();
        } catch (CorrosionException e) {
            if (!resource.optional) {
                throw e;
            }
            log.warn("Starting without the configuration of the agent and applying it later: " + e.getMessage());
            return List.of();
        }
    }

    /**
     * Returns the file that exists until the first copy is complete. Without it, a start after a failed or killed one would
     * find the empty table of the new database and run without configuration.
     */
    private static Path incomplete(Path database) {
        return database.resolveSibling(database.getFileName() + "-first-copy");
    }

    private static void create(Path file) {
        try {
            Files.createDirectories(Objects.requireNonNull(file.toAbsolutePath().getParent()));
            Files.writeString(file, "");
        } catch (IOException e) {
            throw new CorrosionException("Failed to write " + file + " next to the database: " + e, e);
        }
    }

    private static void delete(Path file) {
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            throw new CorrosionException("Failed to delete " + file + " next to the database: " + e, e);
        }
    }

    private Optional<List<Entry>> readFile(Path database) {
        return EarlyDatabase.read(
                database,
                TABLE,
                ConfigTable.QUERY,
                List.of(resource.namespace),
                row -> new Entry(
                        ConfigTable.text(row.getString(1)),
                        ConfigTable.text(row.getString(2)),
                        ConfigTable.text(row.getString(3)),
                        row.getString(4),
                        ConfigTable.text(row.getString(5))));
    }

    /** Returns whether the database has no configuration and has never had the data of a peer, as one that a build left in an image. */
    private static boolean isBlank(Path database) {
        return EarlyDatabase.read(database, TABLE, BLANK, List.of(), row -> row.getBoolean(1))
                .orElse(List.of())
                .contains(true);
    }

    /**
     * No failure ends a start that has a copy, since the application's own node may open where this one does not. A blank database is no
     * copy, so it waits for a peer as a new one does.
     */
    private void catchUp(boolean blank) {
        String problem = "no peer has sent its changes in time";
        CorrosionOptions unanswered = null;
        try {
            CorrosionOptions options = EarlyOptions.of(binder, application, resource.resources, ConfigTable.SCHEMA);
            if (EarlyDatabase.catchUp(options, blank ? timeout : PATIENCE, blank ? NO_LIMIT : timeout)) {
                return;
            }
            unanswered = options;
        } catch (RuntimeException e) {
            problem = e.getMessage();
        }
        if (blank && unanswered != null) {
            lackFirstCopy(unanswered);
        } else {
            log.warn("Starting with the local copy of the configuration, which may be out of date: " + problem
                    + ". Later changes are applied, except to values that are read only once");
        }
    }

    private void fetch() {
        CorrosionOptions options = EarlyOptions.of(binder, application, resource.resources, ConfigTable.SCHEMA);
        if (!EarlyDatabase.fetch(options, timeout)) {
            lackFirstCopy(options);
        }
    }

    private void lackFirstCopy(CorrosionOptions options) {
        String what = "No configuration received from a peer within "
                + timeout.toMillis() + " ms (seed nodes "
                + options.cluster().bootstrap() + "), and there is no local copy";
        if (!resource.optional) {
            throw new NoFirstCopyException(what);
        }
        log.warn(what + "; starting without it and applying changes later");
    }
}
