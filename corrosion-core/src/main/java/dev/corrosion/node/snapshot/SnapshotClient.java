package dev.corrosion.node.snapshot;

import dev.corrosion.ActorId;
import dev.corrosion.CorrosionException;
import dev.corrosion.internal.QueuedLog;
import dev.corrosion.node.runtime.EventLoop;
import dev.corrosion.node.runtime.NodeCounters;
import dev.corrosion.protocol.Wire;
import dev.corrosion.protocol.membership.MemberRecord;
import dev.corrosion.protocol.message.Message;
import dev.corrosion.protocol.sync.SnapshotPending;
import dev.corrosion.sync.SnapshotEvent;
import dev.corrosion.transport.ExchangeHandler;
import dev.corrosion.transport.Peer;
import dev.corrosion.transport.Transport;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Fetches a snapshot of a peer's database and installs it. After a broken link the transfer resumes with the same peer,
 * and after several attempts without progress with another one. A peer whose disk has failed is replaced at once.
 * One transfer at a time. On the event loop.
 */
public final class SnapshotClient {

    private static final QueuedLog log = new QueuedLog(SnapshotClient.class);

    /** Attempts without progress before another peer is asked. */
    static final int ATTEMPTS_PER_PEER = 3;

    /** Attempts without progress before the transfer fails. */
    static final int ATTEMPTS = 9;

    static final Duration PAUSE = Duration.ofMillis(500);

    /** How long peers may reply that the snapshot is still being created. */
    static final Duration LONGEST_PENDING = Duration.ofMinutes(10);

    /** A peer that has sent nothing for so long does not get a second attempt if another one can be asked. */
    private static final Duration SILENCE = Duration.ofSeconds(20);

    private final EventLoop loop;
    private final Executor executor;
    private final Transport transport;
    private final NodeCounters counters;
    private final Supplier<List<MemberRecord>> members;
    private final SnapshotDownload incoming;
    private final Function<Path, CompletableFuture<LocalChangesTransfer.Result>> install;
    private final Predicate<Peer> trust;
    private final Consumer<SnapshotEvent> events;
    private @Nullable CompletableFuture<Boolean> running;

    /** The peer may not write to some of the tables. */
    private static final class UntrustedException extends CorrosionException {
        UntrustedException() {
            super("the write rules do not allow a snapshot from this peer");
        }
    }

    /**
     * Attempt with one peer.
     *
     * @param peerBytes size of its database; 0 if unknown
     */
    private record Attempt(
            ActorId peer, InetSocketAddress address, long peerBytes, int fruitless, long pendingSince, long had) {}

    /**
     * Creates the client.
     *
     * @param executor reads and writes files
     * @param members other peers that can be asked
     * @param trust whether a snapshot of this peer may be installed
     * @param install installs a snapshot file; runs on the executor
     * @param events is told when a transfer begins and how it ends
     */
    public SnapshotClient(
            EventLoop loop,
            Executor executor,
            Transport transport,
            NodeCounters counters,
            Supplier<List<MemberRecord>> members,
            Path database,
            Predicate<Peer> trust,
            Function<Path, CompletableFuture<LocalChangesTransfer.Result>> install,
            Consumer<SnapshotEvent> events) {
        this.loop = loop;
        this.executor = executor;
        this.transport = transport;
        this.counters = counters;
        this.members = members;
        this.incoming = new SnapshotDownload(database);
        this.trust = trust;
        this.install = install;
        this.events = events;
        discard();
    }

    public boolean isRunning() {
        return running != null;
    }

    /** Describes the running transfer; empty if there is none. */
    public Optional<String> progress() {
        return isRunning() ? Optional.of(incoming.progress()) : Optional.empty();
    }

    /**
     * Starts a transfer. Completes with whether it succeeded, on the event loop.
     *
     * @param peerBytes size of the peer's database; 0 if unknown
     */
    public CompletableFuture<Boolean> begin(ActorId peer, InetSocketAddress address, long peerBytes) {
        if (running != null) {
            return running;
        }
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        running = result;
        events.accept(new SnapshotEvent.Begun());
        log.info("Fetching a snapshot of the database of {}, because much of it is missing here", peer.shortId());
        attempt(new Attempt(peer, address, peerBytes, 0, loop.now(), incoming.received()));
        return result;
    }

    private void attempt(Attempt attempt) {
        transport.exchange(attempt.address(), Wire.payload(incoming.request()), new Download(attempt));
    }

    /** One exchange. The executor handles the frames one by one. */
    private final class Download implements ExchangeHandler {

        private final Attempt attempt;
        private CompletableFuture<Void> written = CompletableFuture.completedFuture(null);
        private boolean pending;
        private boolean trusted;

        Download(Attempt attempt) {
            this.attempt = attempt;
        }

