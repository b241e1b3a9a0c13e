package dev.corrosion.delivery;

import dev.corrosion.ActorId;
import dev.corrosion.Member;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.SubscriptionEvent;
import dev.corrosion.WriteResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;

/**
 * Delivers each change of a result to one of the instances that run the same listener. Remembers in replicated tables what
 * has been handled, so that restarts and failures of instances repeat next to nothing.
 *
 * <p>Carries out the decisions of {@link DeliveryState} on the thread of its {@link DeliveryNode}.
 */
@SuppressWarnings("FutureReturnValueIgnored") // each outcome becomes an event
public final class SharedDelivery {

    /** Attempts to execute an earlier query, which may fail because the node is busy. */
    static final int COMPARISONS = 5;

    private static final Duration COMPARISON_PAUSE = Duration.ofSeconds(1);

    private static final int MAX_UNMARKED = 4 * Outbox.MAX_UNSAVED;

    private final DeliveryNode node;
    private final DeliveryOptions options;
    private final DeliveryHandler handler;
    private final DeliveryTables tables;
    private final int query;
    private final int shape;
    private final DeliveryLog log;
    private final SyncWait sync;
    private final FirstDeployment first;
    private final SideCheck sides;
    private final CompletableFuture<Void> begun = new CompletableFuture<>();
    private final CompletableFuture<Void> stopped = new CompletableFuture<>();
    private final List<Disposable> subscriptions = new CopyOnWriteArrayList<>();
    private final List<String> columns;

    /**
     * Keys whose marks this instance has deleted lately. They tell its own deletions from those of an operator who uses
     * SQL on the same node.
     */
    private final Set<String> unmarked = new LinkedHashSet<>();

    private @Nullable DeliveryState state;
    private Consumer<Set<String>> found = keys -> {};
    private Predicate<String> isFresh = key -> false;
    private boolean isNotedAsSide;
    private boolean isStopping;
    private volatile boolean isClosed;
    private volatile int waiting;

    private SharedDelivery(DeliveryNode node, DeliveryOptions options, List<String> columns, DeliveryHandler handler) {
        this.node = node;
        this.options = options;
        this.columns = List.copyOf(columns);
        this.handler = handler;
        this.query = RowState.query(options.query(), options.key(), columns);
        this.shape = RowState.shape(options, columns);
        this.tables = new DeliveryTables(options.name(), query, shape);
        this.log = new DeliveryLog(options.name());
        this.sync = new SyncWait(node, options.joinTimeout(), log);
        this.first = new FirstDeployment(node, options, this.columns, tables, log, key -> isFresh.test(key));
        this.sides = new SideCheck(node, options, query, tables, log);
    }

    /**
     * Starts a listener, which waits for the data of other nodes first.
     *
     * @param columns columns of the result
     */
    public static SharedDelivery start(
            DeliveryNode node, DeliveryOptions options, List<String> columns, DeliveryHandler handler) {
        SharedDelivery delivery = new SharedDelivery(node, options, columns, handler);
        node.execute(() -> delivery.sync.first(delivery::begin));
        return delivery;
    }

    private void begin() {
        if (isStopping || isClosed) {
            return;
        }
        node.status()
                .thenCompose(status -> first.prepare(status)
                        .thenApply(isReady -> Optional.of(status.startedAt()).filter(time -> isReady)))
                .whenComplete((started, failure) -> node.execute(() -> {
                    if (failure != null && cause(failure) instanceof OldRowsException refusal) {
                        log.refused(refusal);
                        begun.completeExceptionally(refusal);
                        return;
                    }
                    log.started(failure);
                    if (failure == null && started.isPresent()) {
                        open(started.get().toEpochMilli());
                    } else {
                        node.schedule(SyncWait.PAUSE, this::begin);
                    }
                }));
    }

    private static Throwable cause(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
    }

