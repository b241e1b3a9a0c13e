package dev.corrosion.client;

import dev.corrosion.internal.Threads;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** Sends messages on a thread of its own, so that an agent that does not read blocks nobody. Calls that end withdraw their message. */
final class Outbox {
    private static final int PIECE = 512 << 10;

    private final Deque<byte[]> waiting = new ArrayDeque<>();
    private final AtomicBoolean progress = new AtomicBoolean();
    private boolean sending;
    private boolean closed;

    void start(OutputStream out, Runnable onEnd) {
        Threads.daemon("corrosion-client-sender", () -> run(out, onEnd)).start();
    }

    private void run(OutputStream out, Runnable onEnd) {
        try {
            for (byte[] line = take(); line != null; line = take()) {
                for (int from = 0; from < line.length; from += PIECE) {
                    out.write(line, from, Math.min(PIECE, line.length - from));
                    if (from > 0) {
                        progress.set(true);
                    }
                }
                out.flush();
            }
        } catch (IOException | InterruptedException e) {
            // the calls fail when the connection ends
        } finally {
            onEnd.run();
        }
    }

    private synchronized byte @Nullable [] take() throws InterruptedException {
        sending = false;
        notifyAll();
        while (waiting.isEmpty() && !closed) {
            wait();
        }
        sending = !closed;
        return closed ? null : waiting.remove();
    }

    synchronized void add(byte[] line) {
        waiting.add(line);
        notifyAll();
    }

    /** Returns true if nothing of the message has been sent, and nothing will be. */
    synchronized boolean withdraw(byte[] line) {
        return waiting.remove(line);
    }

    /** Returns whether a large message has advanced since the last call. Pings wait behind it. */
    boolean hasAdvanced() {
        return progress.getAndSet(false);
    }

    /** Waits up to a second until all is sent. */
    synchronized void flush() {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(1);
        try {
            while (!closed && (sending || !waiting.isEmpty()) && end - System.nanoTime() > 0) {
                TimeUnit.NANOSECONDS.timedWait(this, end - System.nanoTime());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    synchronized void close() {
        closed = true;
        notifyAll();
    }
}
