package dev.corrosion.client;

import dev.corrosion.Statement;
import dev.corrosion.SubscriptionEvent;
import dev.corrosion.SubscriptionEvent.Columns;
import dev.corrosion.SubscriptionEvent.EndOfQuery;
import dev.corrosion.SubscriptionEvent.RowChange;
import dev.corrosion.SubscriptionEvent.RowSnapshot;
import dev.corrosion.SubscriptionLostException;
import dev.corrosion.SubscriptionOptions;
import dev.corrosion.SubscriptionOptions.Position;
import dev.corrosion.SubscriptionPlan;
import dev.corrosion.client.protocol.Operation;
import dev.corrosion.internal.CallOrigin;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Signal;
import reactor.util.retry.Retry;

/**
 * Subscription that continues on the next connection. The agent is asked to continue after the last complete transaction; if it
 * cannot, the result is received again and compared with the known rows.
 */
final class ResumingSubscription {

    private final AgentLink link;
    private final Statement statement;
    private final SubscriptionOptions options;
    private final KnownResult known = new KnownResult();

    /** Changes of a transaction that is still incomplete. */
    private final List<RowChange> incomplete = new ArrayList<>();

    /** Position after the last emitted event; null to receive the result again. */
    private @Nullable Position position;

    private UUID subscription = new UUID(0, 0);
    private boolean begun;
    private final Retries retries = new Retries();

    /** Result that is being received. It is emitted only as a whole, since the next agent may have another one. */
    private final List<RowSnapshot> arriving = new ArrayList<>();

    /** Columns that wait for the first event with a change ID of their subscription. */
    private @Nullable Columns unannounced;

    private @Nullable List<Integer> key;

    private ResumingSubscription(AgentLink link, Statement statement, SubscriptionOptions options) {
        this.link = link;
        this.statement = statement;
        this.options = options;
        this.position = options.from();
    }

    static Flux<SubscriptionEvent> of(
            AgentLink link, CallOrigin origin, Statement statement, SubscriptionOptions options) {
        Mono<AgentConnection> connection = link.caughtUp(origin);
        return Flux.defer(() -> new ResumingSubscription(link, statement, options).events(connection));
    }

    private Flux<SubscriptionEvent> events(Mono<AgentConnection> connection) {
        return retries.run(connection, open -> learnKey(open).thenMany(eventsOn(open)))
                .retryWhen(Retry.indefinitely().filter(this::canCompare));
    }

    private Mono<Void> learnKey(AgentConnection connection) {
        return position != null || !known.isComplete()
                ? Mono.empty()
                : ResultStream.of(connection, new Operation.Explain(statement), SubscriptionPlan.class)
                        .doOnNext(plan ->
                                key = plan.key() == null ? null : plan.key().columns())
                        .then();
    }

    private Flux<SubscriptionEvent> eventsOn(AgentConnection connection) {
        incomplete.clear();
        arriving.clear();
        return ResultStream.of(
                        connection, new Operation.Subscribe(statement, currentOptions()), SubscriptionEvent.class)
                .doOnNext(this::noteVersions)
                .materialize() // an error must not overtake events that the position already counts
                .concatMapIterable(signal -> signal.isOnNext()
                        ? translate(Objects.requireNonNull(signal.get())).stream()
                                .map(Signal::next)
                                .toList()
                        : List.of(signal))
                .dematerialize();
    }

    private void noteVersions(SubscriptionEvent event) {
        if (event instanceof EndOfQuery end) {
            end.versions().forEach(link.seen()::add);
        } else if (event instanceof RowChange change) {
            link.seen().add(change.actor(), change.version());
        }
    }

    private SubscriptionOptions currentOptions() {
        return begun ? new SubscriptionOptions(options.onLag(), position, null, options.isDurable()) : options;
    }

    private boolean canCompare(Throwable error) {
        if (error instanceof SubscriptionLostException && position != null && known.isComplete()) {
            position = null;
            return true;
        }
        return false;
    }

    private List<SubscriptionEvent> translate(SubscriptionEvent event) {
        if (event instanceof Columns columns) {
            return begin(columns);
        } else if (event instanceof RowSnapshot snapshot) {
            arriving.add(snapshot);
            return List.of();
        } else if (event instanceof EndOfQuery end) {
            return end(end);
        }
        RowChange change = (RowChange) event;
        incomplete.add(change);
        if (!change.last()) {
            return List.of();
        }
        position = new Position(subscription, change.changeId());
        List<SubscriptionEvent> transaction =
                incomplete.stream().<SubscriptionEvent>map(known::apply).toList();
        incomplete.clear();
        return announced(transaction);
    }

    private List<SubscriptionEvent> begin(Columns columns) {
        subscription = columns.subscription();
        if (position == null) {
            unannounced = columns;
            return List.of();
        }
        retries.answered();
        boolean first = !begun;
        begun = true;
        return first ? List.of(columns) : List.of();
    }

    private List<SubscriptionEvent> end(EndOfQuery end) {
        List<SubscriptionEvent> events;
        if (known.isComplete()) {
            events = RepeatedResult.compare(known, arriving, key, end.changeId());
        } else {
            arriving.forEach(known::put);
            known.complete();
            events = new ArrayList<>(arriving);
            events.add(end);
        }
        arriving.clear();
        begun = true;
        retries.answered();
        position = new Position(subscription, end.changeId());
        return announced(events);
    }

    private List<SubscriptionEvent> announced(List<SubscriptionEvent> events) {
        if (unannounced == null || events.isEmpty()) {
            return events;
        }
        List<SubscriptionEvent> all = new ArrayList<>(List.of(unannounced));
        all.addAll(events);
        unannounced = null;
        return all;
    }
}