    /** Tells the witness which rows this listener knows itself, and asks it which rows have been written since the start. */
    void witnessedBy(Witness witness) {
        found = witness::leaveOut;
        isFresh = witness::hasSeen;
    }

    /** Completes when the listener has subscribed to its query. Fails only with an {@link OldRowsException}. */
    CompletionStage<Void> begun() {
        return begun;
    }

    private void open(long started) {
        if (isStopping || isClosed) {
            return;
        }
        String run = Long.toString(node.random() & Long.MAX_VALUE, Character.MAX_RADIX) + Names.tag(options.group());
        int served = options.kind() == DeliveryOptions.Kind.RUNS ? query : query | Instance.KEEPS;
        state = new DeliveryState(
                options, node.id(), new Instance(run, started, served, shape, Set.of(), Set.of(), false, List.of()));
        subscriptions.add(
                node.unwritable().subscribe(nodes -> node.execute(() -> handle(new DeliveryEvent.Unwritable(nodes)))));
        subscriptions.add(node.members().subscribe(this::changed));
        follow(tables.instances(), row -> row(row, "node"), this::instances);
        follow(tables.marks(), row -> row(row, "row_key"), this::marks);
        follow(tables.retries(), row -> row(row, "row_key"), this::retries);
        follow(options.query(), this::key, this::rows);
        if (isClosed) {
            close();
        }
    }

    private void changed(List<Member> now) {
        node.execute(() -> {
            log.members(now);
            handle(new DeliveryEvent.Members(now));
        });
    }

    private void follow(Statement statement, Function<Row, String> key, ResultFeed.Listener listener) {
        ResultFeed feed = new ResultFeed(node, statement, key, listener);
        subscriptions.add(feed);
        feed.open();
    }

    private static String row(Row row, String column) {
        return String.valueOf(row.get(column));
    }

    private String key(Row row) {
        return key(options.key(), row);
    }

    static String key(List<String> columns, Row row) {
        return KeyText.encode(columns.stream().map(row::get).toList());
    }

    private void rows(boolean all, Map<String, ChangedRow> rows) {
        found.accept(rows.keySet());
        rows.replaceAll((key, row) -> row.row().columns().equals(columns) ? row : row.with(known(row.row())));
        begun.complete(null);
        handle(new DeliveryEvent.Rows(all, rows));
    }

    private void instances(boolean all, Map<String, ChangedRow> rows) {
        Map<ActorId, @Nullable Instance> instances = new LinkedHashMap<>();
        rows.forEach((id, row) -> instances.put(ActorId.parse(id), row.isDeleted() ? null : Instance.of(row.row())));
        handle(new DeliveryEvent.OtherInstances(all, instances));
    }

    private void marks(boolean all, Map<String, ChangedRow> rows) {
        found.accept(rows.keySet());
        Map<String, Long> marks = new LinkedHashMap<>();
        rows.forEach((key, row) -> {
            // Skip this instance's own writes: it knows them, and may have handled a later state since.
            boolean isEcho = !row.isDeleted() || unmarked.contains(key);
            if (!isEcho || !node.id().equals(row.author())) {
                marks.put(key, row.isDeleted() ? RowState.NONE : row.row().getLong("state"));
            }
        });
        if (all || !marks.isEmpty()) {
            handle(new DeliveryEvent.Marks(all, marks));
        }
    }

    private void retries(boolean all, Map<String, ChangedRow> rows) {
        Map<String, @Nullable Request> requests = new LinkedHashMap<>();
        rows.forEach((key, row) -> requests.put(key, row.isDeleted() ? null : Request.of(row.row(), columns)));
        handle(new DeliveryEvent.Retries(all, requests));
    }

    private void handle(DeliveryEvent event) {
        DeliveryState deciding = state;
        if (deciding != null && !isClosed) {
            deciding.on(event, node.nanos()).forEach(this::carryOut);
            waiting = deciding.backlog();
        }
    }

    /** Returns the number of rows that wait for a call on any instance, as far as this one knows. Thread-safe. */
    public int waiting() {
        return waiting;
    }

