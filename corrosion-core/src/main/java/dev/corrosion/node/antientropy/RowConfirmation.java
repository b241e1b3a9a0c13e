package dev.corrosion.node.antientropy;

import dev.corrosion.crdt.replica.IncompleteRow;
import dev.corrosion.crdt.replica.IncompleteRows;
import dev.corrosion.internal.NodeLog;
import dev.corrosion.node.replication.ApplyEvent;
import dev.corrosion.node.replication.ApplyQueue;
import dev.corrosion.node.replication.HoldBackStatus;
import dev.corrosion.node.runtime.NodeContext;
import dev.corrosion.node.runtime.SingleReplyExchange;
import dev.corrosion.protocol.ProtocolException;
import dev.corrosion.protocol.sync.RowsConfirmed;
import dev.corrosion.protocol.sync.RowsIncomplete;
import dev.corrosion.store.sqlite.PreparedStatements;
import dev.corrosion.sync.SyncScheduler;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Asks peers about incomplete rows. A row lacks a value either because that has not arrived, or because its insert
 * came from a node without the column. Only a node that shows the row can tell. On the event loop.
 */
final class RowConfirmation {

    private static final NodeLog log = new NodeLog(RowConfirmation.class);

    /** Size of one request. A row counts at least four bytes. */
    private static final int PAGE_BYTES = 4 * RowsIncomplete.MAX_ROWS;

    /** Longest pause after a pass. Otherwise it is as long as the pass, which leaves time for fetching. */
    private static final Duration MAX_PAUSE = Duration.ofSeconds(5);

    private final NodeContext context;
    private final ApplyQueue queue;
    private final HoldBackStatus status;
    private final Executor readers;

    /** Peers to be asked next. */
    private final Set<InetSocketAddress> peers = new LinkedHashSet<>();

    private boolean running;

    RowConfirmation(NodeContext context, ApplyQueue queue, HoldBackStatus status, Executor readers) {
        this.context = context;
        this.queue = queue;
        this.status = status;
        this.readers = readers;
    }

    /** Answers the request of a peer. Blocks. */
    static RowsConfirmed answer(NodeContext context, RowsIncomplete question, boolean consistent) {
        return context.database().read(connection -> {
            try (PreparedStatements statements = new PreparedStatements(connection)) {
                List<Boolean> whole = new ArrayList<>();
                for (IncompleteRow row : question.rows()) {
                    whole.add(row.isWholeIn(statements, context.replica().tables(), consistent));
                }
                return new RowsConfirmed(whole);
            }
        });
    }

    /** Asks a peer that has just answered about all incomplete rows, if there are any. */
    void ask(InetSocketAddress peer) {
        if (status.incompleteRows() > 0 && peers.size() < SyncScheduler.MAX_CONCURRENT && peers.add(peer) && !running) {
            next();
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // both outcomes continue
    private void next() {
        running = !peers.isEmpty();
        if (!running) {
            return;
        }
        InetSocketAddress peer = peers.iterator().next();
        peers.remove(peer);
        long begun = context.loop().now();
        pass(peer, null).whenComplete((done, failure) -> {
            if (failure != null) {
                log.debug("Failed to ask {} about incomplete rows: {}", peer, failure.toString());
            }
            context.loop()
                    .schedule(
                            Duration.ofNanos(Math.min(context.loop().now() - begun, MAX_PAUSE.toNanos())), this::next);
        });
    }

    private CompletableFuture<Void> pass(InetSocketAddress peer, @Nullable IncompleteRow after) {
        return CompletableFuture.completedFuture(peer)
                .thenApplyAsync(any -> page(after), readers)
                .thenCompose(rows -> rows.isEmpty()
                        ? CompletableFuture.completedFuture(null)
                        : confirmed(peer, rows)
                                .thenCompose(whole -> queue.submit(new ApplyEvent.RowsChecked(rows, whole))
                                        .settled())
                                .thenCompose(done -> pass(peer, rows.get(rows.size() - 1))));
    }

    private List<IncompleteRow> page(@Nullable IncompleteRow after) {
        return context.database().read(connection -> {
            try (PreparedStatements statements = new PreparedStatements(connection)) {
                return IncompleteRows.list(statements, context.replica().tables(), after, PAGE_BYTES);
            }
        });
    }

    private CompletableFuture<List<Boolean>> confirmed(InetSocketAddress peer, List<IncompleteRow> rows) {
        if (!context.transport().hasLink(peer)) {
            return CompletableFuture.completedFuture(Collections.nCopies(rows.size(), false));
        }
        CompletableFuture<List<Boolean>> answered = SingleReplyExchange.ask(
                        context.transport(), peer, new RowsIncomplete(rows))
                .thenApply(answer -> {
                    if (answer.message() instanceof RowsConfirmed confirmed
                            && confirmed.whole().size() == rows.size()) {
                        return confirmed.whole();
                    }
                    throw new ProtocolException("not a reply about the requested rows");
                });
        context.loop().schedule(SyncScheduler.STALLED, () -> answered.cancel(false));
        return answered;
    }
}
