package dev.corrosion.node;

import dev.corrosion.ActorId;
import dev.corrosion.Member;
import dev.corrosion.internal.LogContext;
import dev.corrosion.internal.QueuedLog;
import dev.corrosion.ledger.ActorVersions;
import dev.corrosion.node.antientropy.PeerVersions;
import dev.corrosion.node.antientropy.SyncClient;
import dev.corrosion.node.members.Membership;
import dev.corrosion.node.members.SeedResolver;
import dev.corrosion.node.replication.LocalWriter;
import dev.corrosion.node.runtime.EventLoop;
import dev.corrosion.node.runtime.NodeContext;
import dev.corrosion.node.runtime.SingleReplyExchange;
import dev.corrosion.protocol.Wire;
import dev.corrosion.protocol.broadcast.AwaitVersion;
import dev.corrosion.protocol.broadcast.VersionHeld;
import dev.corrosion.protocol.membership.MemberRecord;
import dev.corrosion.protocol.message.Message;
import dev.corrosion.protocol.sync.HandOverReply;
import dev.corrosion.protocol.sync.HandOverRequest;
import dev.corrosion.store.Database;
import dev.corrosion.sync.HandOverSchedule;
import dev.corrosion.sync.HandOverSchedule.Failure;
import dev.corrosion.transport.Contact;
import dev.corrosion.transport.ExchangeResponder;
import dev.corrosion.transport.Peer;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Makes sure, before a node stops, that a member which keeps running has all its versions on disk. That includes the versions of other
 * actors, since this node may have taken them over from a node that has stopped. Anti-entropy does the transfer. Runs the
 * {@link HandOverSchedule} on the event loop.
 *
 * <p>If all members stop, this node may be the one whose disk stays. It then waits for those that still write or hand over.
 */
final class HandOver {

    private static final QueuedLog log = new QueuedLog(HandOver.class);

    /** Spring's default for a phase of the shutdown. */
    private static final Duration DEFAULT_LIMIT = Duration.ofSeconds(30);

    /** Time after which the log says what the stop waits for. */
    private static final Duration QUIET = Duration.ofSeconds(2);

    private static final int MAX_PROBED = 64;

    /**
     * Result of a hand-over that no member has confirmed.
     *
     * @param transactions number of versions that may exist only on this node; 0 if it is damaged, and cannot tell
     */
    record Unconfirmed(Failure failure, long transactions) {}

    private final LogContext logContext = LogContext.current();
    private final NodeContext context;
    private final EventLoop loop;
    private final Membership membership;
    private final SeedResolver seeds;
    private final SyncClient sync;
    private final LocalWriter writer;
    private volatile Duration limit = DEFAULT_LIMIT;
    private volatile boolean disposable;

    private volatile BooleanSupplier finishing = () -> false;

    /** The last hand-over that has begun. On the event loop. */
    private @Nullable Run current;

    /** Whether a member has been alive in this run. On the event loop. */
    private boolean joined;

    /** Present members that have said that they are stopping. On the event loop. */
    private final Set<ActorId> stoppingMembers = new HashSet<>();

    /** Those of them that have seen this node hold all their versions, and write no more. On the event loop. */
    private final Set<ActorId> finishedMembers = new HashSet<>();

    /** The local version at the end of the last {@link #await}, and whether it ended without a warning. Guarded by this. */
    private long awaitedVersion = -1;

    private volatile boolean succeeded = true;

    /** Whether this node has left the cluster, so that no member turns to it. */
    private volatile boolean left;

    HandOver(NodeContext context, Membership membership, SeedResolver seeds, SyncClient sync, LocalWriter writer) {
        this.context = context;
        this.loop = context.loop();
        this.membership = membership;
        this.seeds = seeds;
        this.sync = sync;
        this.writer = writer;
        membership.addListener((before, after) -> {
            joined |= after.state() == Member.State.ALIVE;
            if (!after.isPresent() || (before != null && before.startedAt() != after.startedAt())) {
                stoppingMembers.remove(after.id());
                finishedMembers.remove(after.id());
            }
        });
    }

    /** See {@link dev.corrosion.internal.NodeInternals#limitHandOver}. */
    void limit(Duration time) {
        limit = time;
    }

    /** See {@link dev.corrosion.internal.NodeInternals#supervise}. */
    void finishesWhen(BooleanSupplier condition) {
        finishing = condition;
    }

    void markLeft() {
        left = true;
    }

