package dev.corrosion.transport.quic;

import dev.corrosion.ActorId;
import dev.corrosion.CorrosionException;
import dev.corrosion.NodeStatus;
import dev.corrosion.feature.Payload;
import dev.corrosion.internal.NettyLoops;
import dev.corrosion.internal.NodeLog;
import dev.corrosion.internal.Threads;
import dev.corrosion.transport.Contact;
import dev.corrosion.transport.ExchangeHandler;
import dev.corrosion.transport.Transport;
import dev.corrosion.transport.TransportLinks;
import dev.corrosion.transport.TransportListener;
import dev.corrosion.transport.identity.NodeIdentity;
import dev.corrosion.transport.identity.Revocations;
import dev.corrosion.transport.quic.handshake.HelloFrame;
import dev.corrosion.transport.quic.handshake.QuicContexts;
import dev.corrosion.transport.quic.handshake.RefusalLog;
import dev.corrosion.transport.quic.handshake.RetryTokens;
import dev.corrosion.transport.quic.socket.AddressMonitor;
import dev.corrosion.transport.quic.socket.EventLoops;
import dev.corrosion.transport.quic.socket.Probes;
import dev.corrosion.transport.quic.socket.Sockets;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Transport over QUIC: one connection for each pair of nodes if possible, one frame stream in each direction, one
 * stream for each exchange, and unreliable datagrams. Both sides authenticate with certificates.
 *
 * <p>Thread-safe. Listeners and handlers are called on a single thread.
 */
public final class QuicTransport implements Transport {

    /** Maximum number of bytes submitted by callers but not yet processed by the transport's thread. */
    static final long MAX_SUBMITTED_BYTES = 64L << 20;

    /** Maximum time to wait for queued messages when closing. */
    private static final long CLOSE_TIMEOUT_MILLIS = 1_000;

    private static final NodeLog log = new NodeLog(QuicTransport.class);

    private final QuicOptions options;
    private final QuicContexts contexts;
    private final Sockets sockets;
    private final List<InetAddress> initialAddresses;
    private volatile HelloFrame hello;
    private final Counters counters = new Counters();
    private final RoundTripTable roundTrips = new RoundTripTable();
    private final SeenCertificates seen = new SeenCertificates();
    private final Probes probes = new Probes(new SecureRandom());
    private final AtomicBoolean started = new AtomicBoolean();
    private final AtomicBoolean closed = new AtomicBoolean();
    private final AtomicLong submittedBytes = new AtomicLong();

    /** Addresses for which a notification about dropped frames is queued, so that there is at most one for each. */
    private final Set<InetSocketAddress> shedNotices = ConcurrentHashMap.newKeySet();

    private volatile @Nullable LocalNode node;
    private volatile @Nullable LinkTable table;
    private volatile @Nullable LinkRenewer linkRenewer;
    private volatile @Nullable AddressMonitor addressMonitor;

    private QuicTransport(
            QuicOptions options,
            QuicContexts contexts,
            List<InetAddress> initialAddresses,
            Sockets sockets,
            HelloFrame hello) {
        this.options = options;
        this.contexts = contexts;
        this.initialAddresses = initialAddresses;
        this.sockets = sockets;
        this.hello = hello;
    }

    /**
     * Binds the sockets. Nothing is received before {@link #start}. The first call blocks for some hundred milliseconds
     * to load the native library.
     *
     * @throws dev.corrosion.InsecureClusterException if a development identity is used with an address beyond loopback
     * @throws CorrosionException if the address cannot be bound, or the native library does not support this platform
     */
    public static QuicTransport open(QuicOptions options) {
        return open(options, Clock.systemUTC(), UnaryOperator.identity());
    }

    /** Binds the sockets, with another clock to check certificates. */
    public static QuicTransport open(QuicOptions options, Clock clock) {
        return Threads.onOwnThread("corrosion-bind", () -> open(options, clock, UnaryOperator.identity()));
    }

    /** Binds the sockets, with a modified greeting for tests. */
    static QuicTransport open(QuicOptions options, Clock clock, UnaryOperator<HelloFrame> greeting) {
        QuicLibrary.require();
        Addresses.requireAllowed(options);
        QuicContexts contexts = new QuicContexts(
                options.identity(),
                options.revocations(),
                options.idleTimeout(),
                options.limits().exchangesPerLink() * QuicOptions.Limits.QUIC_STREAMS_PER_EXCHANGE,
                clock);
        List<InetAddress> addresses = options.bind().getAddress().isAnyLocalAddress()
                ? options.advertised().network().addresses()
                : List.of();
        Sockets sockets = Sockets.bind(options.bind(), addresses);
        try {
            InetSocketAddress advertised = Addresses.advertised(options, sockets.bound());
            HelloFrame hello = new HelloFrame(
                    options.identity().actorId(),
                    new SecureRandom().nextLong(),
                    advertised,
                    options.cluster(),
                    options.software(),
                    /* hasData= */ false);
            return new QuicTransport(options, contexts, addresses, sockets, greeting.apply(hello));
        } catch (RuntimeException e) {
            sockets.close();
            throw e;
        }
    }

