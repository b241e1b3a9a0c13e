package dev.corrosion.simulation.scenarios;

import dev.corrosion.ActorId;
import dev.corrosion.AwaitTimeoutException;
import dev.corrosion.Row;
import dev.corrosion.SubscriptionEvent;
import dev.corrosion.SubscriptionEvent.Columns;
import dev.corrosion.SubscriptionEvent.EndOfQuery;
import dev.corrosion.SubscriptionEvent.RowChange;
import dev.corrosion.SubscriptionEvent.RowSnapshot;
import dev.corrosion.SubscriptionLagException;
import dev.corrosion.SubscriptionLostException;
import dev.corrosion.SubscriptionOptions;
import dev.corrosion.simulation.simulator.NodeRun;
import dev.corrosion.simulation.simulator.World;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.BaseSubscriber;

/**
 * Follows a query change by change. When it subscribes again, it resumes at its last change or a few changes earlier.
 * After each step its rows must equal a result that the query had on this node, no older than the previous one.
 */
final class OracleClient extends OracleSubscriber<SubscriptionEvent> {

    /** Offset of a change that has not happened yet. */
    private static final int NEVER = 1_000_000;

    /** Maximum number of changes that it goes back when it resumes. */
    private static final int MAX_FORGOTTEN = 6;

    private final SubscriptionOracle oracle;
    private final Kind kind;

    private @Nullable SubscriberState state;
    private List<String> columns = List.of();
    private boolean columnsReceived;
    private int position;
    private int longWaitsBefore;
    private boolean fromUnknownChange;
    private SubscriptionOptions.@Nullable After after;
    private long subscribedAt;

    /**
     * Options of the client.
     *
     * @param slow whether it requests a few events at a time
     * @param coalescing whether it accepts one step instead of many when it lags
     * @param durable whether it resumes after a restart
     */
    record Kind(boolean slow, boolean coalescing, boolean durable) {}

    OracleClient(SubscriptionOracle oracle, World world, Random random, QueryStates states, Kind kind) {
        super(world, random, states, kind.slow());
        this.oracle = oracle;
        this.kind = kind;
    }

    @Override
    void subscribe(NodeRun process, BaseSubscriber<SubscriptionEvent> subscriber) {
        SubscriberState before = state;
        if (before != null && random.nextInt(4) == 0) {
            before = null;
        } else if (before != null && random.nextInt(3) == 0) {
            before = before.before(random.nextInt(1 + Math.min(MAX_FORGOTTEN, before.changes())));
        }
        if (before == null) {
            longWaitsBefore = oracle.longWaits();
        } else if (kind.coalescing()) {
            // Within a coalesced step, the change ID does not tell which changes have been received.
            before = before.lastCompleteStep();
        }
        state = before;
        columnsReceived = false;
        position = before == null ? states.latest() : before.position;
        process.node().subscribe(states.query.statement(), options(before)).subscribe(subscriber);
    }

    private SubscriptionOptions options(@Nullable SubscriberState before) {
        SubscriptionOptions options = SubscriptionOptions.DEFAULT;
        if (kind.coalescing()) {
            options = options.coalescing();
        }
        if (kind.durable() && (before == null || random.nextBoolean())) {
            options = options.durable();
        }
        fromUnknownChange = before != null && random.nextInt(20) == 0;
        if (before != null) {
            options = options.from(before.subscription, before.changeId() + (fromUnknownChange ? NEVER : 0));
        }
        subscribedAt = world.time.now();
        after = random.nextInt(6) == 0 ? oracle.anyAfter() : null;
        return after == null ? options : options.after(after.actor(), after.version(), after.timeout());
    }

    @Override
    void onEvent(SubscriptionEvent original) {
        SubscriptionEvent event = world.plantedBug().event(states.machine.process(), original);
        if (event instanceof Columns names) {
            columnsReceived(names);
        } else if (event instanceof RowSnapshot row) {
            require(row.row().columns().equals(columns), "a row with other columns: " + row);
            state().row(row.rowId(), row.row());
        } else if (event instanceof EndOfQuery end) {
            ended(end);
        } else if (event instanceof RowChange change) {
            changed(change);
        }
    }

    private SubscriberState state() {
        SubscriberState known = state;
        if (known == null || !columnsReceived) {
            throw new AssertionError("an event came before the columns");
        }
        return known;
    }

