package dev.corrosion.node;

import dev.corrosion.ActorId;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.node.runtime.ClusterBinding;
import dev.corrosion.node.runtime.EventLoop;
import dev.corrosion.node.runtime.Host;
import dev.corrosion.node.runtime.HurriedLoop;
import dev.corrosion.node.runtime.Incidents;
import dev.corrosion.node.runtime.NameLookup;
import dev.corrosion.node.runtime.ThreadEventLoop;
import dev.corrosion.store.ConnectionSetup;
import dev.corrosion.store.Database;
import dev.corrosion.transport.Transport;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import reactor.core.scheduler.Scheduler;

/** Host of one node in this process, with its own clock, short pauses and an event loop that can be blocked. */
final class TestHost implements Host {

    /** Periodic looks at certificates, revocations and a full disk, for which tests would wait seconds. */
    private static final Set<String> LOOKS = Set.of("security", "disk");

    private static final Duration LOOK_INTERVAL = Duration.ofMillis(100);

    private final ProcessHost process = new ProcessHost();
    private final AtomicInteger pauses = new AtomicInteger();
    private final Clock clock;
    private boolean separateLoop;
    private final AtomicReference<EventLoop> loop = new AtomicReference<>();

    TestHost(Clock clock) {
        this.clock = clock;
    }

    /** Gives the event loop a thread of its own, as with transports other than QUIC, so that packets arrive while it is blocked. */
    void separateLoop() {
        separateLoop = true;
    }

    /** Blocks the event loop until the latch is counted down. Returns as soon as it is blocked. */
    void blockLoop(CountDownLatch until) throws InterruptedException {
        CountDownLatch blocked = new CountDownLatch(1);
        Objects.requireNonNull(loop.get(), "the node is not open").execute(() -> {
            blocked.countDown();
            try {
                until.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
        blocked.await();
    }

    @Override
    public Clock clock() {
        return clock;
    }

    @Override
    public EventLoop newLoop(Transport transport) {
        EventLoop made =
                new HurriedLoop(separateLoop ? new ThreadEventLoop("node", failure -> {}) : process.newLoop(transport));
        loop.set(made);
        return made;
    }

    @Override
    public Incidents incidents() {
        return process.incidents();
    }

    @Override
    public NameLookup names() {
        return process.names();
    }

    @Override
    public Random newRandom() {
        return process.newRandom();
    }

    @Override
    public ActorId newActorId() {
        return process.newActorId();
    }

    @Override
    public ExecutorService newExecutor(String name, int threads, int queued) {
        return process.newExecutor(name, threads, queued);
    }

    @Override
    public Runnable every(String name, Duration interval, Runnable task) {
        return process.every(name, LOOKS.contains(name) ? LOOK_INTERVAL : interval, task);
    }

    @Override
    public void pause(Duration duration) {
        pauses.incrementAndGet();
        process.pause(duration);
    }

    int pauses() {
        return pauses.get();
    }

    @Override
    public void await(Future<?> result, Duration timeout) {
        process.await(result, timeout);
    }

    @Override
    public Scheduler subscribers() {
        return process.subscribers();
    }

    @Override
    public Database openDatabase(CorrosionOptions options, ConnectionSetup setup) {
        return process.openDatabase(options, setup);
    }

    @Override
    public Database openJournal(Path file, ConnectionSetup setup) {
        return process.openJournal(file, setup);
    }

    @Override
    public Transport openTransport(CorrosionOptions options, ClusterBinding binding, ActorId self) {
        return ClusterTransport.open(options, binding, self, clock);
    }
}
