package dev.corrosion.simulation.scenarios;

import dev.corrosion.Row;
import dev.corrosion.simulation.simulator.NodeRun;
import dev.corrosion.simulation.simulator.World;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscription;
import reactor.core.Disposable;
import reactor.core.publisher.BaseSubscriber;

/**
 * Subscriber of a query on one machine, which subscribes and cancels repeatedly and reads events fast or slowly. Its
 * events must always match the results of the query.
 */
abstract class OracleSubscriber<E> {

    private static final int MAX_WANTED = 4;

    final World world;
    final Random random;
    final QueryStates states;

    /** Whether it requests a few events at a time. */
    private final boolean slow;

    private @Nullable Attempt attempt;

    OracleSubscriber(World world, Random random, QueryStates states, boolean slow) {
        this.world = world;
        this.random = random;
        this.states = states;
        this.slow = slow;
    }

    /** One subscription. Events that arrive after its end are ignored. */
    private final class Attempt extends BaseSubscriber<E> {

        private boolean requestedAll;

        @Override
        protected void hookOnSubscribe(Subscription subscription) {
            if (slow) {
                request(1L + random.nextInt(MAX_WANTED));
            } else {
                requestAll();
            }
        }

        void requestAll() {
            requestedAll = true;
            requestUnbounded();
        }

        @Override
        protected void hookOnNext(E event) {
            handle(() -> onEvent(event));
        }

        @Override
        protected void hookOnError(Throwable failure) {
            handle(() -> {
                attempt = null;
                failed(failure);
            });
        }

        @Override
        protected void hookOnComplete() {
            handle(() -> {
                attempt = null;
                require(states.machine.isLeaving(), "it ended");
            });
        }

        private void handle(Runnable what) {
            if (attempt != this || states.isHuge()) {
                return;
            }
            try {
                what.run();
            } catch (AssertionError e) {
                violated(e); // not thrown, since the calling code of the node might handle it
            }
        }
    }

    /** Subscribes on the running node. */
    final void connect() {
        Attempt connecting = new Attempt();
        attempt = connecting;
        subscribe(states.machine.process(), connecting);
    }

    abstract void subscribe(NodeRun process, BaseSubscriber<E> subscriber);

    abstract void onEvent(E event);

    abstract void failed(Throwable failure);

    /** Cancels the subscription. */
    final void disconnect() {
        Disposable disconnecting = attempt;
        attempt = null;
        if (disconnecting != null) {
            disconnecting.dispose();
        }
        disconnected();
    }

    /** Called when the node has stopped or crashed. */
    final void nodeStopped() {
        attempt = null;
        disconnected();
    }

    /** Called when the subscription has ended, cancelled or not. */
    abstract void disconnected();

    final boolean isConnected() {
        return attempt != null;
    }

    /** Requests some more events if it is slow. */
    final void requestSome() {
        Attempt here = attempt;
        if (here != null && !here.requestedAll) {
            here.request(1L + random.nextInt(MAX_WANTED));
        }
    }

    final void requestAll() {
        Attempt here = attempt;
        if (here != null && !here.requestedAll) {
            here.requestAll();
        }
    }

    /**
     * Checks the rows at a time when no events are pending: a subscriber that has requested all must have the current
     * result.
     */
    final void check() {
        Attempt here = attempt;
        if (here == null || !here.requestedAll || isWaiting() || states.isFailing()) {
            return;
        }
        Map<Row, Integer> known = known();
        if (known != null) {
            require(states.isLatest(known), "nothing is under way, and the query gives " + states.describeLatest());
        }
    }

    /** Returns whether it waits for a version before its first event. */
    abstract boolean isWaiting();

    /** Returns its rows, each with the number of its occurrences, or null if a check has failed. */
    abstract @Nullable Map<Row, Integer> known();

    final void require(boolean condition, String failure) {
        if (!condition) {
            violated(new AssertionError(failure));
        }
    }

    final void violated(AssertionError failure) {
        world.violated(new AssertionError(
                String.format("%.6f s, %s: %s%n  %s", world.time.now() / 1e9, states, failure.getMessage(), this),
                failure));
    }
}