    @Override
    public InetSocketAddress address() {
        return hello.address();
    }

    @Override
    public void start(TransportListener listener) {
        if (!started.compareAndSet(false, true)) {
            throw new IllegalStateException("the transport is already started");
        }
        var guarded = new GuardedListener(listener);
        LocalNode local = new LocalNode(
                () -> hello,
                options,
                contexts,
                seen,
                guarded,
                counters,
                new RefusalLog(guarded, System::nanoTime),
                roundTrips,
                System::nanoTime);
        LinkTable links = new LinkTable(local, ownAddresses(initialAddresses), probes, sockets.loop());
        node = local;
        table = links;
        linkRenewer = new LinkRenewer(links, sockets.loop(), new SecureRandom());
        byte[] tokenKey = new byte[RetryTokens.KEY_BYTES];
        new SecureRandom().nextBytes(tokenKey);
        RetryTokens tokens = new RetryTokens(tokenKey, local.nanoTime(), links::isBusy);
        Runnable receive = () -> links.setDialSockets(sockets.start(
                () -> contexts.serverCodec(links.accepted(), links.streams(), tokens), contexts::clientCodec, probes));
        EventLoops.run(sockets.loop(), receive);
        // A node without security must never leave loopback.
        boolean followsNetwork = !options.advertised().networks().isEmpty() && !options.loopbackOnly();
        if (followsNetwork || sockets.bound().getAddress().isAnyLocalAddress()) {
            monitorAddresses(links, receive);
        }
    }

    private void monitorAddresses(LinkTable links, Runnable receive) {
        InetAddress bound = sockets.bound().getAddress();
        AddressMonitor started = new AddressMonitor(
                options.advertised(),
                bound,
                bound.isAnyLocalAddress() ? hello.address().getAddress() : bound,
                sockets.loop(),
                new AddressMonitor.Listener() {
                    @Override
                    public void onAddresses(List<InetAddress> present) {
                        sockets.update(present);
                        links.setOwnAddresses(ownAddresses(present));
                    }

                    @Override
                    public Set<InetAddress> peers() {
                        return links.peerHosts();
                    }

                    @Override
                    public CompletableFuture<Void> onMoved(InetAddress to) {
                        if (bound.isAnyLocalAddress()) {
                            advertise(to);
                            return CompletableFuture.completedFuture(null);
                        }
                        return sockets.moveTo(to, () -> {
                            receive.run();
                            if (options.advertised().name() == null) {
                                advertise(to);
                            }
                            links.setOwnAddresses(ownAddresses(List.of()));
                        });
                    }
                });
        addressMonitor = started;
        started.start();
    }

    @Override
    public void moveTo(InetAddress address) {
        AddressMonitor monitor = addressMonitor;
        if (monitor != null) {
            EventLoops.submit(sockets.loop(), () -> advertise(address));
            monitor.assign(address);
        }
    }

    private void advertise(InetAddress to) {
        if (!to.equals(hello.address().getAddress())) {
            hello = hello.from(new InetSocketAddress(to, hello.address().getPort()));
            Objects.requireNonNull(node).listener().onMoved(hello.address());
        }
    }

    private Set<InetSocketAddress> ownAddresses(List<InetAddress> present) {
        return Addresses.own(sockets.bound(), hello.address(), present);
    }

    /** Checks the addresses of this machine immediately. For tests. */
    void checkAddresses() {
        Objects.requireNonNull(addressMonitor, "the transport listens on one address")
                .check()
                .join();
    }

    @Override
    public void sendDatagram(InetSocketAddress to, Payload payload) {
        requireSize("a datagram", payload, MAX_DATAGRAM_BYTES);
        submit(new OutgoingMessage.Datagram(to, payload));
    }

    @Override
    public void sendFrame(InetSocketAddress to, Payload frame) {
        requireSize("a frame", frame, MAX_FRAME_BYTES);
        submit(new OutgoingMessage.Frame(to, frame));
    }

    @Override
    public void exchange(InetSocketAddress to, Payload request, ExchangeHandler handler) {
        requireSize("a request", request, MAX_FRAME_BYTES);
        submit(new OutgoingMessage.Exchange(to, request, handler));
    }

