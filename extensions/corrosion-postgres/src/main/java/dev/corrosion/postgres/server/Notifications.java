package dev.corrosion.postgres.server;

import dev.corrosion.internal.Threads;
import dev.corrosion.postgres.protocol.MessageWriter;
import dev.corrosion.postgres.type.PgBuffer;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the notifications of one session on a thread of its own, so that a client which does not read holds back only itself. Its
 * subscriptions bound the queue, since they request a change only after an earlier one was sent.
 */
final class Notifications implements Runnable, AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(Notifications.class);

    /** Time that a client has to receive what was sent before its connection is closed. */
    private static final Duration FAREWELL = Duration.ofSeconds(10);

    private final Wire wire;
    private final int processId;
    private final BlockingQueue<Notification> queue = new LinkedBlockingQueue<>();
    private final Thread thread;

    /**
     * Change to send.
     *
     * @param failure why the connection ends instead; null for a change
     * @param sent called after it was written
     */
    private record Notification(
            String channel, String payload, @Nullable ErrorResponse failure, Runnable sent) {}

    Notifications(Wire wire, int processId) {
        this.wire = wire;
        this.processId = processId;
        this.thread = Threads.daemon("corrosion-postgres-" + processId + "-listen", this);
        thread.start();
    }

    /** Sends a change as NotificationResponse as soon as no answer is being written. */
    void send(String channel, String payload, Runnable sent) {
        queue.add(new Notification(channel, payload, null, sent));
    }

    /** Tells the client why it receives no more changes, and ends its connection. */
    void end(ErrorResponse failure) {
        wire.closeAfter(FAREWELL); // a client that no longer reads does not learn why
        queue.add(new Notification("", "", failure, () -> {}));
    }

    @Override
    public void run() {
        try {
            while (true) {
                Notification next = queue.take();
                wire.lock().lockInterruptibly();
                try {
                    while (next != null && next.failure() == null) {
                        write(next);
                        next.sent().run();
                        next = queue.poll();
                    }
                    if (next != null && next.failure() != null) {
                        wire.fail(next.failure());
                        wire.close();
                        return;
                    }
                    wire.out().flush();
                } finally {
                    wire.lock().unlock();
                }
            }
        } catch (InterruptedException e) {
            log.trace("The session no longer listens", e);
        } catch (IOException e) {
            log.debug("A listening PostgreSQL client is gone: {}", e.toString());
            wire.close();
        }
    }

    private void write(Notification notification) throws IOException {
        PgBuffer body = wire.out().begin('A').writeInt(processId);
        MessageWriter.string(body, notification.channel());
        MessageWriter.string(body, notification.payload());
        wire.out().end();
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
