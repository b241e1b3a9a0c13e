package dev.corrosion.spring.autoconfigure.databases;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Member;
import dev.corrosion.NodeStatus;
import dev.corrosion.Statement;
import dev.corrosion.internal.DatabaseNames;
import dev.corrosion.internal.FileMode;
import dev.corrosion.internal.SeedRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import reactor.util.retry.Retry;

/**
 * Opens the node of a named database, and keeps clients away until it has the data. A new node begins an empty database only if the
 * global one lists no holder with data. Otherwise it copies from one of them, however long that takes.
 */
public final class NamedNode {

    private static final Logger log = LoggerFactory.getLogger(NamedNode.class);
    private static final Duration POLL = Duration.ofMillis(20);
    private static final Duration RETRY = Duration.ofSeconds(5);
    private static final Duration FOREVER = Duration.ofDays(36_500);

    /** Time after which a global node that finds no member counts as the first one, as it does itself. */
    private static final Duration SEARCH = Duration.ofSeconds(5);

    private static final int MAX_NAMED = 20;

    private final String name;
    private final Corrosion global;
    private final CorrosionOptions application;
    private final DatabaseProperties properties;
    private final Duration patience;
    private final boolean failsAlone;
    private final Set<String> writtenLater = new ConcurrentSkipListSet<>();

    /** Exists from before the database is created until it has the data, so that a restart does not serve a part of it. */
    private final Path incomplete;

    private volatile Optional<String> pending = Optional.empty();
    private volatile boolean hasOtherHolders;

    /** @param failsAlone whether the start fails if the global node has not found its cluster within the patience */
    public NamedNode(
            String name,
            Corrosion global,
            CorrosionOptions application,
            DatabaseProperties properties,
            Duration patience,
            boolean failsAlone) {
        this.name = name;
        this.global = global;
        this.application = application;
        this.properties = properties;
        this.patience = patience;
        this.failsAlone = failsAlone;
        this.incomplete = DatabaseLayout.file(application, name).resolveSibling("incomplete");
    }

    /** Returns why the node must not answer yet. */
    public Optional<String> pending() {
        return pending;
    }

    /** Returns whether other holders may have had newer data when the node was opened. */
    public boolean hasOtherHolders() {
        return hasOtherHolders;
    }

    /** Opens the node. The application's own database has the data when this returns; a held one gets it in the background. */
    public Corrosion open(
            CorrosionOptions.Builder builder, BiFunction<CorrosionOptions, SeedRegistry, Corrosion> opener) {
        boolean isNew = Files.exists(incomplete) || !Files.exists(DatabaseLayout.file(application, name));
        if (isNew) {
            awaitCatalogue();
        }
        Holders holders = new Holders(name, global, properties.forget(), this::warnings, () -> pending.isPresent());
        List<Holders.Entry> sources = isNew ? holders.withData() : otherHolders(holders);
        hasOtherHolders = !sources.isEmpty();
        boolean waits = isNew || application.waitForSync() != null;
        CorrosionOptions options = builder.bootstrap(sources.stream()
                        .filter(entry -> waits)
                        .limit(MAX_NAMED)
                        .map(Holders.Entry::address)
                        .toList())
                .waitForSync(isNew ? FOREVER : Objects.requireNonNullElse(application.waitForSync(), patience))
                .build();
        pending = Optional.of("the database " + name + " is not synced yet on this node");
        markIncomplete(isNew);
        Corrosion node = opener.apply(options, holders);
        try {
            holders.follow(node, !isNew);
            if (name.equals(properties.own())) {
                complete(node, holders, options.schema(), isNew);
            } else {
                holders.closeWithNode(Mono.fromRunnable(() -> complete(node, holders, options.schema(), isNew))
                        .onErrorComplete(e -> Thread.currentThread().isInterrupted())
                        .subscribeOn(Schedulers.boundedElastic())
                        .doOnError(this::failed)
                        .retryWhen(Retry.fixedDelay(Long.MAX_VALUE, RETRY))
                        .subscribe());
            }
            log.info(
                    "Database {} started on port {}, in {}",
                    name,
                    node.status().address().getPort(),
                    options.database());
            return node;
        } catch (RuntimeException e) {
            node.close();
            holders.close();
            throw e;
        }
    }

