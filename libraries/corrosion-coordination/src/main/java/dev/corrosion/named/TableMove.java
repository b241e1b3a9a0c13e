package dev.corrosion.named;

import static dev.corrosion.named.TableCopy.hasRows;
import static dev.corrosion.named.TableCopy.hiddenColumns;
import static dev.corrosion.named.TableCopy.texts;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.CorrosionOptions.SchemaSource;
import dev.corrosion.Member;
import dev.corrosion.NodeStatus;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.SyncState;
import dev.corrosion.TableUpdate;
import dev.corrosion.delivery.DeliveryTables;
import dev.corrosion.internal.DatabaseNames;
import dev.corrosion.internal.ModuleSql;
import dev.corrosion.internal.NodeInternals;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.SqlToken;
import dev.corrosion.sql.SqlTokenizer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Decides for each table of a named database what becomes of the rows that the global database has under its name. The decisions are
 * rows of the named database, so each holder that has them also has the rows that were copied before.
 *
 * <ul>
 *   <li>{@code copying} alone: a move has begun. Only a move can end this state.
 *   <li>{@code done} without a digest: the table began empty. A move can follow while it is empty, and deletes this record first.
 *   <li>{@code done} with the digest of the source: the table has been moved. That is final, and wins over a concurrent record without.
 * </ul>
 */
final class TableMove {

    static final SchemaSource SCHEMA = new SchemaSource("corrosion-moves", """
            CREATE TABLE named_database_moves (
                name TEXT NOT NULL,
                state TEXT NOT NULL,
                digest TEXT,
                PRIMARY KEY (name, state)
            ) WITHOUT ROWID;
            """);

    static final String DONE = "done";
    private static final String COPYING = "copying";

    private static final Logger log = LoggerFactory.getLogger(TableMove.class);

    /**
     * What shared listeners have handled. Their instances, in {@code corrosion_listeners}, do not move. Other applications go on writing
     * to these tables, so they are not compared and get no digest.
     */
    private static final Set<String> MARKS = Set.of(
            "corrosion_deliveries", DeliveryTables.FAILED, "corrosion_listener_queries", "corrosion_scheduled_runs");

    private static final Set<String> NEVER_MOVED = Set.of("named_database_moves", "corrosion_listeners");

    /** Interval in which a move looks at what it waits for. */
    private static final Duration PAUSE = Duration.ofMillis(100);

    private final NamedDatabase database;
    private final Holders holders;
    private final Corrosion global;
    private final Corrosion node;
    private final boolean moves;

    TableMove(NamedDatabase database, Holders holders, Corrosion node) {
        this.database = database;
        this.holders = holders;
        this.global = database.global();
        this.node = node;
        this.moves = database.existingTables() == ExistingTables.MOVE;
    }

    private Set<String> declared(List<SchemaSource> schema) {
        Set<String> tables = new TreeSet<>();
        for (SchemaSource source : schema) {
            List<SqlToken> tokens = SqlTokenizer.tokenize(source.sql());
            for (int i = 0; i + 4 < tokens.size(); i++) {
                if (tokens.get(i).is("TABLE")) {
                    int name = tokens.get(i + 1).is("IF") ? i + 4 : i + 1;
                    boolean qualified =
                            name + 2 < tokens.size() && tokens.get(name + 1).is(".");
                    tables.add(SqlNames.lower(
                            tokens.get(qualified ? name + 2 : name).name()));
                }
            }
        }
        tables.retainAll(tables(node));
        tables.removeAll(NEVER_MOVED);
        return tables;
    }

    /** Returns the tables of a schema about which a decision is due. */
    List<String> open(List<SchemaSource> schema) {
        Set<String> done = withState(DONE);
        Set<String> moved = digests().keySet();
        return only(declared(schema), table -> !(moves && !MARKS.contains(table) ? moved : done).contains(table));
    }

    private static List<String> only(Collection<String> tables, Predicate<String> condition) {
        return tables.stream().filter(condition).toList();
    }

    private static Set<String> tables(Corrosion corrosion) {
        return corrosion.status().tables().stream().map(SqlNames::lower).collect(Collectors.toSet());
    }

    private Set<String> withState(String state) {
        return Set.copyOf(texts(node, "SELECT name FROM named_database_moves WHERE state = ?", state));
    }

    private Map<String, String> digests() {
        Map<String, String> digests = new TreeMap<>();
        ModuleSql.query(node, Statement.of("SELECT name, digest FROM named_database_moves WHERE digest IS NOT NULL"))
                .forEach(row -> digests.put(String.valueOf(row.get(0)), String.valueOf(row.get(1))));
        return digests;
    }