    void markDisposable() {
        disposable = true;
    }

    /** See {@link dev.corrosion.internal.NodeFacts#mayStopLast}. */
    boolean mayStopLast() {
        return disposable
                || seeds.mayStopLast().orElseGet(() -> membership.members().isEmpty() && !seeds.hasNames());
    }

    /** On the event loop. */
    boolean isStopping(MemberRecord member) {
        return stoppingMembers.contains(member.id());
    }

    /** Answers a member that is stopping. Any thread. */
    void answer(Peer from, HandOverRequest request, ExchangeResponder responder) {
        loop.execute(() -> {
            ActorId id = from.actorId();
            Run run = current;
            if (membership.find(id).filter(MemberRecord::isPresent).isPresent()) {
                stoppingMembers.add(id);
                if (request.fetch() || request.mayWrite()) {
                    finishedMembers.remove(id);
                } else if (finishedMembers.add(id) && run != null) {
                    run.schedule.finished(id);
                }
            }
            HandOverReply reply = new HandOverReply(
                    run != null, sync.isFetchingFrom(id), run == null ? finishing.getAsBoolean() : run.needs(id));
            if (request.fetch() && !reply.fetching()) {
                sync.fetchNow(id);
            }
            responder.sendLast(Wire.encode(reply, from.software()));
        });
    }

    /**
     * Hands over, and warns if that fails. Blocks. A further call hands over again only if the node has written since.
     *
     * @param isLast whether the application writes no more, so that the node may stay for other members
     * @return false if the node has warned
     */
    synchronized boolean await(boolean isLast) {
        boolean isRepeated = awaitedVersion == ownVersion();
        if (limit.isZero() || (isRepeated && (left || !isLast))) {
            return succeeded;
        }
        Run run = new Run(isLast, isRepeated);
        CompletableFuture<Optional<Unconfirmed>> result = run.start();
        boolean interrupted = Thread.interrupted(); // an application may stop because it was interrupted
        long seen;
        do {
            seen = run.tickedAt;
            context.host().await(result, QUIET.multipliedBy(2));
        } while (!result.isDone() && run.tickedAt != seen); // otherwise the event loop has stalled
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
        run.giveUp(Failure.UNREACHABLE, newWrites());
        awaitedVersion = ownVersion();
        if (!isRepeated) {
            Optional<Unconfirmed> failure = result.join().filter(this::isWorthWarning);
            logContext.run(() -> failure.ifPresent(this::warn));
            succeeded = failure.isEmpty();
        }
        return succeeded;
    }

    boolean hasFailed() {
        return !succeeded;
    }

    /** Hands over without blocking. The result is empty if no version is lost with this node's disk. */
    CompletableFuture<Optional<Unconfirmed>> start() {
        return new Run(true, false).start();
    }

    private boolean isWorthWarning(Unconfirmed result) {
        return result.failure() != Failure.LAST_NODE || !mayStopLast();
    }

    private void warn(Unconfirmed result) {
        log.warn(
                "Failed to hand over {} transaction(s) at the stop, because {}. They may be lost if {} is deleted: keep it, and run the node with it again until a member has them",
                result.failure() == Failure.DAMAGED ? "its last" : result.transactions(),
                result.failure().reason(),
                context.database().file().toAbsolutePath().getParent());
    }

    private long ownVersion() {
        return context.replica().own().version();
    }

    /** Writes that a stalled disk holds up have not been confirmed to their callers. */
    private boolean isWriting() {
        return writer.isWriting() && !context.database().isStalled();
    }

    private boolean isFlushing() {
        return context.ledger().of(context.self()).head() < ownVersion();
    }

    private long newWrites() {
        return Math.max(0, ownVersion() - sync.ledgers().replicatedVersion());
    }

    /** One hand-over. On the event loop, except for {@link #start} and {@link #giveUp}. */
    private final class Run {

        private final HandOverSchedule schedule = new HandOverSchedule();
        private final CompletableFuture<Optional<Unconfirmed>> result = new CompletableFuture<>();
        private final long begun = loop.now();
        private final int shuffle = context.host().newRandom().nextInt();

        /** The ledger at the beginning. This node confirms no later version to a node that stops, so it need not pass any on. */
        private Map<ActorId, ActorVersions> held = Map.of();

        /** Addresses that lead to this node. */
        private final Set<InetSocketAddress> own =
                new HashSet<>(Set.of(context.transport().address()));

        private final boolean isLast;
        private volatile long tickedAt;