        @Override
        public void onPeer(Peer peer) {
            trusted = trust.test(peer);
        }

        @Override
        public CompletionStage<?> onFrame(byte[] frame) {
            if (!trusted) {
                throw new UntrustedException();
            }
            Message message = Wire.decode(frame);
            if (message instanceof SnapshotPending) {
                pending = true;
            } else {
                written = written.thenRunAsync(() -> incoming.take(message), executor);
            }
            return written;
        }

        @Override
        @SuppressWarnings("FutureReturnValueIgnored") // both outcomes are handled
        public void onEnd() {
            written.whenComplete((done, failure) -> loop.execute(() -> ended(attempt, pending, failure)));
        }

        @Override
        @SuppressWarnings("FutureReturnValueIgnored") // both outcomes are handled
        public void onFailure(Throwable cause) {
            written.whenComplete((done, failure) -> loop.execute(() -> ended(attempt, false, cause)));
        }
    }

    private void ended(Attempt attempt, boolean pending, @Nullable Throwable failure) {
        if (failure == null && pending && canWrite(attempt.peer()) && !hasLasted(attempt, LONGEST_PENDING)) {
            loop.schedule(PAUSE, () -> attempt(attempt));
        } else if (failure == null && incoming.isComplete()) {
            install(attempt);
        } else {
            retry(attempt, failure == null ? new IOException("the response ended too early") : failure);
        }
    }

    private boolean hasLasted(Attempt attempt, Duration time) {
        return Duration.ofNanos(loop.now() - attempt.pendingSince()).compareTo(time) >= 0;
    }

    private boolean canWrite(ActorId peer) {
        return members.get().stream()
                .allMatch(member -> member.canWrite() || !member.id().equals(peer));
    }

    /** Returns the members that may replace the peer. Those that have just started come last, since they may still be empty. */
    private List<MemberRecord> others(Attempt attempt) {
        return members.get().stream()
                .filter(member ->
                        member.isPresent() && member.canWrite() && !member.id().equals(attempt.peer()))
                .sorted(Comparator.comparingLong(MemberRecord::startedAt))
                .toList();
    }

    private void retry(Attempt attempt, Throwable failure) {
        int fruitless = incoming.received() > attempt.had() ? 0 : attempt.fruitless() + 1;
        log.debug("Snapshot transfer interrupted after {} bytes: {}", incoming.received(), failure.toString());
        boolean untrusted = failure instanceof UntrustedException;
        if (fruitless >= ATTEMPTS) {
            finish(failure, new SnapshotEvent.BrokenOff(untrusted));
            return;
        }
        ActorId peer = attempt.peer();
        InetSocketAddress address = attempt.address();
        long peerBytes = attempt.peerBytes();
        boolean isSpent =
                fruitless > 0 && (untrusted || fruitless % ATTEMPTS_PER_PEER == 0 || hasLasted(attempt, SILENCE));
        if (isSpent || !canWrite(peer)) {
            List<MemberRecord> others = others(attempt);
            if (!others.isEmpty()) {
                MemberRecord other =
                        others.get((untrusted ? fruitless : fruitless / ATTEMPTS_PER_PEER) % others.size());
                peer = other.id();
                address = other.address();
                peerBytes = 0;
            }
        }
        Attempt next = new Attempt(peer, address, peerBytes, fruitless, loop.now(), incoming.received());
        loop.schedule(PAUSE, () -> attempt(next));
    }

    @SuppressWarnings("FutureReturnValueIgnored") // both outcomes are handled
    private void install(Attempt attempt) {
        long bytes = Math.max(incoming.received(), attempt.peerBytes());
        CompletableFuture.supplyAsync(
                        () -> {
                            try {
                                incoming.verify();
                            } catch (IOException e) {
                                throw new CompletionException(e);
                            }
                            return incoming.file();
                        },
                        executor)
                .thenComposeAsync(install, executor)
                .whenComplete((done, failure) ->
                        loop.execute(() -> finish(failure, new SnapshotEvent.Ended(failure == null ? bytes : 0))));
    }

    private void finish(@Nullable Throwable failure, SnapshotEvent end) {
        if (failure == null) {
            counters.snapshotsInstalled.increment();
        } else {
            log.warn("Failed to install a snapshot: {}", failure.toString());
        }
        CompletableFuture<Boolean> result = running;
        running = null;
        events.accept(end);
        incoming.reset();
        SnapshotFiles.deleteLater(incoming.file(), executor); // before it writes for the next transfer
        if (result != null) {
            result.complete(failure == null);
        }
    }

    private void discard() {
        try {
            incoming.discard();
        } catch (IOException e) {
            log.warn("Failed to delete the snapshot file {}: {}", incoming.file(), e.toString());
        }
    }
}