    boolean hasNoDecision() {
        return withState(DONE).isEmpty();
    }

    boolean hasNoRecord() {
        return texts(node, "SELECT 1 FROM named_database_moves LIMIT 1").isEmpty();
    }

    /**
     * Decides about the open tables. It may be interrupted and repeated, and several nodes may do it at the same time. Fails with a
     * {@link NamedDatabaseException} if rows would be missing.
     */
    Mono<Void> decide(List<SchemaSource> schema) {
        return Mono.defer(() -> {
            List<String> open = open(schema);
            Set<String> done = withState(DONE);
            return Mono.defer(() -> moves ? move(schema, open, done) : beginEmpty(open))
                    // What another holder has decided meanwhile comes first.
                    .onErrorResume(
                            e -> e instanceof NamedDatabaseException
                                    && !(done.containsAll(withState(DONE))
                                            && open(schema).containsAll(open)),
                            e -> decide(schema));
        });
    }

    /** Returns the tables that have a part of their rows. */
    private List<String> interrupted(List<String> tables) {
        // In this order, since another node may begin to copy at any time.
        List<String> filled = only(tables, table -> !MARKS.contains(table) && hasRows(node, table));
        Set<String> copying = withState(COPYING);
        Set<String> done = withState(DONE);
        return only(filled, table -> copying.contains(table) && !done.contains(table));
    }

    private Mono<Void> beginEmpty(List<String> open) {
        List<String> interrupted = interrupted(open);
        if (!interrupted.isEmpty()) {
            throw database.refusal(
                    "has rows in " + interrupted + " from a move that is not complete",
                    "Set corrosion.database.existing-tables=move to complete it, or choose another name for the database.");
        }
        SyncState state = global.syncState();
        List<String> own = only(open, table -> !MARKS.contains(table));
        List<String> filled = only(own, table -> hasRows(global, table));
        if (database.existingTables() == ExistingTables.REFUSE && !filled.isEmpty()) {
            throw NamedDatabaseException.withoutRows(database.name(), filled);
        }
        return record(open, Map.of()).doOnSuccess(recorded -> {
            if (!filled.isEmpty() || (!own.isEmpty() && !state.hasCaughtUp())) {
                log.warn(
                        "The tables {} of database {} begin empty, although the global database {}. To copy its rows, start with"
                                + " corrosion.database.existing-tables=move before the application writes",
                        own,
                        database.name(),
                        filled.isEmpty() ? "may have rows for them (" + state.reason() + ")" : "has rows in " + filled);
            } else if (!own.isEmpty()) {
                log.info(
                        "The tables {} of database {} begin empty; the global one has no rows for them",
                        own,
                        database.name());
            }
        });
    }

    private Mono<Void> record(List<String> tables, Map<String, String> digests) {
        return write(tables.stream()
                .flatMap(table -> Stream.of(record(table, DONE), digest(table, digests.get(table))))
                .toList());
    }

    private static Statement record(String table, String state) {
        return Statement.of(
                "INSERT INTO named_database_moves VALUES (?, ?, NULL) ON CONFLICT DO NOTHING", table, state);
    }

    /** An update, since that wins over the insert of another holder, even a later one. */
    private static Statement digest(String table, @Nullable String digest) {
        return Statement.of(
                "UPDATE named_database_moves SET digest = ? WHERE name = ? AND state = ? AND digest IS NULL",
                digest,
                table,
                DONE);
    }

    private Mono<Void> write(List<Statement> statements) {
        return statements.isEmpty() ? Mono.empty() : database.write(node, statements);
    }

