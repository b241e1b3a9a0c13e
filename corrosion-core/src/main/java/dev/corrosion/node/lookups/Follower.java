package dev.corrosion.node.lookups;

import dev.corrosion.ActorId;
import dev.corrosion.CorrosionException;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.crdt.TouchedRow;
import dev.corrosion.internal.PeerRowsReader;
import dev.corrosion.internal.QueuedLog;
import dev.corrosion.ledger.ActorVersions;
import dev.corrosion.ledger.RangeSet;
import dev.corrosion.node.runtime.NodeContext;
import dev.corrosion.protocol.Wire;
import dev.corrosion.protocol.membership.MemberRecord;
import dev.corrosion.protocol.message.Message;
import dev.corrosion.protocol.sync.LookupMessage;
import dev.corrosion.transport.ExchangeHandler;
import dev.corrosion.transport.Peer;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs a {@link FollowerStateMachine} for one reader, from when the own copy falls behind until it has been current for a while.
 * Confined to its thread, which never waits for a stalled disk.
 */
final class Follower {

    private static final QueuedLog log = new QueuedLog(Follower.class);

    /** Also the least interval between requests, so that many changes share an answer. */
    private static final Duration TICK = Duration.ofMillis(100);

    private final NodeContext context;
    private final OwnCopy own;
    private final Sources sources;
    private final SerialThread thread;
    private final PeerRowsReader reader;
    private final FollowerStateMachine machine;
    private final long id;
    private final Set<ActorId> untrusted = new HashSet<>();

    private final OwnChanges ownChanges;

    /** The own writes that lookups show on top of the rows of the source. */
    private List<TouchedRow> unsent = List.of();

    private long shownOwnVersion;
    private long ownVersionAtAnswer;
    private @Nullable MemoryCopy copy;
    private boolean readerHasCopy;
    private @Nullable ActorId logged;
    private volatile @Nullable String warning;
    private volatile boolean closed;

    Follower(OwnCopy own, Sources sources, OwnChanges ownChanges, PeerRowsReader reader) {
        this.context = own.context();
        this.own = own;
        this.sources = sources;
        this.reader = reader;
        this.thread = new SerialThread(context, "lookups");
        Random random = context.host().newRandom();
        this.id = random.nextLong();
        this.machine = new FollowerStateMachine(
                context.self(), random, reader.shownVersions(), context.loop().now());
        this.ownChanges = ownChanges;
        this.ownVersionAtAnswer = ownChanges.version();
    }

    /** Any thread. */
    void start() {
        thread.execute(this::tick);
    }

    private void tick() {
        if (closed) {
            return;
        }
        thread.schedule(TICK, this::tick);
        for (FollowerStateMachine.Effect effect : machine.tick(facts(), now())) {
            if (effect instanceof FollowerStateMachine.Ask ask) {
                ask(ask);
            } else if (effect instanceof FollowerStateMachine.Search search) {
                search(search.missing());
            } else if (effect instanceof FollowerStateMachine.ReturnToOwnCopy) {
                readerHasCopy = false;
                reader.returnToOwnCopy();
            } else if (effect instanceof FollowerStateMachine.Finish) {
                close();
            }
        }
        report();
        try {
            if (copy != null && readerHasCopy && ownChanges.version() > shownOwnVersion) {
                showIfAllowed(copy);
            }
        } catch (SQLException | RuntimeException e) {
            reportFailure("the changes of this node", e);
        }
    }

    private FollowerStateMachine.Facts facts() {
        return new FollowerStateMachine.Facts(
                own.obstacle() != null || own.isIncomplete(),
                own.canWrite() ? ownChanges.forgotten() : 0,
                sources.candidates(untrusted),
                context.ledger()::snapshot,
                actor -> sources.members().find(actor).isPresent());
    }

    private void ask(FollowerStateMachine.Ask ask) {
        Message request = new LookupMessage.Request(id, ask.number(), ask.since(), reader.tables(), ask.wanted());
        sources.members().find(ask.source()).ifPresent(source -> context.transport()
                .exchange(source.address(), Wire.payload(request), new Response(ask)));
    }

    /**
     * A node that reaches nobody has no evidence that the versions are lost. It keeps the last rows until it writes to the tables, since
     * lookups must not hide new registrations for ever.
     */
    @SuppressWarnings("FutureReturnValueIgnored") // both outcomes are reported
    private void search(Map<ActorId, RangeSet> missing) {
        boolean hasEvidence = sources.witnesses(missing).stream().anyMatch(MemberRecord::canWrite)
                || (!facts().behind()
                        && (own.progress().state().isCurrent() || ownChanges.version() > ownVersionAtAnswer));
        sources.search(hasEvidence ? missing : Map.of())
                .exceptionally(failure -> Map.of())
                .thenAcceptAsync(nowhere -> machine.searched(nowhere, now()), thread);
    }

