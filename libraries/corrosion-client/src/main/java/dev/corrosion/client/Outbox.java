package dev.corrosion.client;

import dev.corrosion.internal.Threads;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import reactor.core.scheduler.Schedulers;

/**
 * Sends messages so that an agent that does not read blocks nobody: on a thread of its own, unless the socket is sure to have room.
 * Calls that end withdraw their message.
 */
final class Outbox {
    private static final int PIECE = 512 << 10;

    /** Bytes that fit into the send buffer of any socket. */
    private static final int SURE_ROOM = 2 << 10;

    private final OutputStream out;
    private final Runnable onEnd;
    private final Deque<byte[]> waiting = new ArrayDeque<>();
    private final AtomicBoolean progress = new AtomicBoolean();
    private boolean sending;
    private boolean closed;

    /** Bytes that the agent may not have read yet, and those of them that follow the last call. */
    private long unread;

    private long afterLastCall;
    private long lastCall;

    Outbox(OutputStream out, Runnable onEnd) {
        this.out = out;
        this.onEnd = onEnd;
    }

    void start() {
        Threads.daemon("corrosion-client-sender", this::run).start();
    }

    private void run() {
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
        unread += line.length;
        afterLastCall += line.length;
        if (unread > SURE_ROOM || sending || closed || !waiting.isEmpty() || Schedulers.isInNonBlockingThread()) {
            waiting.add(line);
            notifyAll();
            return;
        }
        try {
            out.write(line);
            out.flush();
        } catch (IOException e) {
            onEnd.run(); // the calls fail when the connection ends
        }
    }

    /** Adds the message that begins a call. */
    synchronized void addCall(long id, byte[] line) {
        add(line);
        lastCall = id;
        afterLastCall = 0;
    }

    /** Notes that the agent has answered a call, and so has read all messages up to it. */
    synchronized void answered(long id) {
        if (id == lastCall) {
            unread = afterLastCall;
        }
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
