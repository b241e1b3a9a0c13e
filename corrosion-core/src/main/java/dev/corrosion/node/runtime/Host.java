package dev.corrosion.node.runtime;

import dev.corrosion.ActorId;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.store.ConnectionSetup;
import dev.corrosion.store.Database;
import dev.corrosion.transport.Transport;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import reactor.core.scheduler.Scheduler;

/**
 * Time, randomness, threads, disk and network of a node. Everything nondeterministic comes from here, so that a
 * simulation can run whole nodes.
 */
public interface Host {

    Clock clock();

    /** Returns the past failures for the status. Those of tasks that run on these threads are among them. */
    Incidents incidents();

    /** Creates the event loop, which may share the thread of the transport. The node closes both. */
    EventLoop newLoop(Transport transport);

    /** Creates a random generator. Each component gets its own, since a shared {@link Random} is slow. */
    Random newRandom();

    /** Returns an identity that no node has had before. */
    ActorId newActorId();

    /**
     * Creates threads for blocking work. The node closes them.
     *
     * @param name purpose, used in thread names
     * @param threads number of threads
     * @param queued number of tasks that may wait; further ones are rejected
     */
    ExecutorService newExecutor(String name, int threads, int queued);

    /**
     * Runs a task periodically; it may block.
     *
     * @param name purpose, used in thread names
     * @return stops the task
     */
    Runnable every(String name, Duration interval, Runnable task);

    /** Pauses the current thread, which must belong to one of these executors. */
    void pause(Duration duration);

    /** Waits until a result is there, whatever it is, but not longer than this. Called by threads of the application. */
    void await(Future<?> result, Duration timeout);

    /** Returns false if {@link #await} returns at once, as in virtual time. */
    default boolean canAwait() {
        return true;
    }

    /** Returns the scheduler on which subscribers are called. They may block. */
    Scheduler subscribers();

    /** Returns what is wrong with the threads at present. */
    default List<String> warnings() {
        return List.of();
    }

    /** Returns the first {@link Error} that has ended a task of the node itself. Its state may be incomplete since. */
    default Optional<Throwable> error() {
        return Optional.empty();
    }

    Database openDatabase(CorrosionOptions options, ConnectionSetup setup);

    /** Opens a second database next to the first, whose commits wait for the disk. */
    Database openJournal(Path file, ConnectionSetup setup);

    NameLookup names();

    Transport openTransport(CorrosionOptions options, ClusterBinding binding, ActorId self);

    /** Loads the classes and native libraries, and derives the keys, that a transport with these options needs. */
    default void preload(CorrosionOptions options) {}
}