    /** Returns the holders that may have newer data. A node that waits for them does not wait for those that are known to be absent. */
    private List<Holders.Entry> otherHolders(Holders holders) {
        boolean knowsMembers = application.waitForSync() != null
                && await(() -> global.unavailable().isEmpty(), global);
        Set<String> present = global.status().members().stream()
                .filter(Member::isPresent)
                .map(member -> member.id().toString())
                .collect(Collectors.toSet());
        return holders.withData().stream()
                .filter(entry -> holders.isOther(entry) && (!knowsMembers || present.contains(entry.node())))
                .toList();
    }

    private void failed(Throwable failure) {
        Optional<String> reason = Optional.of(String.valueOf(failure.getMessage()));
        if (!reason.equals(pending)) {
            log.warn("Clients of database {} are refused: {}", name, failure.getMessage());
        }
        pending = reason;
    }

    private void markIncomplete(boolean isIncomplete) {
        try {
            if (!isIncomplete) {
                Files.deleteIfExists(incomplete);
            } else if (!Files.exists(incomplete)) {
                FileMode.createPrivateDirectory(Objects.requireNonNull(incomplete.getParent()));
                FileMode.createPrivate(incomplete);
            }
        } catch (IOException e) {
            throw new CorrosionException("cannot write " + incomplete + ": " + e, e);
        }
    }

    private void complete(Corrosion node, Holders holders, List<CorrosionOptions.SchemaSource> schema, boolean isNew) {
        // A node that has data ends the wait itself.
        while (!await(() -> node.unavailable().isEmpty(), node)) {
            if (isNew) {
                throw noSource(holders, node);
            }
        }
        decide(node, schema);
        holders.hasData();
        markIncomplete(false);
        if (properties.existingTables() == DatabaseProperties.ExistingTables.MOVE) {
            holders.closeWithNode(new TableMove(name, global, node)
                    .writtenLater()
                    .subscribe(this::wasWrittenLater, e -> log.debug("Failed to watch the moved tables", e)));
        }
        pending = Optional.empty();
    }

    /** Decides about the tables that a reload has added. */
    public void reloaded(Corrosion node, List<CorrosionOptions.SchemaSource> schema) {
        if (pending.isEmpty()) {
            try {
                decide(node, schema);
            } catch (NamedDatabaseException e) {
                failed(e);
                throw e;
            }
        }
    }

    private void decide(Corrosion node, List<CorrosionOptions.SchemaSource> schema) {
        TableMove move = new TableMove(name, global, node);
        if (!move.undecided(schema).isEmpty()) {
            awaitCatalogue();
            List<String> tables = move.undecided(schema);
            if (!tables.isEmpty()) {
                boolean isCutOff = !application.cluster().bootstrap().isEmpty()
                        && !global.status().activity().sync().synced();
                move.decide(tables, properties.existingTables(), isCutOff, this::awaitFormerWriters);
            }
        }
    }

    /** Waits until the global node knows what its cluster knows, or has none. */
    private void awaitCatalogue() {
        boolean needsCluster = failsAlone && !application.cluster().bootstrap().isEmpty();
        await(
                () -> {
                    NodeStatus status = global.status();
                    boolean isFirst = !needsCluster
                            && status.members().stream().noneMatch(Member::isPresent)
                            && (!expectsMembers(status)
                                    || status.startedAt().plus(SEARCH).isBefore(Instant.now()));
                    return status.unavailable().isEmpty()
                            && (status.activity().sync().synced() || isFirst);
                },
                global,
                () -> new NamedDatabaseException(
                        name,
                        "cannot be used before the global one is synced, which lists its holders"
                                + global.unavailable()
                                        .map(reason -> ": " + reason)
                                        .orElse(""),
                        "Check corrosion.cluster.bootstrap and corrosion.security, or increase corrosion.readiness.timeout."));
    }

    private boolean expectsMembers(NodeStatus status) {
        return !application.cluster().bootstrap().isEmpty()
                || !status.members().isEmpty()
                || status.versions().size() > 1;
    }