        /** Whether this node has nothing to hand over, or a member that had not begun its own hand-over has it all. */
        private volatile boolean safe;

        /** @param isRepeated whether an earlier hand-over has dealt with all versions */
        Run(boolean isLast, boolean isRepeated) {
            this.isLast = isLast;
            this.safe = isRepeated;
        }

        /** Returns whether this node would take the versions of members that stop too. */
        boolean stays() {
            Database database = context.database();
            return isLast
                    && !result.isDone()
                    && !disposable
                    && !left
                    && !database.isStalled()
                    && database.writerFailure().isEmpty();
        }

        /** Returns whether a member that stops too should stay for this node. */
        boolean needs(ActorId member) {
            return !isLast || (!result.isDone() && schedule.needs(member));
        }

        CompletableFuture<Optional<Unconfirmed>> start() {
            loop.execute(() -> {
                current = this;
                held = context.ledger().snapshot();
                safe |= !isWriting() && context.committedVersions().isEmpty();
                // A damaged node passes its writes on when it heals.
                if (context.database().isDamaged() || (safe && !stays())) {
                    result.complete(Optional.empty());
                }
                tick();
            });
            loop.schedule(QUIET, () -> {
                if (!result.isDone()) {
                    log.info(
                            schedule.isStaying()
                                    ? "Waiting for the last transactions of members that stop too, for at most {} s"
                                    : "Waiting until another member has the transactions of this node, for at most {} s",
                            limit.toSeconds());
                }
            });
            return result.thenApply(failure -> failure.or(this::damage));
        }

        /** A healing node hands over what it has copied, but its damaged files may have more. */
        private Optional<Unconfirmed> damage() {
            return (context.database().isDamaged() || sync.isHealing()) && !disposable
                    ? Optional.of(new Unconfirmed(Failure.DAMAGED, 0))
                    : Optional.empty();
        }

        private void tick() {
            if (result.isDone()) {
                return;
            }
            tickedAt = loop.now();
            schedule.stay(stays());
            if (safe) {
                schedule.safe();
            }
            if (isWriting() || isFlushing() || sync.isCopying()) {
                schedule.busy();
            }
            if (seeds.isFirstLookupPending()) {
                schedule.found();
            }
            List<ActorId> present = present();
            List<InetSocketAddress> absent = absent();
            schedule.tick(present).forEach(id -> membership.find(id).ifPresent(this::ask));
            if (schedule.isSearchDue() && !membership.connectivity().isRefused()) {
                absent.forEach(this::search);
            }
            boolean mayFindOthers = !absent.isEmpty() || (!joined && seeds.hasUnresolvedNames());
            Optional<Failure> failure = schedule.failure(present, mayFindOthers, newWrites() > 0);
            if (context.replica().own().isGivenUp()) {
                giveUp(Failure.COPIED, ownVersion() - context.replica().own().fork());
            } else if (isFlushing() && context.database().isStalled()) {
                giveUp(Failure.DISK_STALLED, schedule.missing().orElseGet(HandOver.this::newWrites));
            } else if (failure.isPresent() || Duration.ofNanos(tickedAt - begun).compareTo(limit) >= 0) {
                giveUp(failure.orElse(Failure.TIMED_OUT), schedule.missing().orElseGet(HandOver.this::newWrites));
            } else {
                loop.schedule(HandOverSchedule.TICK, this::tick);
            }
        }

        /** Counts all versions if the nodes that had them may have stopped, relying on this node. */
        void giveUp(Failure failure, long onlyHere) {
            if (safe && failure != Failure.COPIED) {
                result.complete(Optional.empty());
            } else if (!result.isDone()) {
                long all = context.committedVersions().values().stream()
                        .mapToLong(versions -> versions.applied().size())
                        .sum();
                result.complete(Optional.of(
                        new Unconfirmed(failure, onlyHere > 0 && failure != Failure.LAST_NODE ? onlyHere : all)));
            }
        }

        /**
         * Neighbours come first, since links to them are open. Each node has its own order, which spreads the load. Members that cannot
         * write are asked only if no other stays: they may have all versions already.
         */
        private List<ActorId> present() {
            Set<ActorId> neighbours = membership.neighbourhood().members();
            boolean writableStays = membership.members().stream()
                    .anyMatch(member -> member.isPresentInThisRun() && member.canWrite() && !isStopping(member));
            return membership.members().stream()
                    .filter(member -> member.isPresentInThisRun() && (member.canWrite() || !writableStays))
                    .sorted(Comparator.comparing(MemberRecord::state)
                            .thenComparing(member -> !neighbours.contains(member.id()))
                            .thenComparingInt(member -> member.id().hashCode() ^ shuffle))
                    .map(MemberRecord::id)
                    .toList();
        }