    private void received(FollowerStateMachine.Ask ask, List<byte[]> frames) {
        try {
            if (copy == null) {
                copy = new MemoryCopy(TableSql.of(context.replica().tables(), reader.tables()));
            }
            machine.answered(copy.apply(frames), now());
            ownVersionAtAnswer = ownChanges.version();
            showIfAllowed(copy);
        } catch (SQLException | RuntimeException e) {
            if (machine.awaits(ask)) {
                machine.failed(now());
            }
            reportFailure("the rows of member " + sources.describe(ask.source()), e);
        }
    }

    private void reportFailure(String rows, Exception e) {
        context.host()
                .incidents()
                .report("lookups", "lookups failed to use " + rows + ", and try again: " + e.getMessage());
        log.debug("Failed to use {}", rows, e);
    }

    private void showIfAllowed(MemoryCopy rows) throws SQLException {
        FollowerStateMachine.Facts facts = facts();
        BooleanSupplier mayShow = () -> !closed && machine.mayShowCopy(facts);
        if (machine.showsOwnCopy() ? reader.leaveOwnCopyIf(mayShow) : mayShow.getAsBoolean()) {
            show(rows);
        }
    }

    private void show(MemoryCopy rows) throws SQLException {
        shownOwnVersion = ownChanges.version();
        List<TouchedRow> before = unsent;
        unsent = ownChanges.missingIn(machine.copied().getOrDefault(context.self(), ActorVersions.NONE));
        if (!unsent.equals(before)) {
            Stream.concat(before.stream(), unsent.stream())
                    .forEach(row -> rows.changed.add(row.table().name(), row.key()));
        }
        if (readerHasCopy && rows.changed.isEmpty()) {
            return;
        }
        Map<ActorId, Long> versions = new TreeMap<>();
        machine.copied().forEach((actor, held) -> versions.put(actor, held.prefix()));
        versions.merge(context.self(), shownOwnVersion, Math::max);
        ChangedKeys.Taken changed = rows.changed.take();
        Shown shown = new Shown(rows, readerHasCopy ? changed : ChangedKeys.Taken.ALL, versions);
        machine.copyShown();
        report();
        readerHasCopy = false; // if the reader fails, it gets all rows with the next answer
        rows.with(ownChanges.withValues(unsent), () -> reader.show(shown));
        readerHasCopy = true;
    }

    private void report() {
        ActorId source = machine.source(now());
        if (machine.showsOwnCopy()) {
            warning = null;
            return;
        }
        String reason = Objects.requireNonNullElse(own.obstacle(), "this node has not caught up");
        if (source == null) {
            warning = "lookups keep their last rows, because " + reason + ", and no member can serve as their source";
        } else {
            warning = "lookups follow member " + sources.describe(source) + ", because " + reason;
            if (!source.equals(logged)) {
                logged = source;
                log.info("Lookups follow member {} while {}", sources.describe(source), reason);
            }
        }
    }

    /** Any thread. */
    @Nullable String warning() {
        return warning;
    }

    /** Any thread. */
    boolean isClosed() {
        return closed;
    }

    /** Any thread. */
    void close() {
        closed = true;
        thread.execute(() -> {
            if (copy != null) {
                copy.close();
            }
        });
        thread.close();
    }

    private long now() {
        return context.loop().now();
    }

    private record Shown(MemoryCopy copy, ChangedKeys.Taken keys, Map<ActorId, Long> versions)
            implements PeerRowsReader.Rows {

        @Override
        public List<Row> query(Statement statement) {
            return copy.query(statement);
        }

        @Override
        public @Nullable List<List<@Nullable Object>> changed(String table) {
            return keys.of(table);
        }
    }

    /** Collects the frames of one answer on the threads of the transport. */
    private final class Response implements ExchangeHandler {

        /** Well above what {@link SourceAnswer} makes of its largest answer. */
        private static final int MAX_FRAMES = 1024;

        private final FollowerStateMachine.Ask ask;
        private final List<byte[]> frames = new ArrayList<>();
        private boolean trusted;
        private long bytes;

        Response(FollowerStateMachine.Ask ask) {
            this.ask = ask;
        }

        @Override
        public void onPeer(Peer peer) {
            boolean isAsked = peer.actorId().equals(ask.source());
            trusted = isAsked && sources.antiEntropy().mayCopyFrom(peer);
            if (isAsked && !trusted) {
                ifAwaited(() -> untrusted.add(ask.source()));
            }
        }

        @Override
        public CompletionStage<?> onFrame(byte[] frame) {
            bytes += frame.length;
            if (!trusted || bytes > SourceAnswer.MAX_BYTES || frames.size() >= MAX_FRAMES) {
                return CompletableFuture.failedFuture(new CorrosionException("the answer is not accepted"));
            }
            frames.add(frame);
            ifAwaited(() -> machine.receiving(now()));
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public void onEnd() {
            ifAwaited(frames.isEmpty() ? () -> machine.failed(now()) : () -> received(ask, frames));
        }

        @Override
        public void onFailure(Throwable cause) {
            ifAwaited(() -> machine.failed(now()));
        }

        private void ifAwaited(Runnable task) {
            thread.execute(() -> {
                if (!closed && machine.awaits(ask)) {
                    task.run();
                }
            });
        }
    }
}
