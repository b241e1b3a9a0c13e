package dev.corrosion.node.lookups;

import dev.corrosion.internal.PeerRowsReader;
import dev.corrosion.node.antientropy.AntiEntropy;
import dev.corrosion.node.replication.Replication;
import dev.corrosion.node.runtime.EventLoop;
import dev.corrosion.node.runtime.MemberView;
import dev.corrosion.node.runtime.NodeContext;
import dev.corrosion.protocol.sync.LookupMessage;
import dev.corrosion.subscription.Subscriptions;
import dev.corrosion.transport.ExchangeResponder;
import dev.corrosion.transport.Peer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;

/** Starts a {@link Follower} for each reader when the own copy falls behind, and serves the followers of other nodes. Thread-safe. */
public final class PeerLookups {

    private final OwnCopy own;
    private final Sources sources;
    private final Subscriptions subscriptions;
    private final SourceServer server;
    private final EventLoop loop;
    private final List<Watch> watches = new CopyOnWriteArrayList<>();

    public PeerLookups(
            NodeContext context,
            MemberView members,
            Replication replication,
            AntiEntropy antiEntropy,
            Subscriptions subscriptions) {
        this.own = new OwnCopy(context, antiEntropy.progress(), replication.queue());
        this.sources = new Sources(context, members, antiEntropy);
        this.subscriptions = subscriptions;
        this.server = new SourceServer(context, own, replication.priority(), subscriptions);
        this.loop = context.loop();
    }

    /** See {@link dev.corrosion.internal.NodeInternals#followPeers}. */
    public Flux<Void> follow(PeerRowsReader reader) {
        return Flux.create(sink -> {
            Watch watch = new Watch(reader);
            watches.add(watch);
            sink.onDispose(watch::close);
            // Most nodes have joined by then, and need no source.
            loop.schedule(reader.shownVersions() == null ? OwnCopy.PATIENCE : Duration.ZERO, watch::check);
        });
    }

    public void serve(Peer from, LookupMessage.Request request, ExchangeResponder responder) {
        server.serve(from, request, responder);
    }

    /** Names the source while lookups do not show the own copy. */
    public List<String> warnings() {
        return watches.stream().flatMap(Watch::warning).distinct().toList();
    }

    public void close() {
        watches.forEach(Watch::close);
        server.close();
    }

    private final class Watch {

        private final PeerRowsReader reader;
        private final OwnChanges ownChanges;
        private final Runnable unwatch;
        private @Nullable Follower follower;

        Watch(PeerRowsReader reader) {
            this.reader = reader;
            this.ownChanges = new OwnChanges(own.context(), reader.tables());
            this.unwatch = subscriptions.watch(ownChanges);
        }

        /** On the event loop. */
        synchronized void check() {
            if (!watches.contains(this)) {
                return;
            }
            if (follower != null && follower.isClosed()) {
                follower = null;
            }
            Duration waited = own.queue().priorityDelay();
            if (follower == null && (own.obstacle() != null || own.isIncomplete() || reader.shownVersions() != null)) {
                follower = new Follower(own, sources, ownChanges, reader);
                follower.start();
            }
            if (follower == null && !waited.isZero() && waited.compareTo(OwnCopy.PATIENCE) < 0) {
                loop.schedule(OwnCopy.PATIENCE.minus(waited), this::check);
            } else {
                loop.scheduleTick(OwnCopy.PATIENCE, this::check);
            }
        }

        synchronized Stream<String> warning() {
            return follower == null ? Stream.empty() : Stream.ofNullable(follower.warning());
        }

        synchronized void close() {
            watches.remove(this);
            unwatch.run();
            if (follower != null) {
                follower.close();
            }
        }
    }
}