        /** Returns the addresses at which further nodes may run. */
        private List<InetSocketAddress> absent() {
            if (disposable || (joined && mayStopLast())) {
                return List.of();
            }
            Set<InetSocketAddress> addresses = new LinkedHashSet<>(seeds.addresses());
            List<MemberRecord> members = membership.members();
            members.stream()
                    .filter(member -> member.state() != Member.State.LEFT)
                    .forEach(member -> addresses.add(member.address()));
            members.stream()
                    .filter(member -> member.isPresentInThisRun() || (joined && member.state() == Member.State.LEFT))
                    .forEach(member -> addresses.remove(member.address()));
            addresses.removeAll(own);
            return addresses.stream().limit(MAX_PROBED).toList();
        }

        @SuppressWarnings("FutureReturnValueIgnored") // a probe does not fail
        private void search(InetSocketAddress address) {
            context.transport()
                    .probe(address)
                    .thenAccept(contact -> loop.execute(() -> {
                        if (contact == Contact.SELF) {
                            own.add(address);
                        } else if (contact == Contact.ANSWERED && !result.isDone()) {
                            schedule.found();
                            membership.contact(address);
                        }
                    }));
        }

        /** The order of the steps matters: a member that is not stopping after the comparison hands over what it had then. */
        @SuppressWarnings("FutureReturnValueIgnored") // both outcomes are handled
        private void ask(MemberRecord member) {
            sync.ledgers()
                    .versionsOf(member)
                    .thenComposeAsync(
                            theirs -> request(member, theirs)
                                    .thenComposeAsync(reply -> confirm(member, theirs, reply), loop::execute),
                            loop::execute)
                    .whenComplete((confirmed, failure) -> loop.execute(() -> {
                        if (failure == null
                                && confirmed
                                && !context.replica().own().isGivenUp()) {
                            safe = true;
                            schedule.safe();
                            // Members that stop too can hand over to one that keeps running.
                            if (!stays() || (member.canWrite() && !isStopping(member))) {
                                result.complete(Optional.empty());
                            }
                        }
                        schedule.ended(member.id());
                    }));
        }

        private CompletableFuture<HandOverReply> request(MemberRecord member, PeerVersions theirs) {
            return exchange(member, new HandOverRequest(!hasAll(theirs), !isLast))
                    .thenApply(HandOverReply.class::cast);
        }

        /** Completes with whether the member has not begun its own hand-over, and all versions are safe. */
        private CompletableFuture<Boolean> confirm(MemberRecord member, PeerVersions theirs, HandOverReply reply) {
            ActorId id = member.id();
            boolean unfinished = reply.unfinished() && !finishedMembers.contains(id);
            schedule.answered(
                    id,
                    missing(theirs),
                    new HandOverReply(reply.stopping(), reply.fetching() && member.canWrite(), unfinished));
            if (reply.stopping() || reply.unfinished()) {
                stoppingMembers.add(id);
            }
            if (reply.stopping()) {
                if (hasAll(theirs) || !member.canWrite()) {
                    schedule.served(id);
                }
                return CompletableFuture.completedFuture(false);
            }
            return safe || !hasAll(theirs)
                    ? CompletableFuture.completedFuture(safe)
                    // The answer follows a flush of all that the member has committed.
                    : exchange(member, new AwaitVersion(context.self(), ownVersion(), 0))
                            .thenApply(VersionHeld.class::isInstance);
        }

        private CompletableFuture<Message> exchange(MemberRecord member, Message request) {
            return SingleReplyExchange.ask(context.transport(), member.address(), request)
                    .thenApply(answer -> answer.messageOf(member.id()));
        }

        private boolean hasAll(PeerVersions theirs) {
            return !isWriting() && missing(theirs).orElse(1) == 0;
        }

        private OptionalLong missing(PeerVersions theirs) {
            Map<ActorId, ActorVersions> owed =
                    context.committedVersions(); // without the actors that were forgotten meanwhile
            owed.replaceAll(
                    (actor, now) -> actor.equals(context.self()) ? now : held.getOrDefault(actor, ActorVersions.NONE));
            return theirs.missing(owed);
        }
    }
}
