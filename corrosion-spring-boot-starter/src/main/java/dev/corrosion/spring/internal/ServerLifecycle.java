package dev.corrosion.spring.internal;

import org.jspecify.annotations.Nullable;

/** Starts a server with a port of its own, and stops it in the same phase as the web server of an application. */
public abstract class ServerLifecycle implements NodeFollower {

    /**
     * Phase in which web servers begin their graceful shutdown, after this instance was deregistered from discovery:
     * they refuse new requests and wait for active ones.
     */
    public static final int GRACEFUL_SHUTDOWN_PHASE = DEFAULT_PHASE - 1024;

    /** A server that has been started, and the action that stops it. */
    public record Running(int port, Runnable stop) {}

    private final String name;
    private @Nullable Running running;

    /** @param name name of the server in messages */
    protected ServerLifecycle(String name) {
        this.name = name;
    }

    /** Starts a new server. */
    protected abstract Running startServer();

    @Override
    public synchronized void start() {
        if (running == null) {
            running = startServer();
        }
    }

    @Override
    public synchronized void stop() {
        Running server = running;
        running = null;
        if (server != null) {
            server.stop().run();
        }
    }

    @Override
    public synchronized boolean isRunning() {
        return running != null;
    }

    /**
     * Returns the port of the server.
     *
     * @throws IllegalStateException if the server is not running
     */
    public synchronized int port() {
        if (running == null) {
            throw new IllegalStateException(name + " is not running");
        }
        return running.port();
    }

    @Override
    public boolean isPauseable() {
        return false;
    }

    @Override
    public int getPhase() {
        return GRACEFUL_SHUTDOWN_PHASE;
    }
}