    private Mono<Void> move(List<SchemaSource> schema, List<String> open, Set<String> done) {
        SyncState state = global.syncState();
        if (!state.hasCaughtUp()) {
            // Earlier releases record no digest for a table that the global database lacked at the move.
            if (open.isEmpty() || (done.containsAll(open) && !digests().isEmpty())) {
                log.info(
                        "Database {} does not look for rows of {} in the global one: {}",
                        database.name(),
                        open,
                        state.reason());
                return Mono.empty();
            }
            throw database.refusal(
                    "cannot take over tables while the global node reaches no other member that has the data, since those that were"
                            + " stopped later may have further writes (" + state.reason() + ")",
                    "Start the other instances as well, with their data directories, or an agent if there is none, and check"
                            + " corrosion.cluster.bootstrap. If there is nothing to move, remove corrosion.database.existing-tables.");
        }
        List<String> existing = only(open, tables(global)::contains);
        if (existing.isEmpty()) {
            return copy(schema, false);
        }
        AtomicBoolean lacksLostVersions = new AtomicBoolean();
        holders.preparing("the database " + database.name() + " is taking over " + existing + " from the global one");
        Mono<Void> listed = existing.stream().anyMatch(done::contains) ? holders.serves(false) : Mono.empty();
        return listed.then(await(() -> writers(schema)))
                .then(Mono.defer(() -> {
                    // Their last writes may have reached other members only. The first comparison may have begun before
                    // they left.
                    long compared = global.status().activity().sync().completed() + 2;
                    Supplier<Optional<NamedDatabaseException>> obstacle = () -> writers(schema)
                            .or(() -> lag(status -> status.activity().sync().completed() < compared))
                            .or(this::absentHolders);
                    return await(() -> obstacle.get().or(() -> lag(status -> status.missingVersions() > 0)))
                            .onErrorResume(
                                    NamedDatabaseException.class,
                                    refusal -> obstacle.get().isPresent()
                                            ? Mono.error(refusal)
                                            : requireOutOfReach(refusal)
                                                    .doOnSuccess(lost -> lacksLostVersions.set(true))
                                                    .then(await(obstacle)));
                }))
                .then(Mono.defer(() -> copy(schema, lacksLostVersions.get())));
    }

    /** Completes as soon as there is no obstacle, and fails with the one that outlasts the patience. */
    private Mono<Void> await(Supplier<Optional<NamedDatabaseException>> obstacle) {
        return Flux.interval(Duration.ZERO, PAUSE, database.scheduler())
                .take(database.patience().dividedBy(PAUSE) + 1, false)
                .map(tick -> obstacle.get())
                .takeUntil(Optional::isEmpty)
                .last()
                .publishOn(database.scheduler())
                .flatMap(last -> last.map(Mono::<Void>error).orElseGet(Mono::empty));
    }

    /**
     * Instances of an application have the same node name by default. Those without a named database use the global one. Those that
     * serve a table which began empty would write to it, and their listeners would take the copied rows for new ones.
     */
    private Optional<NamedDatabaseException> writers(List<SchemaSource> schema) {
        List<String> open = open(schema);
        Set<String> idle = new HashSet<>(texts(global, "SELECT DISTINCT node FROM " + DatabaseNames.HOLDERS));
        Set<String> done = withState(DONE);
        if (open.stream().anyMatch(table -> done.contains(table) && hasRows(global, table))) {
            List<Holders.Entry> all = holders.all();
            all.forEach(entry -> idle.remove(entry.node()));
            all.stream().filter(entry -> !entry.hasData()).forEach(entry -> idle.add(entry.node()));
        }
        NodeStatus status = global.status();
        List<String> writers = status.members().stream()
                .filter(member -> member.isPresent() && member.name().equals(status.name()))
                .filter(member -> !idle.contains(member.id().toString()))
                .limit(NamedNode.MAX_NAMED)
                .map(member ->
                        member.name() + " at " + member.address().getAddress().getHostAddress())
                .toList();
        return open.isEmpty() || writers.isEmpty()
                ? Optional.empty()
                : Optional.of(database.refusal(
                        "cannot take over tables while instances run that use them: " + writers,
                        "Stop all instances of the earlier release, then start this one. If they are instances of this release that"
                                + " still wait for the global database, increase corrosion.readiness.timeout."));
    }

    /**
     * Fails unless the missing versions are out of the cluster's reach. Those of a lost disk stay missing for ever. If their node
     * returns after all, {@link #watchSource} reports its writes like those of any absent node.
     */
    private Mono<Void> requireOutOfReach(NamedDatabaseException refusal) {
        return Mono.fromFuture(NodeInternals.of(global).noMemberHasMissingVersions(), true)
                .timeout(database.patience(), Mono.just(false), database.scheduler())
                .publishOn(database.scheduler())
                .filter(isOutOfReach -> isOutOfReach && global.syncState().isCurrent())
                .switchIfEmpty(Mono.error(refusal))
                .doOnNext(isOutOfReach -> log.warn(
                        "Database {} takes over tables without {} versions of the global one that no running member has. If a"
                                + " stopped node has them, start it while corrosion.database.existing-tables is move, to"
                                + " learn whether they concern these tables",
                        database.name(),
                        global.status().missingVersions()))
                .then();
    }

    private Optional<NamedDatabaseException> lag(Predicate<NodeStatus> lags) {
        NodeStatus status = global.status();
        return status.members().stream().noneMatch(Member::isPresent) || !lags.test(status)
                ? Optional.empty()
                : Optional.of(database.refusal(
                        "cannot take over tables while the global database lacks transactions of its members",
                        "Start again when corrosion status shows no missing versions, or increase corrosion.readiness.timeout."
                                + " If they are lost for good, a majority of the members must run."));
    }

