package dev.corrosion.named;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.CorrosionOptions.SchemaSource;
import dev.corrosion.Member;
import dev.corrosion.NodeStatus;
import dev.corrosion.SyncState;
import dev.corrosion.SyncState.Phase;
import dev.corrosion.internal.DatabaseNames;
import dev.corrosion.internal.FileMode;
import dev.corrosion.internal.NodeInternals;
import dev.corrosion.internal.SeedRegistry;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;

/**
 * One run of the node of a named database. It keeps clients away until the node has the data. A new node begins an empty database only
 * if the global one lists no holder with data. Otherwise it copies from one of them, however long that takes.
 *
 * <p>The caller opens the node with {@link #options} and {@link #registry}, and passes it to one of the methods that start it.
 */
public final class NamedNode {

    /** Number of nodes that a message names. */
    static final int MAX_NAMED = 20;

    private static final Logger log = LoggerFactory.getLogger(NamedNode.class);
    private static final Duration FOREVER = Duration.ofDays(36_500);

    private final NamedDatabase database;
    private final Corrosion global;
    private final CorrosionOptions.Builder builder;
    private final CorrosionOptions configured;
    private final Holders holders;
    private final Path directory;

    /** Exists from before the database is created until it has the data, so that a restart does not serve a part of it. */
    private final Path incomplete;

    private final boolean isNew;

    /** Whether all files in the directory are from this start. */
    private final boolean wasEmpty;

    private volatile List<SchemaSource> schema;
    private volatile boolean hasWaited;

    /** Whether the database has nothing but what this start has copied from the global one. */
    private volatile boolean isBlank;

    /** @param options see {@link DatabaseLayout#named} */
    public NamedNode(NamedDatabase database, CorrosionOptions.Builder options) {
        this.database = database;
        this.global = database.global();
        this.builder = options;
        this.configured = options.build();
        this.schema = configured.schema();
        this.holders = new Holders(database);
        this.incomplete = configured.database().resolveSibling(DatabaseNames.INCOMPLETE);
        this.directory = Objects.requireNonNull(incomplete.getParent());
        this.isNew = Files.exists(incomplete) || !Files.exists(configured.database());
        String[] files = directory.toFile().list();
        this.wasEmpty = files == null ? Files.notExists(directory) : files.length == 0;
    }

    public SeedRegistry registry() {
        return holders;
    }

    /** Emits the options of the node as soon as it is known which holders it has to wait for. */
    public Mono<CorrosionOptions> options() {
        boolean waits = isNew || configured.waitForSync() != null;
        Mono<Boolean> knowsMembers = isNew
                ? awaitCatalogue().thenReturn(false)
                : waits ? await(global, state -> state.unavailable().isEmpty()) : Mono.just(false);
        return knowsMembers.map(skipsAbsent -> {
            // A node that has a copy does not wait for holders that are known to be absent.
            Map<String, Member> members = Holders.byId(global.status().members());
            List<String> sources = (isNew ? holders.all() : holders.allUnlessDamaged())
                    .stream()
                            .filter(entry -> holders.counts(entry) && (isNew || holders.isOther(entry)))
                            .filter(entry -> !skipsAbsent || Holders.isRunning(entry, members))
                            .limit(MAX_NAMED)
                            .map(Holders.Entry::address)
                            .toList();
            markIncomplete(isNew);
            return builder.bootstrap(waits ? sources : List.of())
                    .waitForSync(
                            isNew ? FOREVER : Objects.requireNonNullElse(configured.waitForSync(), database.patience()))
                    .build();
        });
    }

    /**
     * Completes when the node answers, or when damage keeps it from deciding about its tables. After a failure, close the node and call
     * {@link #abandon}.
     */
    public Mono<Void> start(Corrosion node) {
        return Mono.defer(() -> holders.follow(node, !isNew))
                .then(prepare(node).onErrorResume(e -> waitsToHeal(node, e), e -> {
                    failed(node, e);
                    prepareInBackground(node);
                    return Mono.empty();
                }));
    }