    private void columnsReceived(Columns names) {
        require(!columnsReceived, "the columns came twice");
        columnsReceived = true;
        columns = names.names();
        SubscriptionOptions.After first = after;
        if (first != null) {
            oracle.count("waited for a version");
            position = Math.max(position, oracle.positionOf(states, first.actor(), first.version()));
        }
        after = null;
        SubscriberState before = state;
        if (before == null) {
            state = new SubscriberState(names.subscription(), states.machine.process(), position);
        } else {
            oracle.count("resumed");
            require(!fromUnknownChange, "it goes on after a change that has not happened");
            require(names.subscription().equals(before.subscription), "it goes on as " + names.subscription());
            NodeRun process = states.machine.process();
            if (before.process != process) {
                oracle.count("resumed after a restart");
                require(kind.durable(), "it goes on after a restart");
                before.process = process;
            }
        }
    }

    private void ended(EndOfQuery end) {
        SubscriberState all = state();
        int from = Math.max(position, oracle.positionOfAllUpTo(states, end.versions()));
        int found = states.find(all.rows(), from);
        require(found != QueryStates.NONE, "the query has not given these rows since it subscribed: " + end);
        all.end(end.changeId(), Math.max(found, from));
        oracle.count("snapshots");
    }

    private void changed(RowChange change) {
        SubscriberState all = state();
        require(all.isComplete(), "a change before the end of the query: " + change);
        long next = change.changeId();
        boolean repeats = kind.coalescing() && !change.last() && next == all.changeId(); // within a coalesced step
        require(
                repeats || (kind.coalescing() ? next > all.changeId() : next == all.changeId() + 1),
                "the id is not the next: " + change);
        ActorId actor = change.actor();
        require(
                actor == null
                        ? oracle.mayLackTransaction(states, kind.durable())
                        : oracle.isKnown(actor, change.version()),
                "nobody has written this version: " + change);
        oracle.count(next == all.changeId() + 1 ? "changes" : "coalesced changes");
        all.take(change);
        if (change.last()) {
            int found = states.find(all.rows(), all.position);
            require(found != QueryStates.NONE, "the query never gave this result, or not since the one before");
            all.reached(found);
        }
    }

    @Override
    void failed(Throwable failure) {
        SubscriberState before = state;
        int since = before == null ? position : before.position;
        boolean notKept = longWaitsBefore < oracle.longWaits() || states.isLarge() || oracle.hasSmallLimits();
        boolean failing = states.failedSince(since);
        if (failure instanceof SubscriptionLostException) {
            oracle.count("lost");
            boolean sameRun = before != null && before.process == states.machine.process();
            boolean mayGoOn = kind.durable() ? !oracle.mayLoseJournal() : sameRun && !failing && !oracle.isChanging();
            require(before != null && !columnsReceived, "it was lost after it had resumed: " + failure);
            require(!mayGoOn || notKept || fromUnknownChange, "it was lost for no reason: " + failure);
        } else if (failure instanceof SubscriptionLagException) {
            oracle.count("fell behind");
            require(!kind.coalescing() && notKept, "it was not behind: " + failure);
        } else if (failure instanceof AwaitTimeoutException) {
            oracle.count("waited in vain");
            SubscriptionOptions.After first = after;
            require(
                    first != null
                            && world.time.now() - subscribedAt
                                    >= first.timeout().toNanos(),
                    "too early: " + failure);
        } else {
            oracle.count("failed queries");
            require(failing || oracle.isExpected(failure), "it failed, and the query did not: " + failure);
        }
        boolean resumes = !(failure instanceof SubscriptionLostException) && random.nextBoolean();
        if (before != null && !(resumes && before.isComplete())) {
            state = null;
        }
    }

    @Override
    void disconnected() {
        SubscriberState known = state;
        if (known != null && !known.isComplete()) {
            state = null;
        }
    }

    @Override
    boolean isWaiting() {
        return after != null;
    }

    @Override
    @Nullable Map<Row, Integer> known() {
        SubscriberState all = state;
        boolean whole = all != null && columnsReceived && all.isComplete() && all.isWhole();
        require(whole, "nothing is under way, and more should follow");
        return all == null ? null : all.rows();
    }

    @Override
    public String toString() {
        return kind + " " + state;
    }
}