    /** A holder that this node has not caught up with may have moved the tables already, or have written to them. */
    private Optional<NamedDatabaseException> absentHolders() {
        List<Holders.Entry> others = holders.all().stream()
                .filter(entry -> holders.isOther(entry) && holders.counts(entry))
                .toList();
        return others.isEmpty() || node.syncState().synced()
                ? Optional.empty()
                : Optional.of(database.refusal(
                        "cannot take over tables before this node has caught up with another holder, such as "
                                + others.get(0),
                        "Start the other holders as well. If all are lost for good, set " + Holders.forget(others)));
    }

    /** @param lacksLostVersions whether the global node lacks versions that no running member has */
    private Mono<Void> copy(List<SchemaSource> schema, boolean lacksLostVersions) {
        List<String> open = open(schema);
        Set<String> done = withState(DONE);
        Set<String> existing = tables(global);
        List<String> own = only(open, table -> !MARKS.contains(table));
        List<String> filled = only(own, table -> hasRows(global, table));
        List<String> compared =
                only(own, table -> filled.contains(table) || (existing.contains(table) && !done.contains(table)));
        requireMovable(own, filled, compared);
        filled.forEach(table -> checkIncompleteRows(table, lacksLostVersions));
        List<Statement> beginning = new ArrayList<>();
        for (String table : filled) {
            beginning.add(record(table, COPYING));
            if (done.contains(table)) {
                beginning.add(Statement.of(
                        "DELETE FROM named_database_moves WHERE name = ? AND state = ? AND digest IS NULL",
                        table,
                        DONE));
            }
        }
        List<String> marks = only(
                declared(schema),
                table -> MARKS.contains(table)
                        && existing.contains(table)
                        && (!done.contains(table) || !filled.isEmpty()));
        Map<String, String> digests = new TreeMap<>();
        own.forEach(table -> digests.put(table, TableCopy.EMPTY));
        return write(beginning)
                .thenMany(Flux.fromIterable(filled).concatMap(table -> of(table).copy(row -> true, true, table)))
                .thenMany(Flux.fromIterable(marks).concatMap(table -> copyMarks(table, done.contains(table), filled)))
                .thenMany(Flux.fromIterable(compared)
                        .concatMap(table -> of(table).verify().doOnNext(digest -> digests.put(table, digest))))
                .then(Mono.defer(() -> record(open, digests)))
                .doOnSuccess(recorded -> digests.forEach((table, digest) -> log.info(
                        "Copied table {} from the global database to {}; it has {} rows there",
                        table,
                        database.name(),
                        digest.split(" ", -1)[0])));
    }

    private TableCopy of(String table) {
        return new TableCopy(database, node, table);
    }

    /** Incomplete rows may still become visible, unless versions are lost. */
    private void checkIncompleteRows(String table, boolean lacksLostVersions) {
        int incomplete = TableCopy.incompleteRows(global, table);
        if (incomplete > 0 && !lacksLostVersions) {
            throw database.refusal(
                    "cannot take the rows of " + table + ", since " + incomplete
                            + " of them are incomplete on the global node",
                    "Start the other instances as well, and start again when corrosion status shows no incomplete rows. If"
                            + " their values are lost for good, insert these rows again in the global database.");
        } else if (incomplete > 0) {
            log.warn(
                    "Database {} takes over {} without {} incomplete rows, which stay in the global database",
                    database.name(),
                    table,
                    incomplete);
        }
    }

    private void requireMovable(List<String> own, List<String> filled, List<String> compared) {
        for (String table : filled) {
            List<String> hidden = hiddenColumns(global, table);
            if (!hidden.isEmpty()) {
                throw database.refusal(
                        "cannot take the rows of " + table + ", since the global node keeps values of " + hidden
                                + " beside that table, which lacks these columns or refuses these rows",
                        "Declare the table so that it takes them, start once without corrosion.database.name, and then move it.");
            }
            of(table).requireFit();
        }
        List<String> used = only(compared, table -> hasRows(node, table));
        List<String> interrupted = interrupted(own);
        for (String table : interrupted) {
            if (!compared.contains(table)) {
                throw of(table).differs();
            }
        }
        // A move of an earlier release has fired triggers, so it may have left rows in any table.
        List<String> written = interrupted.isEmpty() ? used : only(used, withState(DONE)::contains);
        if (!written.isEmpty()) {
            throw database.refusal(
                    "already has rows in " + written + ", which a move could overwrite",
                    "Start with corrosion.database.existing-tables=ignore. Then import the rows that you need, or delete those"
                            + " of the database " + database.name() + " and move again.");
        }
    }