    private void carryOut(DeliveryEffect effect) {
        if (effect instanceof DeliveryEffect.Call call) {
            call(call);
        } else if (effect instanceof DeliveryEffect.Write write) {
            write(write.batch());
        } else if (effect instanceof DeliveryEffect.Await await) {
            await(await.awaited());
        } else if (effect instanceof DeliveryEffect.AwaitSync) {
            sync.again(() -> handle(new DeliveryEvent.Synced()));
        } else if (effect instanceof DeliveryEffect.Compare compare) {
            compare(compare.query(), 1);
        } else if (effect instanceof DeliveryEffect.Wake wake) {
            node.schedule(wake.delay(), () -> handle(new DeliveryEvent.TimerFired()));
        } else if (effect instanceof DeliveryEffect.Stopped) {
            left();
        } else {
            log.report(effect);
        }
    }

    private void call(DeliveryEffect.Call call) {
        Work work = call.work();
        isNeedless(call)
                .thenCompose(isMarked -> isMarked
                        ? CompletableFuture.completedFuture(
                                Optional.<DeliveryEvent>of(new DeliveryEvent.Called(work.key(), null, true)))
                        : deliverIfOwn(call))
                .whenComplete((instead, failure) -> node.execute(() -> {
                    if (failure == null && instead.isPresent()) {
                        handle(instead.get());
                    } else {
                        called(work, failure);
                    }
                }));
    }

    /** Completes with what happened instead of a call, if the row belongs to another side. */
    private CompletionStage<Optional<DeliveryEvent>> deliverIfOwn(DeliveryEffect.Call call) {
        Work work = call.work();
        return sides.check(call).thenCompose(instead -> {
            if (instead.isPresent()) {
                return CompletableFuture.completedFuture(instead);
            }
            String obstacle = work.cause().obstacle();
            return obstacle == null
                    ? deliver(work).thenApply(done -> Optional.<DeliveryEvent>empty())
                    : node.write(List.of(tables.refuse(work, obstacle)))
                            .thenApply(done ->
                                    Optional.<DeliveryEvent>of(new DeliveryEvent.Called(work.key(), null, true)));
        });
    }

    /** Calls the listener, but not with the deletion of a row whose INSERT was given up: that follows the retry. */
    private CompletionStage<?> deliver(Work work) {
        if (work.type() != SubscriptionEvent.Type.DELETE) {
            return handler.handle(delivery(work));
        }
        return node.query(tables.givenUp(work.key())).thenCompose(rows -> {
            Row listed =
                    rows.isEmpty() ? null : Request.of(rows.get(0), columns).row();
            CompletionStage<?> step = listed != null && RowState.of(query, listed) == work.previous()
                    ? node.write(List.of(tables.hasLeft(work.key())))
                    : handler.handle(delivery(work));
            return step.thenApply(done -> true);
        });
    }

    /**
     * Checks whether a call can be skipped, and if so ends its request. It queries the database, since the
     * subscriptions may lag behind it.
     */
    private CompletionStage<Boolean> isNeedless(DeliveryEffect.Call call) {
        Work work = call.work();
        Work.Cause cause = work.cause();
        if (!cause.needsProof()) {
            return call.isChecked()
                    ? node.query(tables.mark(work.key())).thenApply(rows -> state(rows) == work.state())
                    : CompletableFuture.completedFuture(false);
        }
        return node.query(tables.proof(work, node.millis())).thenCompose(rows -> {
            boolean isHandled = rows.get(0).getBoolean("handled");
            boolean isAsked = rows.get(0).getBoolean("asked");
            if (cause.request() == null || !isAsked) {
                return CompletableFuture.completedFuture(isHandled || cause.request() != null);
            }
            return isHandled
                    ? node.write(List.of(tables.withdraw(work))).thenApply(done -> true)
                    : CompletableFuture.completedFuture(false);
        });
    }

