package dev.corrosion.delivery;

import dev.corrosion.Member;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;

/**
 * Runs a {@link SharedDelivery} under the name that {@link Names} chooses, and restarts it when that name changes. That
 * happens when the last instance without an application name has gone, or when two applications find that both have
 * claimed the name.
 */
@SuppressWarnings("FutureReturnValueIgnored") // each outcome is handled on the thread of the node
public final class ApplicationDelivery {

    /**
     * Time for which the {@link Witness} keeps running after the listener has subscribed, to report earlier changes.
     */
    private static final Duration OVERLAP = Duration.ofSeconds(1);

    private final DeliveryNode node;
    private final DeliveryOptions options;
    private final List<String> columns;
    private final DeliveryHandler handler;
    private final DeliveryLog log;
    private final int query;
    private final int shape;
    private final List<Disposable> subscriptions = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Void> begun = new CompletableFuture<>();
    private final Table notes = new Table();
    private final Table instances = new Table();
    private final Witness witness;
    private CompletionStage<?> stored = CompletableFuture.allOf();
    private @Nullable String nodeName;
    private @Nullable List<Member> members;
    private boolean isDiscovering = true;

    /** Whether a write, a stop or a pause is under way. The name is chosen again when it ends. */
    private boolean isBusy;

    private boolean hasSettled;
    private boolean isMoving;

    /** Whether the listener has run under its name, with any query. */
    private volatile boolean isDeployed;

    private volatile boolean isEnding;
    private volatile @Nullable Throwable refusal;
    private volatile @Nullable SharedDelivery running;
    private volatile @Nullable String name;

    /** Name that the listener will probably get, judged by the data that this node has so far. */
    private volatile String likelyName;

    private final class Table implements ResultFeed.Listener {

        final Map<String, Row> rows = new LinkedHashMap<>();
        boolean isRead;

        @Override
        public void changed(boolean all, Map<String, ChangedRow> changes) {
            if (all) {
                isRead = true;
                rows.clear();
            }
            changes.forEach(
                    (key, change) -> rows.compute(key, (same, old) -> change.isDeleted() ? null : change.row()));
            decide();
        }
    }

    private ApplicationDelivery(
            DeliveryNode node, DeliveryOptions options, List<String> columns, DeliveryHandler handler) {
        this.node = node;
        this.options = options;
        this.columns = List.copyOf(columns);
        this.handler = handler;
        this.likelyName = options.name();
        this.log = new DeliveryLog(options.name());
        this.query = RowState.query(options.query(), options.key(), columns);
        this.shape = RowState.shape(options, columns);
        this.witness = new Witness(
                node,
                options,
                log,
                () -> options.kind() != DeliveryOptions.Kind.NEW_ROWS || isDeployed || begun.isDone());
        if (options.kind() == DeliveryOptions.Kind.RUNS) {
            witness.dispose();
        }
        subscriptions.add(witness);
    }

    /**
     * Starts a listener, which waits for the data of other nodes first.
     *
     * @param columns columns of the result
     */
    public static ApplicationDelivery start(
            DeliveryNode node, DeliveryOptions options, List<String> columns, DeliveryHandler handler) {
        ApplicationDelivery delivery = new ApplicationDelivery(node, options, columns, handler);
        node.execute(delivery::begin);
        return delivery;
    }

    private Names names(Collection<Row> rows) {
        return new Names(options, query, rows.stream().map(Note::of).toList());
    }

    private void begin() {
        Names both = names(List.of());
        node.query(Note.select(both.plain(), both.qualified()))
                .thenApply(this::names)
                .thenAccept(known -> {
                    likelyName = known.choose(Set.of());
                    isDeployed = known.notes().stream()
                            .anyMatch(note -> Note.hasRun(known.notes(), likelyName, note.query()));
                    if (Note.hasRun(known.notes(), likelyName, query)) {
                        begun.complete(null);
                    }
                });
        witness.open();
        new SyncWait(node, options.joinTimeout(), log).first(() -> open(both));
    }