    /** @param isInUse whether listeners have used the table before, so that only the marks for the filled tables are missing */
    private Mono<Void> copyMarks(String table, boolean isInUse, List<String> filled) {
        Set<String> foreign = foreignListeners(isInUse ? Set.copyOf(filled) : tables(node), isInUse);
        return of(table)
                .copy(
                        row -> !row.columns().contains("listener")
                                || !foreign.contains(String.valueOf(row.get("listener"))),
                        !isInUse,
                        isInUse ? filled.get(0) : table);
    }

    /** Returns the listeners whose marks stay behind: each of their queries reads tables, but none of the wanted ones. */
    private Set<String> foreignListeners(Set<String> wanted, boolean isInUse) {
        Set<String> foreign = new HashSet<>();
        Set<String> own = new HashSet<>();
        Set<String> there = tables(global);
        for (Row row : ModuleSql.query(
                global, Statement.of("SELECT listener, sql FROM corrosion_listener_queries WHERE query > 0"))) {
            List<String> read = SqlTokenizer.tokenize(String.valueOf(row.get(1))).stream()
                    .map(token -> SqlNames.lower(token.name()))
                    .filter(there::contains)
                    .toList();
            boolean isForeign =
                    !read.isEmpty() && read.stream().noneMatch(wanted::contains) && (isInUse || !canRun(row));
            (isForeign ? foreign : own).add(String.valueOf(row.get(0)));
        }
        foreign.removeAll(own);
        return foreign;
    }

    /** A query of a view names no table of this database, and may have a column that is called like one of the other. */
    private boolean canRun(Row stored) {
        try {
            node.explain(Statement.of(String.valueOf(stored.get(1))));
            return true;
        } catch (CorrosionException e) {
            return !String.valueOf(e.getMessage()).contains("no such table");
        }
    }

    /** Returns the digests of the moved tables whose source is still of interest. */
    private Map<String, String> watched() {
        Map<String, String> digests = moves ? digests() : new TreeMap<>();
        digests.keySet().retainAll(tables(global));
        return digests;
    }

    /** Deleting all rows does not count. */
    private boolean hasChanged(String table, String digest) {
        TableCopy copy = of(table);
        return TableCopy.hasCompleteRows(global, table)
                && !(copy.hasSameKey() && copy.digest(global).equals(digest));
    }

    /**
     * Refuses a table that is as it was moved, while its source has newer rows. The application has then gone back to the global
     * database, and a second move would do nothing.
     */
    void requireSourceUnchanged() {
        watched().forEach((table, digest) -> {
            TableCopy copy = of(table);
            if (copy.hasSameKey()
                    && hasChanged(table, digest)
                    && copy.digest(node).equals(digest)
                    && copy.lacksRows()) {
                throw database.refusal(
                        "has taken over " + table + " before, and lacks what was written to the global table since",
                        "To move again, choose another name for the database. To do without these writes, remove"
                                + " corrosion.database.existing-tables.");
            }
        });
    }

    /** Warns of the moved tables that were or are written in the global database after their move. */
    Disposable watchSource() {
        return Flux.defer(() -> Flux.fromIterable(watched().entrySet()))
                .flatMap(moved -> writtenLater(moved.getKey(), moved.getValue()), Integer.MAX_VALUE)
                .doOnError(e -> log.debug("Failed to watch the moved tables", e))
                .retryWhen(database.forEver())
                .subscribe(table -> {
                    String warning = "the table " + table
                            + " of the global database was written after its move, or on a node that"
                            + " was absent, and the database " + database.name()
                            + " lacks these writes: stop the writer, compare both"
                            + " with corrosion export, repeat the missing writes and deletes, and remove corrosion.database.existing-tables";
                    holders.warn("written " + table, warning);
                    log.error("Writes are missing: {}", warning);
                });
    }

    private Mono<String> writtenLater(String table, String digest) {
        Mono<Boolean> differs =
                Mono.fromCallable(() -> hasChanged(table, digest)).subscribeOn(database.scheduler());
        Flux<Boolean> writes = global.updates(table)
                .concatMap(update -> update.type() == TableUpdate.Type.ANY
                        ? differs
                        : Mono.just(update.type() == TableUpdate.Type.UPSERT));
        return Flux.merge(writes, differs).filter(written -> written).next().map(written -> table);
    }
}