    @Override
    public boolean hasLink(InetSocketAddress to) {
        LinkTable links = table;
        return links != null && links.hasLink(to);
    }

    @Override
    public Optional<Duration> roundTrip(InetSocketAddress to) {
        return roundTrips.to(to);
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // a probe does not fail
    public CompletableFuture<Contact> probe(InetSocketAddress address, Duration patience) {
        LinkTable links = Objects.requireNonNull(table, "not started");
        CompletableFuture<Contact> found = new CompletableFuture<>();
        boolean submitted = EventLoops.submit(sockets.loop(), () -> {
            if (links.isOwn(address)) {
                found.complete(Contact.SELF);
            } else if (address.isUnresolved()
                    || (options.loopbackOnly() && !address.getAddress().isLoopbackAddress())) {
                found.complete(Contact.SILENT);
            } else {
                probes.send(address, patience)
                        .thenAccept(contact ->
                                found.complete(contact == Contact.ANSWERED ? links.answererAt(address) : contact));
            }
        });
        if (!submitted) {
            found.complete(Contact.SILENT);
        }
        return found;
    }

    @Override
    public void checkLink(InetSocketAddress to) {
        LinkTable links = Objects.requireNonNull(table, "not started");
        EventLoops.submit(sockets.loop(), () -> links.check(to));
    }

    @Override
    public Optional<NodeIdentity> identity() {
        return Optional.of(contexts.identity());
    }

    @Override
    public void renew(NodeIdentity identity) {
        contexts.renew(identity);
        LinkRenewer links = linkRenewer;
        if (links != null) {
            EventLoops.submit(sockets.loop(), links::start);
        }
    }

    @Override
    public void revoke(Revocations revocations) {
        contexts.revoke(revocations);
        LinkTable links = table;
        if (links != null) {
            EventLoops.submit(sockets.loop(), links::closeRevoked);
        }
    }

    @Override
    public Map<ActorId, NodeStatus.Certificate> peerCertificates() {
        return seen.snapshot();
    }

    @Override
    public TransportLinks links() {
        TransportStats stats = counters.snapshot();
        return new TransportLinks(stats.connections(), stats.connectionsOpened(), stats.handshakesFailed());
    }

    /** Returns the thread of this transport, for tasks that do not block. It ends when the transport is closed. */
    public ScheduledExecutorService thread() {
        return sockets.loop();
    }

    /** Names who is told of an {@link Error} on the thread of this transport. */
    public void reportErrorsTo(Consumer<Throwable> listener) {
        NettyLoops.reportTo(sockets.loop(), listener);
    }

    /** Returns the current counters. */
    public TransportStats stats() {
        return counters.snapshot();
    }

    private void submit(OutgoingMessage message) {
        LocalNode local = node;
        LinkTable links = table;
        if (local == null || links == null) {
            throw new IllegalStateException("the transport is not started");
        }
        int size = message.size();
        if (submittedBytes.addAndGet(size) > MAX_SUBMITTED_BYTES) {
            submittedBytes.addAndGet(-size);
            drop(message, local, "too many messages are queued in the transport");
            return;
        }
        boolean submitted = EventLoops.submit(sockets.loop(), () -> {
            submittedBytes.addAndGet(-size);
            links.send(message);
        });
        if (!submitted) {
            message.drop(local, "the transport is closed");
        }
    }

    /**
     * Drops a message on the transport's thread, where listeners are called. Queues at most one notification for each
     * address.
     */
    private void drop(OutgoingMessage message, LocalNode local, String reason) {
        if (message instanceof OutgoingMessage.Frame && !shedNotices.add(message.to())) {
            counters.shed.increment();
            return;
        }
        EventLoops.submit(sockets.loop(), () -> {
            shedNotices.remove(message.to());
            message.drop(local, reason);
        });
    }

    private static void requireSize(String what, Payload payload, int max) {
        int size = payload.complete().length;
        if (size > max) {
            throw new IllegalArgumentException(what + " must have at most " + max + " bytes, not " + size);
        }
    }

    @Override
    public void close() {
        if (!closed.compareAndSet(false, true)) {
            return;
        }
        LinkTable links = table;
        if (links == null) {
            sockets.close();
        } else if (sockets.loop().inEventLoop()) {
            // The event loop must not wait for itself.
            links.close(CLOSE_TIMEOUT_MILLIS, sockets::close);
        } else {
            CountDownLatch done = new CountDownLatch(1);
            EventLoops.run(sockets.loop(), () -> links.close(CLOSE_TIMEOUT_MILLIS, done::countDown));
            await(done);
            sockets.close();
        }
    }

    private static void await(CountDownLatch done) {
        try {
            if (!done.await(2 * CLOSE_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)) {
                log.debug("Timed out while closing links");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