    private void open(Names both) {
        if (isEnding) {
            return;
        }
        witness.watch(true);
        if (options.group().isEmpty()) {
            run(both.under(both.plain()));
            return;
        }
        subscriptions.add(node.members()
                .subscribe(now -> node.execute(() -> {
                    members = now;
                    decide();
                })));
        follow(Note.select(both.plain(), both.qualified()), notes);
        follow(
                Statement.of(
                        "SELECT listener, node, run, started, query FROM corrosion_listeners WHERE listener = ? AND node <> ?",
                        both.plain(),
                        node.id().toString()),
                instances);
        node.schedule(Duration.ofNanos(Instances.DISCOVERY_NANOS), () -> {
            isDiscovering = false;
            decide();
        });
        if (isEnding) {
            close();
        }
    }

    private void follow(Statement statement, Table table) {
        ResultFeed feed = new ResultFeed(node, statement, row -> row.get(0) + " " + row.get(1), table);
        subscriptions.add(feed);
        feed.open();
    }

    private void decide() {
        List<Member> known = members;
        if (isEnding || isBusy || known == null || !notes.isRead || !instances.isRead) {
            return;
        }
        Names names = names(notes.rows.values());
        likelyName = names.choose(Set.of());
        if (!names.has(Note.CLAIMS) && !names.has(Note.YIELDS)) {
            claim(names, known);
            return;
        }
        List<Row> others = names.ownsPlainName() ? List.of() : live(known);
        if (others == null) {
            return;
        }
        String wanted = names.choose(others.stream()
                .filter(other -> !Names.hasTag(String.valueOf(other.get("run"))))
                .map(other ->
                        nodeName(other, known).equals(options.group()) ? query : RowState.query(other.getLong("query")))
                .collect(Collectors.toSet()));
        SharedDelivery present = running;
        if (present == null) {
            enter(names, wanted, others, known.stream().anyMatch(Member::isPresent));
        } else if (!wanted.equals(name)) {
            name = null;
            isMoving = true;
            after(present.stop(), () -> running = null);
        }
    }

    /**
     * Claims the listener's name for this application, unless instances without an application name use it and belong
     * to another application. Only the names of their nodes show that, since a node is named after its application by
     * default.
     */
    private void claim(Names names, List<Member> known) {
        List<Row> others = names.isDoubtful() ? live(known) : List.of();
        if (others == null) {
            return;
        }
        if (!others.isEmpty() && nodeName == null) {
            after(node.status().thenAcceptAsync(status -> nodeName = status.name(), node::execute), () -> {});
            return;
        }
        boolean yields = !others.isEmpty()
                && options.group().equals(nodeName)
                && others.stream()
                        .map(other -> nodeName(other, known))
                        .noneMatch(other -> other.equals("node") || other.contains(options.group()));
        write(List.of(Note.add(node, names.plain(), yields ? Note.YIELDS : Note.CLAIMS, options.group(), 0)), () -> {});
    }

    private static String nodeName(Row instance, List<Member> known) {
        return known.stream()
                .filter(member -> member.id().toString().equals(instance.get("node")))
                .map(Member::name)
                .findFirst()
                .orElse("");
    }

    /** Returns the other instances that run under the plain name, or null if that is not known yet. */
    private @Nullable List<Row> live(List<Member> known) {
        Map<String, Member> byId = new HashMap<>();
        known.forEach(member -> byId.put(member.id().toString(), member));
        List<Row> live = new ArrayList<>();
        for (Row instance : instances.rows.values()) {
            Member member = byId.get(String.valueOf(instance.get("node")));
            if (member == null && isDiscovering) {
                return null;
            }
            if (member != null
                    && member.isPresent()
                    && member.startedAt().toEpochMilli() == instance.getLong("started")) {
                live.add(instance);
            }
        }
        return live;
    }

    /** Starts the listener under the wanted name, after noting its use of the name or copying its progress there. */
    private void enter(Names names, String wanted, List<Row> others, boolean hasMembers) {
        Runnable start = () -> {
            if (!names.ownsPlainName()) {
                log.named(names, wanted);
            } else if (names.isDoubtful()) {
                log.takesOver();
            }
            run(names.under(wanted));
        };
        if (!wanted.equals(names.plain())) {
            // Instances of this application that still use the plain name must first finish and record their calls.
            String tag = Names.tag(options.group());
            if (others.stream()
                    .noneMatch(other -> String.valueOf(other.get("run")).endsWith(tag))) {
                write(names.inheritance(isMoving), start);
            }
        } else if (hasMembers && names.ownsPlainName() && !names.has(Note.USES) && !hasSettled) {
            hasSettled = true; // the claim of an application that was started at the same time may be on its way
            pause(Duration.ofNanos(Instances.SETTLING_NANOS));
        } else {
            int first = names.knowsQuery(Note.QUERY) ? 0 : query;
            Statement uses = Note.add(node, wanted, Note.USES, options.group(), first);
            write(names.isDoubtful() ? List.of(uses, names.backUp()) : List.of(uses), start);
        }
    }

