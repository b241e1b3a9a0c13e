package dev.corrosion.subscription.journal;

import dev.corrosion.CorrosionException;
import dev.corrosion.SubscriptionLimits;
import dev.corrosion.internal.LogContext;
import dev.corrosion.internal.NodeLog;
import java.nio.file.Files;
import org.jspecify.annotations.Nullable;

/**
 * Holds the journal of a node, which is opened when it is first needed, and again after its file has failed.
 * Thread-safe.
 */
public final class JournalHolder implements AutoCloseable {

    private static final NodeLog log = new NodeLog(JournalHolder.class);

    private final JournalSettings setting;
    private final SubscriptionLimits limits;

    /** For the threads of the journal, which any subscriber may open. */
    private final LogContext logContext = LogContext.current();

    /** Guarded by this. */
    private @Nullable Journal open;

    private boolean closed;

    /** Opens the journal if its file exists. */
    public JournalHolder(JournalSettings setting, SubscriptionLimits limits) {
        this.setting = setting;
        this.limits = limits;
        if (Files.exists(setting.file())) {
            try {
                current();
            } catch (CorrosionException e) {
                log.warn(
                        "Durable subscriptions are not available, and earlier ones cannot continue: {}",
                        e.getMessage());
            }
        }
    }

    /**
     * Returns the open journal.
     *
     * @throws CorrosionException if it cannot be opened
     */
    public synchronized Journal current() {
        if (closed) {
            throw new CorrosionException("the node is closed");
        }
        Journal known = open;
        if (known != null && known.isBroken()) {
            open = null;
            known.close();
            known = null;
        }
        if (known == null) {
            known = logContext.call(() -> Journal.open(setting, limits));
            open = known;
        }
        return known;
    }

    /** Returns the journal if it is open, otherwise null. */
    public synchronized @Nullable Journal known() {
        return open;
    }

    /**
     * Returns whether the queue of the journal is full, so that callers should stop producing; then the task runs when
     * there is room.
     */
    public boolean isFull(Runnable whenRoom) {
        Journal known = known();
        return known != null && known.isFull(whenRoom);
    }

    public void forgetOld() {
        Journal known = known();
        if (known != null) {
            known.forgetOld();
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        if (open != null) {
            open.close();
        }
    }
}
