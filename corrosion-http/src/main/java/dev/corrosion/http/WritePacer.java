package dev.corrosion.http;

import dev.corrosion.AcknowledgedWrite;
import dev.corrosion.Acknowledgement;
import dev.corrosion.Corrosion;
import dev.corrosion.Member;
import dev.corrosion.Statement;
import dev.corrosion.WriteResult;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a flood of transactions from outrunning the other nodes, where registrations would wait behind them. Under load, one
 * transaction of each interval asks for an acknowledgement, and the next interval begins only when that has come. Thread-safe.
 */
final class WritePacer {

    static final Duration INTERVAL = Duration.ofMillis(250);

    private static final Acknowledgement ONE_NODE = Acknowledgement.byNodes(1).within(Duration.ofSeconds(2));

    /** Time without pacing after nobody has answered, so that a stopped member costs little. */
    private static final Duration PAUSE = Duration.ofSeconds(5);

    private final Corrosion corrosion;
    private final int busy;
    private final LongSupplier nanos;
    private final AtomicInteger writing = new AtomicInteger();

    /** Completes with whether the last probe was answered in time, or needed no answer. */
    private CompletableFuture<Boolean> probe = CompletableFuture.completedFuture(true);

    private long due;

    /** @param busy number of concurrent transactions from which they are paced */
    WritePacer(Corrosion corrosion, int busy, LongSupplier nanos) {
        this.corrosion = corrosion;
        this.busy = busy;
        this.nanos = nanos;
        this.due = nanos.getAsLong();
    }

    WriteResult write(Statement... statements) {
        CompletableFuture<Boolean> mine = null;
        try {
            mine = writing.incrementAndGet() < busy ? null : awaitTurn();
            if (mine == null
                    || corrosion.status().members().stream()
                            .noneMatch(member -> member.state() == Member.State.ALIVE
                                    && !member.id().equals(corrosion.actorId()))) {
                if (mine != null) {
                    mine.complete(true);
                }
                return corrosion.write(statements);
            }
            AcknowledgedWrite written = corrosion.write(ONE_NODE, statements);
            mine.complete(written.sufficient());
            return written.result();
        } finally {
            writing.decrementAndGet();
            if (mine != null) {
                mine.complete(true);
            }
        }
    }

    /** Returns the future to complete if the caller is the next probe. Waits with the lock, which holds back the others. */
    private synchronized @Nullable CompletableFuture<Boolean> awaitTurn() {
        if (nanos.getAsLong() - due < 0) {
            return null;
        }
        Duration next = probe.join() ? INTERVAL : PAUSE;
        due = nanos.getAsLong() + next.toNanos();
        probe = new CompletableFuture<>();
        return probe;
    }
}