    static long state(List<Row> marks) {
        return marks.isEmpty() ? RowState.NONE : marks.get(0).getLong("state");
    }

    private void called(Work work, @Nullable Throwable failure) {
        String error = null;
        if (failure != null) {
            Throwable cause = cause(failure);
            error = cause.toString();
            log.failed(work, work.attempt() >= options.maxAttempts(), cause);
        } else {
            log.succeeded();
        }
        handle(new DeliveryEvent.Called(work.key(), error, false));
    }

    private RowDelivery delivery(Work work) {
        ChangedRow row = work.row();
        ChangedRow old = work.old();
        long id = work.state() == RowState.NONE ? work.previous() : work.state();
        return new RowDelivery(
                options.name() + "/" + work.key() + "/" + work.type() + "/" + Long.toHexString(id),
                work.key(),
                Objects.requireNonNull(work.type()),
                row == null ? keyOnly(work.key()) : row.row(),
                row != null,
                old == null ? null : old.row(),
                row == null ? null : row.author(),
                row == null ? 0 : row.version(),
                work.attempt());
    }

    private Row keyOnly(String key) {
        List<@Nullable Object> values = KeyText.decode(key);
        @Nullable Object[] all = new @Nullable Object[columns.size()];
        for (int i = 0; i < all.length; i++) {
            for (int k = 0; k < values.size(); k++) {
                if (columns.get(i).equalsIgnoreCase(options.key().get(k))) {
                    all[i] = values.get(k);
                }
            }
        }
        return Row.of(columns, all);
    }

    private void write(Batch batch) {
        batch.marks().forEach((key, mark) -> {
            if (mark == RowState.NONE && unmarked.add(key) && unmarked.size() > MAX_UNMARKED) {
                unmarked.remove(unmarked.iterator().next());
            }
        });
        boolean notesSide = !isNotedAsSide && state != null && state.hasSides();
        List<Statement> statements = new ArrayList<>();
        if (notesSide) {
            tables.tagRequests();
            statements.add(Note.add(node, options.name(), Note.SIDE, Integer.toString(shape), query));
        }
        statements.addAll(tables.statements(batch, node.id(), node.millis()));
        node.write(statements)
                .whenComplete((result, failure) -> node.execute(() -> {
                    isNotedAsSide |= notesSide && failure == null;
                    written(result, failure);
                }));
    }

    private void written(@Nullable WriteResult result, @Nullable Throwable failure) {
        if (!isClosed) {
            log.written(failure);
        }
        handle(new DeliveryEvent.Written(result == null ? -1 : result.version()));
    }

    private void await(Instances.Awaited awaited) {
        CompletionStage<?> all = CompletableFuture.completedFuture(true);
        for (long version : awaited.versions()) { // one after the other, since each wait may occupy a thread
            all = all.thenCompose(done -> node.await(awaited.node(), version));
        }
        // A version that never arrives was lost with the disk of its author; later ones had time enough meanwhile.
        all.whenComplete((done, missing) -> node.execute(() -> handle(new DeliveryEvent.Arrived(awaited))));
    }

    /** Executes another query of this listener, to find out whether the rows handled under it have changed since. */
    private void compare(int other, int attempt) {
        if (isClosed) {
            return;
        }
        node.query(Note.select(options.name(), options.name()))
                .thenApply(rows -> Note.isLater(rows.stream().map(Note::of).toList(), options.name(), other, query))
                .exceptionally(failure -> true) // in doubt its marks stay
                .thenAccept(isLater -> compare(other, isLater, attempt));
    }

