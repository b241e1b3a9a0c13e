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
import dev.corrosion.client.protocol.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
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
    private int lostBeforeResult;

    /** Result that is being received again. */
    private @Nullable RepeatedResult repeated;

    private ResumingSubscription(AgentLink link, Statement statement, SubscriptionOptions options) {
        this.link = link;
        this.statement = statement;
        this.options = options;
        this.position = options.from();
    }

    static Flux<SubscriptionEvent> of(AgentLink link, Statement statement, SubscriptionOptions options) {
        return Flux.defer(() -> new ResumingSubscription(link, statement, options).events());
    }

    private Flux<SubscriptionEvent> events() {
        return Flux.defer(() -> link.connection()
                        .flatMap(open -> link.caughtUp(open).onErrorReturn(open))
                        .flatMapMany(connection -> ResultStream.of(
                                connection,
                                new Operation.Subscribe(statement, currentOptions()),
                                SubscriptionEvent.class)))
                .materialize() // an error must not overtake events that the position already counts
                .concatMapIterable(signal -> signal.isOnNext()
                        ? translate(Objects.requireNonNull(signal.get())).stream()
                                .map(Signal::next)
                                .toList()
                        : List.of(signal))
                .<SubscriptionEvent>dematerialize()
                .retryWhen(Retry.indefinitely().filter(this::canContinue));
    }

    private SubscriptionOptions currentOptions() {
        return begun ? new SubscriptionOptions(options.onLag(), position, null, options.isDurable()) : options;
    }

    private boolean canContinue(Throwable error) {
        incomplete.clear();
        repeated = null;
        if (error instanceof SubscriptionLostException && position != null && known.isComplete()) {
            position = null;
            return true;
        }
        if (error instanceof DisconnectedException lost && lost.wasSent() && position == null && !known.isComplete()) {
            return ++lostBeforeResult < 2; // the query may be what ends the agents
        }
        return error instanceof DisconnectedException;
    }

    private List<SubscriptionEvent> translate(SubscriptionEvent event) {
        if (event instanceof Columns columns) {
            return begin(columns);
        } else if (event instanceof RowSnapshot snapshot) {
            return row(snapshot);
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
        return transaction;
    }

    private List<SubscriptionEvent> begin(Columns columns) {
        boolean first = !begun;
        begun = true;
        subscription = columns.subscription();
        if (!first && position == null) {
            repeated = new RepeatedResult(columns);
        }
        return first ? List.of(columns) : List.of();
    }

    private List<SubscriptionEvent> row(RowSnapshot snapshot) {
        if (repeated != null) {
            repeated.add(snapshot);
            return List.of();
        }
        known.put(snapshot);
        return List.of(snapshot);
    }

    private List<SubscriptionEvent> end(EndOfQuery end) {
        List<SubscriptionEvent> events = repeated == null ? List.of(end) : repeated.compareWith(known, end);
        repeated = null;
        known.complete();
        position = new Position(subscription, end.changeId());
        return events;
    }
}
