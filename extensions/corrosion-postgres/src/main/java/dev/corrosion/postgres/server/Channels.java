package dev.corrosion.postgres.server;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.Statement;
import dev.corrosion.SubscriptionEvent;
import dev.corrosion.SubscriptionEvent.EndOfQuery;
import dev.corrosion.SubscriptionEvent.RowChange;
import dev.corrosion.SubscriptionLagException;
import dev.corrosion.client.internal.ChangeJson;
import dev.corrosion.postgres.type.PgException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscription;
import reactor.core.publisher.BaseSubscriber;

/** Queries to which a session listens; the text of a query is its channel. Used by the thread of the session only. */
final class Channels implements AutoCloseable {

    private static final int MAX_CHANNELS = 100;

    /** Number of changes of a query that wait to be sent. The node keeps further ones, up to its own limit. */
    private static final int WINDOW = 32;

    private final Corrosion corrosion;
    private final Wire wire;
    private final int processId;
    private final Map<String, Channel> channels = new HashMap<>();
    private @Nullable Notifications notifications;

    Channels(Backend backend, Wire wire, int processId) {
        this.corrosion = backend.corrosion();
        this.wire = wire;
        this.processId = processId;
    }

    /**
     * Subscribes to a query. All changes after the return are sent.
     *
     * @param sql the query for SQLite; null if the client sent a mere name
     */
    void listen(String query, @Nullable String sql, Client client) {
        if (sql == null) {
            throw new PgException(
                    "0A000",
                    "LISTEN needs a query as channel, such as LISTEN \"SELECT id, title FROM todo\"; there is no NOTIFY");
        }
        if (channels.containsKey(query)) {
            return;
        }
        if (channels.size() == MAX_CHANNELS) {
            throw new PgException(
                    "54000", "the connection listens to " + MAX_CHANNELS + " queries: UNLISTEN some of them");
        }
        client.requireQuery(sql);
        Notifications sender = notifications;
        if (sender == null) {
            sender = new Notifications(wire, processId);
            notifications = sender;
        }
        Channel channel = new Channel(query, sender);
        corrosion.subscribe(Statement.of(sql)).subscribe(channel);
        channel.awaitStart();
        channels.put(query, channel);
    }

    /** @param query text as in LISTEN, or {@code *} for all */
    void unlisten(String query) {
        if (query.equals("*")) {
            channels.values().forEach(Channel::cancel);
            channels.clear();
        } else {
            Channel channel = channels.remove(query);
            if (channel != null) {
                channel.cancel();
            }
        }
    }

    @Override
    public void close() {
        unlisten("*");
        if (notifications != null) {
            notifications.close();
        }
    }

    /** Subscriber to one query. */
    private static final class Channel extends BaseSubscriber<SubscriptionEvent> {

        private final String query;
        private final Notifications sender;
        private final CompletableFuture<Boolean> started = new CompletableFuture<>();

        Channel(String query, Notifications sender) {
            this.query = query;
            this.sender = sender;
        }

        void awaitStart() {
            try {
                started.get();
            } catch (InterruptedException e) {
                cancel();
                throw new PgException("57014", "the client cancelled the statement");
            } catch (ExecutionException e) {
                throw e.getCause() instanceof CorrosionException known
                        ? known
                        : new CorrosionException("failed to subscribe", e);
            }
        }

        @Override
        protected void hookOnSubscribe(Subscription subscription) {
            subscription.request(WINDOW);
        }

        @Override
        protected void hookOnNext(SubscriptionEvent event) {
            if (event instanceof RowChange change) {
                sender.send(query, ChangeJson.of(change), () -> request(1));
                return;
            }
            if (event instanceof EndOfQuery) {
                started.complete(true);
            }
            request(1);
        }

        @Override
        protected void hookOnError(Throwable e) {
            if (!started.completeExceptionally(e)) {
                sender.end(ErrorResponse.fatal(
                        e instanceof SubscriptionLagException ? "54000" : "57P01",
                        "LISTEN has ended: " + e.getMessage()));
            }
        }

        @Override
        protected void hookOnComplete() {
            if (!started.completeExceptionally(new CorrosionException("the node is shutting down"))) {
                sender.end(ErrorResponse.fatal("57P01", "terminating connection because the node is shutting down"));
            }
        }
    }
}