    private void compare(int other, boolean isLater, int attempt) {
        node.query(tables.query(other))
                .thenCompose(stored -> stored.isEmpty()
                        ? CompletableFuture.<DeliveryEvent.Compared>failedFuture(
                                new IllegalStateException("it is unknown"))
                        : compared(other, stored.get(0), isLater))
                .whenComplete((compared, failure) -> node.execute(() -> {
                    if (failure != null && attempt < COMPARISONS) {
                        node.schedule(COMPARISON_PAUSE, () -> compare(other, attempt + 1));
                        return;
                    }
                    if (failure != null) {
                        log.notCompared(failure);
                    }
                    if (compared == null && isLater) {
                        compareWithAbsentRows(other);
                    } else {
                        handle(
                                compared == null
                                        ? new DeliveryEvent.Compared(other, null, null, false, false, Set.of())
                                        : compared);
                    }
                }));
    }

    /** Reading is repeated until it succeeds, since a row that is taken for handled is not delivered. */
    private void compareWithAbsentRows(int later) {
        if (isClosed) {
            return;
        }
        AbsentRows rows = new AbsentRows(node, options, tables, later);
        rows.read()
                .whenComplete((absent, failure) -> node.execute(() -> {
                    if (absent == null) {
                        node.schedule(COMPARISON_PAUSE, () -> compareWithAbsentRows(later));
                        return;
                    }
                    record(rows, absent);
                    handle(new DeliveryEvent.Compared(later, null, null, false, true, absent));
                }));
    }

    private void record(AbsentRows rows, Set<String> recorded) {
        if (!isClosed) {
            rows.update(recorded).exceptionally(failure -> {
                node.execute(() -> node.schedule(options.lastRetry(), () -> record(rows, recorded)));
                return null;
            });
        }
    }

    private CompletionStage<DeliveryEvent.Compared> compared(int other, Row stored, boolean isLater) {
        List<String> selected = KeyText.texts(stored, "columns");
        List<String> key = KeyText.texts(stored, "key_columns");
        return new StoredQueries(node).execute(stored, options.key()).thenApply(result -> {
            Map<String, Long> states = new HashMap<>();
            Map<String, String> keys = new HashMap<>();
            for (Row row : result.rows()) {
                states.put(key(key, row), RowState.of(other, only(selected, row)));
                if (!key.equals(result.key())) {
                    keys.put(key(key, row), key(result.key(), row));
                }
            }
            return new DeliveryEvent.Compared(
                    other,
                    states,
                    key.equals(result.key()) ? null : keys,
                    options.hasSides() && stored.getBoolean("is_side"),
                    isLater,
                    Set.of());
        });
    }

    /** Returns a row with the columns that the result had at the start; the schema of a running node may change. */
    private Row known(Row row) {
        int[] places = columns.stream().mapToInt(row.columns()::indexOf).toArray();
        return Row.of(
                        columns,
                        Arrays.stream(places)
                                .mapToObj(place -> place < 0 ? null : row.get(place))
                                .toArray())
                .withDecimals((same, i) -> places[i] < 0 ? null : row.decimal(places[i]));
    }

    /** Returns a row with these columns, since a query that selects all gets those that are added to a table. */
    static Row only(List<String> columns, Row row) {
        return row.columns().equals(columns)
                ? row
                : Row.of(columns, columns.stream().map(row::get).toArray());
    }

    /**
     * Begins no further rows, and hands over to the other instances. Completes when they have what this one wrote, so that
     * the node can be closed.
     */
    public CompletionStage<Void> stop() {
        node.execute(() -> {
            isStopping = true;
            if (state == null) {
                end();
            } else {
                handle(new DeliveryEvent.Stop());
            }
        });
        return stopped;
    }

    private void left() {
        Statement leave = tables.leave(node.id());
        boolean isJob = options.kind() == DeliveryOptions.Kind.RUNS;
        node.write(isJob ? List.of(leave) : List.of(leave, Note.stops(options.name(), query)))
                .whenComplete((done, failure) -> node.execute(this::end));
    }

    private void end() {
        close();
        stopped.complete(null);
    }

    /** Ends at once without telling the others. Running calls are not interrupted. May be called on any thread. */
    public void close() {
        isClosed = true;
        waiting = 0;
        subscriptions.forEach(Disposable::dispose);
    }
}