    private void write(List<Statement> statements, Runnable then) {
        after(statements.isEmpty() ? CompletableFuture.completedFuture(true) : node.write(statements), then);
    }

    private void after(CompletionStage<?> step, Runnable then) {
        isBusy = true;
        step.whenComplete((done, failure) -> node.execute(() -> {
            if (isEnding) {
                return;
            }
            log.started(failure);
            if (failure == null) {
                then.run();
            }
            pause(failure == null ? Duration.ofMillis(10) : SyncWait.PAUSE); // for the subscriptions to follow
        }));
    }

    private void pause(Duration time) {
        isBusy = true;
        node.schedule(time, () -> {
            isBusy = false;
            decide();
        });
    }

    private void run(DeliveryOptions named) {
        SharedDelivery delivery = SharedDelivery.start(node, named, columns, handler);
        running = delivery;
        name = named.name();
        delivery.witnessedBy(witness);
        delivery.begun().exceptionally(cause -> {
            witness.discard();
            refusal = cause;
            begun.completeExceptionally(cause);
            close();
            return null;
        });
        delivery.begun().thenRun(() -> {
            begun.complete(null);
            node.schedule(OVERLAP, () -> {
                if (!isEnding) {
                    storeWitnessed(named.name());
                }
            });
        });
        if (isEnding) {
            delivery.close();
        }
    }

    private CompletionStage<?> storeWitnessed(String listener) {
        List<Statement> all = witness.end(listener, storedName() != null, query, shape);
        for (int from = 0; from < all.size(); from += Departures.MAX_BATCH) {
            List<Statement> batch = all.subList(from, Math.min(all.size(), from + Departures.MAX_BATCH));
            CompletableFuture<Void> next = new CompletableFuture<>();
            stored.thenRun(() -> store(batch, next));
            stored = next;
        }
        return stored;
    }

    private void store(List<Statement> batch, CompletableFuture<Void> done) {
        node.write(batch)
                .whenComplete((written, failure) -> node.execute(() -> {
                    log.written(failure);
                    if (failure == null || isEnding) {
                        done.complete(null);
                    } else {
                        node.schedule(Duration.ofSeconds(1), () -> store(batch, done));
                    }
                }));
    }

    /** Completes when rows that enter and leave the result are noticed, which may be before deliveries begin. */
    public CompletionStage<Void> watching() {
        return witness.watching();
    }

    /** Returns the name of the listener in the tables; null until it is known, and while it changes. Thread-safe. */
    public @Nullable String storedName() {
        return options.group().isEmpty() ? options.name() : name;
    }

    /**
     * Completes when the first deployment of the query has dealt with the old rows. No row that is written later is skipped. Fails
     * with an {@link OldRowsException} if the listener has ended because of such rows.
     */
    public CompletionStage<Void> begun() {
        return begun;
    }

    /** Returns the exception with which {@link #begun} has failed. Thread-safe. */
    public Optional<Throwable> refusal() {
        return Optional.ofNullable(refusal);
    }

    /** Returns the number of rows that wait for a call on any instance, as far as this one knows. Thread-safe. */
    public int waiting() {
        SharedDelivery present = running;
        return present == null ? 0 : present.waiting();
    }

    /** Hands over like {@link SharedDelivery#stop}. */
    public CompletionStage<Void> stop() {
        return CompletableFuture.completedFuture(true)
                .thenComposeAsync(
                        now -> {
                            SharedDelivery present = end();
                            String last = name;
                            return storeWitnessed(last == null ? likelyName : last)
                                    .thenCompose(done -> present == null ? CompletableFuture.allOf() : present.stop());
                        },
                        node::execute);
    }

    /** Ends at once like {@link SharedDelivery#close}. May be called on any thread. */
    public void close() {
        SharedDelivery present = end();
        if (present != null) {
            present.close();
        }
    }

    private @Nullable SharedDelivery end() {
        isEnding = true;
        subscriptions.forEach(Disposable::dispose);
        begun.complete(null);
        return running;
    }
}