    /** A damaged node must stay open to heal. It refuses writes, so the application cannot fill a table before the decision about it. */
    private boolean waitsToHeal(Corrosion node, Throwable failure) {
        return !isNew
                && !(failure instanceof NamedDatabaseException)
                && NodeInternals.of(node).facts().hasDamagedRows();
    }

    /** Completes when the node is listed. It then gets the data in the background, and tries again after a failure. */
    public Mono<Void> startInBackground(Corrosion node) {
        return Mono.defer(() -> holders.follow(node, !isNew)).doOnSuccess(listed -> prepareInBackground(node));
    }

    /** Decides about the tables that a reload has added. After a failure, clients are refused until a further attempt succeeds. */
    public Mono<Void> reloaded(Corrosion node, List<SchemaSource> declared) {
        schema = declared;
        return holders.preparing().isPresent()
                ? Mono.empty()
                : decide(new TableMove(database, holders, node))
                        .then(serve(node))
                        .doOnError(e -> {
                            failed(node, e);
                            prepareInBackground(node);
                        });
    }

    /** Cleans up after a failed start. A blank database is removed, so that a backup or another schema can take its place. */
    public void abandon() {
        holders.close();
        if (isBlank && wasEmpty) {
            try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, DatabaseNames.FILE + "*")) {
                for (Path file : files) {
                    Files.delete(file);
                }
                Files.delete(incomplete);
            } catch (IOException e) {
                log.debug("Failed to remove the empty database in {}", directory, e);
            }
        }
    }

    private void prepareInBackground(Corrosion node) {
        holders.closeWithNode(prepare(node)
                .doOnError(e -> failed(node, e))
                .retryWhen(database.forEver())
                .subscribe());
    }

    private void failed(Corrosion node, Throwable failure) {
        String reason = String.valueOf(failure.getMessage());
        if (!holders.preparing().equals(Optional.of(reason))) {
            if (NodeInternals.of(node).facts().hasDamagedRows()) {
                log.warn("Database {} cannot prepare its tables until it has healed: {}", database.name(), reason);
            } else {
                log.warn("Clients of database {} are refused: {}", database.name(), reason);
            }
        }
        holders.preparing(reason);
        // A joining node shows a reason of its own.
        holders.warn("joining", node.syncState().phase() == Phase.JOINING ? reason : null);
    }

    private Mono<Void> prepare(Corrosion node) {
        TableMove move = new TableMove(database, holders, node);
        // A node that has data ends the wait itself.
        return await(node, state -> state.phase() != Phase.JOINING)
                .flatMap(hasData -> hasData || isNew ? Mono.just(hasData) : Mono.<Boolean>empty())
                .repeatWhenEmpty(again -> again)
                .flatMap(hasData -> {
                    if (!hasData) {
                        return Mono.error(noSource(node));
                    }
                    holders.warn("joining", null);
                    move.requireSourceUnchanged();
                    boolean wasBlank = move.hasNoRecord();
                    return decide(move)
                            .doOnError(NamedDatabaseException.class, e -> isBlank = wasBlank && move.hasNoDecision());
                })
                .then(serve(node))
                .doOnSuccess(done -> holders.closeWithNode(move.watchSource()));
    }

    private Mono<Void> decide(TableMove move) {
        return Mono.defer(() -> {
            List<SchemaSource> declared = schema;
            return move.open(declared).isEmpty()
                    ? Mono.empty()
                    : awaitCatalogue().then(move.decide(declared));
        });
    }

    private Mono<Void> serve(Corrosion node) {
        return holders.serves(true)
                .then(Mono.fromRunnable(() -> {
                    markIncomplete(false);
                    holders.preparing(null);
                }))
                .then(await(node, state -> state.phase() != Phase.PREPARING))
                .then();
    }

    /**
     * Waits until the global node knows what its cluster knows. If it answers without that, so may the named one: an empty database
     * merges with the others when they meet, and a table that began empty can still be moved.
     */
    private Mono<Void> awaitCatalogue() {
        boolean moves = database.existingTables() == ExistingTables.MOVE;
        Predicate<SyncState> isEnough = state -> state.may(SyncState.Permission.STOP_WAITING)
                || (hasWaited
                        && !state.refused()
                        && !state.damaged()
                        && NodeInternals.of(global).facts().isOnlySeed())
                || (!database.failsAlone()
                        && state.unavailable().isEmpty()
                        && (hasWaited || (!moves && state.phase() == Phase.UNCONNECTED)));
        return await(global, isEnough).flatMap(isMet -> {
            hasWaited |= !isMet;
            SyncState state = global.syncState();
            if (isMet || isEnough.test(state)) {
                return Mono.empty();
            } else if (NodeInternals.of(global).facts().awaitsSeeds()) {
                log.warn(
                        "The application stays unready, and database {} closed, because {}",
                        database.name(),
                        state.reason());
                return await(global, isEnough)
                        .repeat()
                        .any(Boolean::booleanValue)
                        .then();
            }
            return Mono.error(
                    database.refusal(
                            "cannot be used before the global one is synced, which lists its holders: "
                                    + state.reason(),
                            "Check corrosion.cluster.bootstrap and corrosion.security, or increase corrosion.readiness.timeout."));
        });
    }

    /** Emits whether a node has reached a state within the patience. The time in which it is copying does not count. */
    private Mono<Boolean> await(Corrosion node, Predicate<SyncState> condition) {
        record Progress(boolean isMet, boolean endsByItself) {}
        return node.syncStates()
                .map(SyncState::unlessRejected)
                .map(state -> new Progress(condition.test(state), state.waitEndsByItself()))
                .distinctUntilChanged()
                .concatWith(Mono.error(() -> new CorrosionException("the node is closed")))
                .switchMap(progress -> {
                    if (progress.isMet()) {
                        return Mono.just(true);
                    }
                    return progress.endsByItself()
                            ? Mono.never()
                            : Mono.delay(database.patience(), database.scheduler())
                                    .thenReturn(false);
                })
                .next()
                .publishOn(database.scheduler());
    }

    private NamedDatabaseException noSource(Corrosion node) {
        NodeStatus status = node.status();
        isBlank = status.versions().keySet().stream().allMatch(node.actorId()::equals);
        Map<String, Member> members = Holders.byId(global.status().members());
        List<Holders.Entry> sources =
                holders.all().stream().filter(holders::counts).toList();
        String listed = sources.stream().limit(MAX_NAMED).map(Object::toString).collect(Collectors.joining(", "));
        if (sources.stream().anyMatch(entry -> Holders.isRunning(entry, members))) {
            boolean refused = status.counters().getOrDefault("corrosion.links.refused", 0L) > 0;
            return database.refusal(
                    "is held by " + listed + ", but this node " + (refused ? "is refused" : "has not got the data"),
                    "Check that all holders have the same corrosion.database.secret, and that UDP packets reach"
                            + " corrosion.database.port."
                            + (refused
                                    ? ""
                                    : " If their logs say that they are damaged, and you have no backup, keep them running and set "
                                            + Holders.forget(sources)));
        }
        return database.refusal(
                "exists, but this node has no copy of it, and none of its holders is running: " + listed,
                "Start one of them, or restore a backup into the empty directory " + directory
                        + ". To begin with an empty database instead, set " + Holders.forget(sources));
    }

    private void markIncomplete(boolean isIncomplete) {
        try {
            if (isIncomplete) {
                FileMode.createPrivateDirectory(directory);
                FileMode.createPrivate(incomplete);
            } else {
                Files.deleteIfExists(incomplete);
            }
        } catch (IOException e) {
            throw new CorrosionException("cannot write " + incomplete + ": " + e, e);
        }
    }
}
