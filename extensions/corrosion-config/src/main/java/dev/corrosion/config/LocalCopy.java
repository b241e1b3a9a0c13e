package dev.corrosion.config;

import dev.corrosion.CorrosionException;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.internal.DataDirectory;
import dev.corrosion.internal.access.Caller;
import dev.corrosion.spring.autoconfigure.EarlyAgent;
import dev.corrosion.spring.autoconfigure.EarlyOptions;
import dev.corrosion.spring.autoconfigure.opening.EarlyDatabase;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.commons.logging.Log;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Binder;

/**
 * Reads the table {@code config} from the agent, if the application has one, otherwise from the local database file. Before that, the
 * node is opened to catch up with a peer. If there is no file, it waits longer and receives all data. Its schema then consists of this
 * table and the files from the configuration properties.
 *
 * @param timeout maximum time to wait for a peer
 */
record LocalCopy(
        ConfigImport resource, Binder binder, @Nullable String application, Duration timeout, Log log) {

    private static final String TABLE = "config";

    /** Time for which a start with a copy waits for a peer to answer. */
    private static final Duration PATIENCE = Duration.ofMillis(1200);

    private static final Duration NO_LIMIT = Duration.ofDays(1);

    private static final String BLANK = """
            SELECT NOT EXISTS (SELECT 1 FROM config)
                AND (EXISTS (SELECT 1 FROM __corrosion_meta WHERE name = 'joining')
                    OR NOT EXISTS (SELECT 1 FROM __corrosion_meta WHERE name = 'clustered')) AS blank""";

    /**
     * Returns the rows of the namespace, in the order of {@link ConfigTable#query}.
     *
     * @throws NoFirstCopyException if there is no local copy, no peer answered in time, and the import is not optional
     * @throws CorrosionException if the file cannot be read or the node cannot be opened
     */
    List<Row> read(LoadedConfig loaded) {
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
        if (EarlyDatabase.isDryRun(binder)) {
            return readWithoutJoining(database);
        }
        // This file exists until the first copy is complete. Without it, a start after a failed or killed one would
        // find the empty table of the new database and run without configuration.
        Path incomplete = database.resolveSibling(database.getFileName() + "-first-copy");
        if (Files.exists(incomplete) || readFile(database).isEmpty()) {
            fetch(database, incomplete);
        } else if (!loaded.hasAskedPeers && !timeout.isZero()) {
            catchUp(isBlank(database));
        }
        loaded.hasAskedPeers = true;
        return readFile(database).orElse(List.of());
    }

    /** A node would declare the tables that the dry run is to check. */
    private List<Row> readWithoutJoining(Path database) {
        CorrosionOptions options = options();
        List<String> seeds = options.cluster().bootstrap();
        Optional<List<Row>> rows = EarlyDatabase.readSeedNode(options, TABLE, ConfigTable.query(resource.namespace))
                .or(() -> readFile(database));
        if (rows.isEmpty() && !seeds.isEmpty()) {
            String what = "none of the seed nodes " + seeds
                    + " has sent the configuration. They are out of reach, or run an older release of Corrosion";
            if (!resource.optional) {
                throw EarlyDatabase.endOfDryRun(what);
            }
            log.warn("The dry run goes on although " + what);
        }
        return rows.orElse(List.of());
    }

    private List<Row> readAgent() {
        try {
            return EarlyAgent.query(binder, resource.resources, ConfigTable.query(resource.namespace));
        } catch (CorrosionException e) {
            // An agent that refuses this user would not send the rows later either.
            if (!resource.optional || Caller.refusesOtherUser(String.valueOf(e.getMessage()))) {
                throw e;
            }
            log.warn("Starting without the configuration of the agent and applying it later: " + e.getMessage());
            return List.of();
        }
    }

    private Optional<List<Row>> readFile(Path database) {
        return EarlyDatabase.read(database, TABLE, ConfigTable.query(resource.namespace));
    }

    /** Returns whether the database has no configuration and has never had the data of a peer, as one that a build left in an image. */
    private static boolean isBlank(Path database) {
        return EarlyDatabase.read(database, TABLE, Statement.of(BLANK)).orElse(List.of()).stream()
                .anyMatch(row -> row.getBoolean("blank"));
    }

    /**
     * No failure ends a start that has a copy, since the application's own node may open where this one does not. A blank database is no
     * copy, so it waits for a peer as a new one does.
     */
    private void catchUp(boolean blank) {
        String problem = "no peer has sent its changes in time";
        CorrosionOptions unanswered = null;
        try {
            CorrosionOptions options = options();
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

    private void fetch(Path database, Path incomplete) {
        try {
            DataDirectory.createFor(database);
            Files.writeString(incomplete, "");
            CorrosionOptions options = options();
            if (!EarlyDatabase.fetch(options, timeout)) {
                lackFirstCopy(options);
            }
            Files.deleteIfExists(incomplete);
        } catch (IOException e) {
            throw new CorrosionException("Failed to write or delete " + incomplete + " next to the database: " + e, e);
        }
    }

    private CorrosionOptions options() {
        return EarlyOptions.of(binder, application, resource.resources, ConfigTable.SCHEMA, !resource.optional);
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
