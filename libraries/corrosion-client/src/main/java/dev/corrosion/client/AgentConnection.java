package dev.corrosion.client;

import dev.corrosion.CorrosionException;
import dev.corrosion.SyncState;
import dev.corrosion.client.protocol.AgentMessage;
import dev.corrosion.client.protocol.ClientMessage;
import dev.corrosion.client.protocol.Operation;
import dev.corrosion.client.protocol.SessionCodec;
import dev.corrosion.internal.Pool;
import dev.corrosion.internal.Quietly;
import dev.corrosion.internal.SlicedIo;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Established session with an agent. Any thread may send; one thread runs {@link #receive}. */
final class AgentConnection implements AutoCloseable {

    private static final int CONNECT_MILLIS = 5_000;

    /** Maximum time without a message to the agent, and time without one from it after which it is expected to answer. */
    private static final int SILENCE_MILLIS = 5_000;

    /** Time in which the last writes at the previous agent arrive, unless they are lost. */
    private static final Duration REPLICATION_LAG = Duration.ofSeconds(2);

    private final URI agent;
    private final Socket socket;
    private final LineReader in;
    private final Outbox outbox;
    private final AgentMessage.Welcome welcome;
    private final AtomicLong lastId = new AtomicLong();
    private final Map<Long, RunningCall> calls = new ConcurrentHashMap<>();
    private final Mono<Void> settled = Mono.delay(REPLICATION_LAG, Pool.elastic())
            .flatMap(tick -> states().any(SyncState::hasCaughtUp))
            .then()
            .cache();
    private volatile long lastSentNanos;
    private volatile boolean closed;

    /** Whether the agent has announced that it stops, or this client leaves it. */
    private volatile boolean stopping;

    private AgentConnection(URI agent, Socket plain, Socket socket, UUID client, String name) throws IOException {
        this.agent = agent;
        this.socket = plain; // closing a TLS socket would wait for a blocked write
        this.in = new LineReader(SlicedIo.input(socket.getInputStream()));
        lastSentNanos = System.nanoTime();
        socket.getOutputStream().write(SessionCodec.encode(new ClientMessage.Hello(client, name)));
        AtomicReference<AgentMessage> first = new AtomicReference<>();
        in.next((bytes, offset, length) -> SessionCodec.decode(bytes, offset, length, first::set));
        if (first.get() instanceof AgentMessage.Welcome received) {
            this.welcome = received;
        } else {
            throw new IOException("agent " + agent + " did not begin the session");
        }
        socket.setSoTimeout(SILENCE_MILLIS);
        this.outbox = new Outbox(SlicedIo.output(socket.getOutputStream()), this::close);
        outbox.start();
    }

    /**
     * Connects to an agent.
     *
     * @param client identifies this client, so that the agent can tell a new connection from a new client
     * @throws Handshake.RefusedException if trying again is pointless
     * @throws IOException if the agent cannot be reached or is not ready
     */
    static AgentConnection open(URI agent, ClientOptions options, UUID client, boolean diagnostics) throws IOException {
        return open(agent, options, client, diagnostics, true);
    }

    private static AgentConnection open(
            URI agent, ClientOptions options, UUID client, boolean diagnostics, boolean first) throws IOException {
        Socket socket = new Socket();
        try {
            socket.setTcpNoDelay(true);
            socket.setSoTimeout(CONNECT_MILLIS);
            socket.connect(new InetSocketAddress(host(agent), agent.getPort()), CONNECT_MILLIS);
            Socket used = agent.getScheme().equals("https") ? secure(socket, agent, options) : socket;
            String stored = Handshake.perform(
                    agent,
                    options.database(),
                    options.token(),
                    diagnostics,
                    used.getInputStream(),
                    used.getOutputStream());
            if (stored != null && first) {
                socket.close();
                return open(agent, options.withToken(stored), client, diagnostics, false);
            }
            return new AgentConnection(agent, socket, used, client, options.name());
        } catch (IOException | RuntimeException | Error e) {
            socket.close();
            throw e;
        }
    }

    private static String host(URI agent) {
        return agent.getHost().replaceAll("^\\[|]$", "");
    }

    private static Socket secure(Socket plain, URI agent, ClientOptions options) throws IOException {
        try {
            SSLContext context = options.tls() == null
                    ? SSLContext.getDefault()
                    : options.tls().get();
            SSLSocket socket =
                    (SSLSocket) context.getSocketFactory().createSocket(plain, host(agent), agent.getPort(), true);
            SSLParameters parameters = socket.getSSLParameters();
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
            socket.setSSLParameters(parameters);
            socket.startHandshake();
            return socket;
        } catch (NoSuchAlgorithmException e) {
            throw new IOException("no TLS context is available", e);
        }
    }

    URI agent() {
        return agent;
    }

    InetAddress localAddress() {
        return socket.getLocalAddress();
    }

    /** Returns whether further operations can begin. */
    boolean isUsable() {
        return !closed && !stopping;
    }

    boolean isStopping() {
        return stopping;
    }

    AgentMessage.Welcome welcome() {
        return welcome;
    }

    /**
     * Starts an operation.
     *
     * @param demand number of results that may be sent at first
     */
    RunningCall call(Operation operation, long demand, RunningCall.Results results) {
        long id = lastId.incrementAndGet();
        byte[] message = SessionCodec.encode(new ClientMessage.Call(id, demand, operation));
        RunningCall call = new RunningCall(this, id, operation, message, results);
        if (message.length > SessionCodec.MAX_CLIENT_BYTES) {
            results.failed(new CorrosionException("the statements have " + (message.length >> 20)
                    + " MiB, more than the " + (SessionCodec.MAX_CLIENT_BYTES >> 20)
                    + " MiB that an agent accepts: split them"));
        } else {
            synchronized (outbox) { // a call that is known has its message in the outbox, or has been sent
                calls.put(id, call);
                outbox.addCall(id, message);
            }
            lastSentNanos = System.nanoTime();
            if (closed && finish(id) != null) {
                results.failed(disconnected(!call.withdraw()));
            }
        }
        return call;
    }

    /** Sends a message. If that fails, the connection ends, and with it all operations. */
    void send(ClientMessage message) {
        outbox.add(SessionCodec.encode(message));
        lastSentNanos = System.nanoTime();
    }

    Outbox outbox() {
        return outbox;
    }

    @Nullable RunningCall finish(long id) {
        return calls.remove(id);
    }

    /** Receives messages until the connection ends. */
    void receive() {
        receiveUntil(() -> false);
    }

    /** Asks for the state of the agent's node, before {@link #receive} runs. Empty if the agent does not tell it in time. */
    Optional<SyncState> readState() {
        CompletableFuture<Optional<SyncState>> answer =
                states().next().singleOptional().toFuture();
        long asked = System.nanoTime();
        receiveUntil(
                () -> answer.isDone() || System.nanoTime() - asked >= TimeUnit.MILLISECONDS.toNanos(SILENCE_MILLIS));
        return answer.cancel(false) ? Optional.empty() : answer.join();
    }

    /** Emits the states of the agent's node. Completes with the connection. */
    Flux<SyncState> states() {
        return ResultStream.of(this, new Operation.States(), SyncState.class).onErrorComplete();
    }

    /** Completes when the agent has had time to receive recent writes, and has caught up with its cluster. */
    Mono<Void> settled() {
        return settled;
    }

    /** Begins no further operations, and ends when the running ones have. */
    void retire() {
        stopping = true;
        send(new ClientMessage.Ping()); // the answer wakes the receiving thread
    }

    private void receiveUntil(BooleanSupplier done) {
        Dispatcher dispatcher = new Dispatcher();
        boolean silent = false;
        while (!closed && !done.getAsBoolean()) {
            try {
                in.next((bytes, offset, length) -> SessionCodec.decode(bytes, offset, length, dispatcher));
                silent = false;
            } catch (SocketTimeoutException e) {
                if (!outbox.hasAdvanced() && silent) {
                    close();
                }
                silent = true;
            } catch (IOException | IllegalArgumentException e) {
                close();
            }
            if (silent || System.nanoTime() - lastSentNanos > TimeUnit.MILLISECONDS.toNanos(SILENCE_MILLIS)) {
                send(new ClientMessage.Ping());
            }
            if (stopping && calls.values().stream().allMatch(RunningCall::isEndless)) {
                close();
            }
        }
    }

    /** Fails all running operations, after the connection has ended. */
    void failCalls() {
        for (Long id : calls.keySet()) {
            RunningCall call = finish(id);
            if (call != null) {
                call.results().failed(disconnected(!call.withdraw()));
            }
        }
    }

    private DisconnectedException disconnected(boolean sent) {
        return new DisconnectedException("lost the connection to agent " + agent, sent);
    }

    @Override
    public void close() {
        closed = true;
        outbox.close();
        Quietly.close(socket);
    }

    private final class Dispatcher implements SessionCodec.Receiver {

        @Override
        public void message(AgentMessage message) {
            if (message instanceof AgentMessage.End end) {
                outbox.answered(end.id());
                RunningCall call = finish(end.id());
                if (call != null) {
                    call.results().end();
                }
            } else if (message instanceof AgentMessage.Failed failed) {
                RunningCall call = finish(failed.id());
                if (call != null) {
                    call.results().failed(failed.failure().toException());
                }
            } else if (message instanceof AgentMessage.Stopping) {
                stopping = true;
            }
        }

        @Override
        public void result(long id, Object result) {
            outbox.answered(id);
            RunningCall call = calls.get(id);
            if (call != null) {
                call.results().next(result);
            }
        }

        @Override
        public SessionCodec.@Nullable ResultReader reader(long id) {
            RunningCall call = calls.get(id);
            return call == null ? null : call.reader();
        }
    }
}