    /** Instances of an application have the same node name by default. Those without a named database use the global one. */
    private void awaitFormerWriters() {
        await(
                () -> !expectsMembers(global.status())
                        || global.status().activity().sync().synced(),
                global,
                () -> new NamedDatabaseException(
                        name,
                        "cannot take over tables while this node reaches no other member, since those that were stopped later may"
                                + " have further writes",
                        "Start the other instances as well, with their data directories."));
        Supplier<List<String>> writers = () -> {
            Set<String> holding =
                    global.query(Statement.of("SELECT DISTINCT node FROM " + DatabaseNames.HOLDERS)).stream()
                            .map(row -> String.valueOf(row.get(0)))
                            .collect(Collectors.toSet());
            return global.status().members().stream()
                    .filter(member -> member.isPresent() && member.name().equals(application.name()))
                    .filter(member -> !holding.contains(member.id().toString()))
                    .limit(MAX_NAMED)
                    .map(member -> member.name() + " at "
                            + member.address().getAddress().getHostAddress())
                    .toList();
        };
        await(
                () -> writers.get().isEmpty(),
                global,
                () -> new NamedDatabaseException(
                        name,
                        "cannot take over tables while instances run that use them in the global database: "
                                + writers.get(),
                        "Stop all instances of the earlier release, then start this one."));
        // Their last writes may have reached other members only. The first comparison may have begun before they left.
        long compared = global.status().activity().sync().completed() + 2;
        await(
                () -> {
                    NodeStatus status = global.status();
                    return status.members().stream().noneMatch(Member::isPresent)
                            || (status.activity().sync().completed() >= compared && status.missingVersions() == 0);
                },
                global,
                () -> new NamedDatabaseException(
                        name,
                        "cannot take over tables while the global database lacks transactions of its members",
                        "Start again when corrosion status shows no missing versions, or increase corrosion.readiness.timeout."));
    }

    private NamedDatabaseException noSource(Holders holders, Corrosion node) {
        List<Holders.Entry> sources = holders.withData();
        String listed = sources.stream().limit(MAX_NAMED).map(Object::toString).collect(Collectors.joining(", "));
        if (sources.stream().anyMatch(holders::isRunning)) {
            boolean refused = node.status().counters().getOrDefault("corrosion.links.refused", 0L) > 0;
            return new NamedDatabaseException(
                    name,
                    "is held by " + listed + ", but this node " + (refused ? "is refused" : "has not got the data"),
                    "Check that all holders have the same corrosion.database.secret, and that UDP packets reach"
                            + " corrosion.database.port.");
        }
        return new NamedDatabaseException(
                name,
                "exists, but this node has no copy of it, and none of its holders is running: " + listed,
                "Start one of them, or restore a backup into " + incomplete.getParent()
                        + ". To begin with an empty database instead, set corrosion.database.forget="
                        + sources.stream().map(Holders.Entry::id).collect(Collectors.joining(",")));
    }

    private void await(BooleanSupplier condition, Corrosion copying, Supplier<NamedDatabaseException> failure) {
        if (!await(condition, copying)) {
            throw failure.get();
        }
    }

    /** Returns whether a condition was met within the timeout. The time in which a node is copying does not count. */
    private boolean await(BooleanSupplier condition, Corrosion copying) {
        long timeout = patience.toNanos();
        long deadline = System.nanoTime() + timeout;
        while (!condition.getAsBoolean()) {
            if (copying.status().activity().sync().copying()) {
                deadline = System.nanoTime() + timeout;
            } else if (System.nanoTime() - deadline >= 0) {
                return false;
            }
            try {
                TimeUnit.MILLISECONDS.sleep(POLL.toMillis());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new CorrosionException("Interrupted while waiting for the database " + name, e);
            }
        }
        return true;
    }

    private void wasWrittenLater(String table) {
        writtenLater.add(table);
        log.error("Writes are missing: {}", laterWarning(table));
    }

    private String laterWarning(String table) {
        return "the table " + table
                + " of the global database was written after its move, or on a node that was absent, and the database "
                + name
                + " lacks these writes: stop the writer, compare both with corrosion export, repeat the missing writes and deletes,"
                + " and remove corrosion.database.existing-tables";
    }

    private List<String> warnings() {
        return Stream.concat(pending.stream(), writtenLater.stream().map(this::laterWarning))
                .toList();
    }
}
