package dev.corrosion.transport.quic;

import dev.corrosion.ActorId;
import dev.corrosion.feature.Software;
import dev.corrosion.internal.NodeLog;
import dev.corrosion.transport.ExchangeHandler;
import dev.corrosion.transport.Peer;
import dev.corrosion.transport.Transport;
import dev.corrosion.transport.identity.ActorUri;
import dev.corrosion.transport.quic.frame.FrameReader;
import dev.corrosion.transport.quic.frame.FrameSink;
import dev.corrosion.transport.quic.frame.FrameTooLargeException;
import dev.corrosion.transport.quic.frame.FrameWriter;
import dev.corrosion.transport.quic.handshake.HelloFrame;
import dev.corrosion.transport.quic.handshake.PeerCertificate;
import dev.corrosion.transport.quic.handshake.QuicContexts;
import dev.corrosion.transport.quic.handshake.RefusedException;
import dev.corrosion.transport.quic.handshake.ReportingTrustManager;
import dev.corrosion.transport.quic.handshake.TlsAlert;
import dev.corrosion.transport.quic.socket.ChannelOperations;
import dev.corrosion.transport.quic.socket.ErrorCode;
import dev.corrosion.transport.quic.socket.EventLoops;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicStreamChannel;
import io.netty.handler.codec.quic.QuicStreamType;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.ScheduledFuture;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A connection to a peer. It is ready when both sides have received a greeting, since a connection that the peer is
 * about to refuse cannot be recognized before. Event loop only.
 */
final class QuicLink implements FrameSink {

    /** Maximum size of a greeting. */
    static final int MAX_HELLO_BYTES = 64 << 10;

    /** Maximum number of datagrams kept that arrived before the greeting. */
    private static final int MAX_EARLY_DATAGRAMS = 16;

    private static final NodeLog log = new NodeLog(QuicLink.class);

    /** Maximum time for which a replaced link stays open for its exchanges. A snapshot may take minutes. */
    static final Duration RETIREMENT = Duration.ofMinutes(5);

    /** Time for which a replaced link stays open after its last exchange, for retransmissions. */
    private static final Duration LINGER = Duration.ofSeconds(1);

    private static final int MAX_END_CHECKS = 50;

    /** Receives the events of a link. */
    interface Owner {

        /** Called when the link is ready. */
        void onReady(QuicLink link);

        /**
         * Called when the peer has ended its frame stream.
         *
         * @return whether another link to the peer replaces this one, which then stays open for its exchanges
         */
        boolean isReplaced(QuicLink link);

        /** Returns whether any link has completed its handshake and is not ready yet. */
        boolean awaitsGreeting();

        /** Called when a handshake has failed because the certificate of an actor is revoked. */
        void onRevoked(ActorId actor, X509Certificate certificate);

        /** Called once when the link is closed, even if it was never ready. */
        void onClosed(QuicLink link);
    }

    private final LocalNode node;
    private final QuicChannel channel;
    private final Owner owner;
    private final @Nullable InetSocketAddress dialled;
    private final InetSocketAddress remote;
    private final ExchangeStreams exchanges;
    private final LinkMonitor monitor;
    private final long begunAt;
    private final List<byte[]> earlyDatagrams = new ArrayList<>();

    private LinkState state = LinkState.OPENING;

    /** Closes the link if it is opening or retiring for too long. */
    private ScheduledFuture<?> deadline;

    private @Nullable ScheduledFuture<?> lingering;
    private @Nullable PeerCertificate certificate;
    private @Nullable FrameWriter frames;
    private @Nullable FrameReader reader;
    private @Nullable Peer peer;
    private @Nullable InetSocketAddress greetedAs;
    private boolean peerEnded;
    private boolean refused;
    private boolean timedOut;
    private long peerInstance;
    private long readyAt;
    private int attempts;
    private int endChecks;

    QuicLink(LocalNode node, QuicChannel channel, @Nullable InetSocketAddress dialled, Owner owner) {
        this.node = node;
        this.channel = channel;
        this.owner = owner;
        this.dialled = dialled;
        this.remote = dialled != null
                ? dialled
                : (InetSocketAddress) Objects.requireNonNull(channel.remoteSocketAddress(), "remote address");
        this.exchanges = new ExchangeStreams(node, channel, this::closeGracefully, this::lingerIfDone);
        this.deadline = closeAfter(node.options().connectTimeout(), ErrorCode.TIMEOUT, "no greeting received in time");
        this.monitor = new LinkMonitor(node, channel, () -> close(ErrorCode.TIMEOUT, "no answer"));
        this.begunAt = node.nanoTime().getAsLong();
        channel.closeFuture().addListener(closed -> onClosed());
    }

    /** Returns the address to which this node has opened the link; null if the peer has opened it. */
    @Nullable InetSocketAddress dialled() {
        return dialled;
    }

    /** Returns the listening address of the peer if it is known, otherwise the source address of its packets. */
    InetSocketAddress remote() {
        return dialled == null && peer != null ? peer.address() : remote;
    }

    /** Returns where the packets of this link go, whatever the peer advertises. */
    InetAddress remoteHost() {
        return remote.getAddress();
    }

    /** Returns a description of the peer for log messages. */
    private String remoteNode() {
        String address = NetUtil.toSocketAddressString(remote());
        return dialled == null && peer == null ? "the node connecting from " + address : "the node at " + address;
    }

    /** Returns whether the link is ready, or has been. */
    boolean isReady() {
        return state.wasReady();
    }

    boolean awaitsGreeting() {
        return certificate != null && state == LinkState.OPENING && isOpen();
    }

    /** Returns whether new messages may be sent. */
    boolean isOpen() {
        return (state == LinkState.OPENING || state == LinkState.READY) && channel.isOpen();
    }

    /** Returns whether either side refused the link, so that a quick retry is pointless. */
    boolean wasRefused() {
        return refused;
    }

    /** Returns whether either side has closed the link for lack of answers, after it was ready. */
    boolean hasTimedOut() {
        return timedOut && isReady();
    }

    /** Returns whether the greeting has come from this node. */
    boolean ledToSelf() {
        return peer != null && peerInstance == node.hello().instance();
    }

    /** Returns the peer. The link must be ready. */
    Peer peer() {
        return Objects.requireNonNull(peer, "not ready");
    }

    long peerInstance() {
        return peerInstance;
    }

    /** Returns the actor ID of the node that opened the link. */
    ActorId initiator() {
        return dialled != null ? node.actorId() : peer().actorId();
    }

    /** Returns whether this node has moved since its greeting, so that the peer would send its replies to a wrong address. */
    boolean hasOldAddress() {
        return !node.hello().address().equals(greetedAs);
    }

    /** Returns when this side began the handshake. */
    long begunAt() {
        return begunAt;
    }

    LinkMonitor monitor() {
        return monitor;
    }

    long readyAt() {
        return readyAt;
    }

    /** Returns the number of this node's identity with which the link was opened. */
    int generation() {
        return QuicContexts.generation(channel);
    }

    /** Returns the certificate of the peer. The handshake must be complete. */
    X509Certificate leaf() {
        return peerCertificate().leaf();
    }

    private PeerCertificate peerCertificate() {
        return Objects.requireNonNull(certificate, "no handshake yet");
    }

    /** Returns the number of attempts to replace this link. */
    int attempts() {
        return attempts;
    }

    /** Counts an attempt to replace this link and returns their number. */
    int nextAttempt() {
        return ++attempts;
    }

    /** Queues a frame. Returns false if too much is queued. */
    boolean sendFrame(byte[] frame) {
        if (!isOpen() || frames == null || !frames.offer(frame, null)) {
            return false;
        }
        return true;
    }

    void sendDatagram(byte[] payload) {
        ByteBuf buffer = channel.alloc().directBuffer(payload.length).writeBytes(payload);
        ChannelOperations.logFailure("sending a datagram", channel.writeAndFlush(buffer));
    }

    void exchange(byte[] request, ExchangeHandler handler) {
        exchanges.open(request, handler);
    }

    /** Called when the TLS handshake is complete on this side. */
    void onActive() {
        try {
            certificate = PeerCertificate.of(channel.sslEngine());
            // Resumed sessions skip the check during the handshake.
            requireNotRevoked(certificate);
        } catch (RefusedException e) {
            refuse(String.valueOf(e.getMessage()));
            return;
        }
        ChannelOperations.openStream(channel, QuicStreamType.UNIDIRECTIONAL, new StreamErrors())
                .addListener((Future<QuicStreamChannel> opened) -> {
                    if (opened.isSuccess()) {
                        greet(opened.getNow());
                    } else if (isOpen()) {
                        close(ErrorCode.PROTOCOL, "cannot open the frame stream: " + opened.cause());
                    }
                });
    }

    private void greet(QuicStreamChannel stream) {
        frames = new FrameWriter(stream, node.limits().queuedBytes(), () -> {});
        greetedAs = node.hello().address();
        frames.offer(node.hello().withData(node.listener().hasData()).encode(), null);
        readyIfGreeted();
    }

    /** Accepts a stream opened by the peer, before it is read. */
    void onStream(QuicStreamChannel stream) {
        stream.config().setAutoRead(false);
        if (!isOpen() && state != LinkState.RETIRING) {
            // After a mere close, Netty would still read the stream, and log the reset of the peer as an unhandled
            // error.
            ChannelOperations.reset(stream, ErrorCode.CANCELLED);
        } else if (stream.type() == QuicStreamType.BIDIRECTIONAL) {
            exchanges.accept(stream);
        } else if (reader == null) {
            reader = new FrameReader(this, MAX_HELLO_BYTES);
            stream.pipeline().addLast(reader);
        } else {
            close(ErrorCode.PROTOCOL, "it opened a second frame stream");
        }
    }

    private void onHello(byte[] bytes) {
        try {
            HelloFrame hello = HelloFrame.decode(bytes);
            check(hello);
            peerInstance = hello.instance();
            peer = new Peer(hello.actorId(), hello.address(), peerCertificate().credentials(), hello.software());
            if (hello.hasData() && !ledToSelf()) {
                node.listener().onGreetedWithData(peer);
            }
        } catch (RefusedException e) {
            refuse(String.valueOf(e.getMessage()));
            return;
        }
        if (reader != null) {
            reader.maxFrameBytes(Transport.MAX_FRAME_BYTES);
        }
        readyIfGreeted();
    }

    /** Checks a greeting. Both sides log the message of the exception, so it must not say "this node". */
    private void check(HelloFrame hello) throws RefusedException {
        ActorId certified = certificate == null ? null : certificate.actor();
        if (certified != null && !hello.actorId().equals(certified)) {
            throw new RefusedException(
                    "the greeting names actor " + hello.actorId() + ", but the certificate " + certified);
        }
        requireNotRevoked(hello.actorId());
        String cluster = node.options().cluster();
        if (!hello.cluster().equals(cluster)) {
            if (dialled != null) {
                node.listener().accepts(dialled, hello.actorId()); // reveals that a member has lost this address
            }
            throw new RefusedException("the nodes belong to different clusters, '" + cluster + "' and '"
                    + hello.cluster() + "'. If that is wrong, set the same corrosion.cluster.id on all nodes");
        }
        if (hello.software().isTooOld()) {
            String oldest = Software.OLDEST.version();
            throw new RefusedException("the node at " + NetUtil.toSocketAddressString(hello.address())
                    + " runs a release of Corrosion before " + oldest + ", which is too old for its peer. Upgrade that"
                    + " node to " + oldest + " first, or stop the whole cluster and upgrade all nodes; see"
                    + " 'From an older release' in the manual (docs/operating/upgrading.md)");
        }
        if (node.options().loopbackOnly() && !hello.address().getAddress().isLoopbackAddress()) {
            throw new RefusedException("the advertised address " + hello.address()
                    + " is not a loopback address: set corrosion.security.secret on all nodes to connect"
                    + " different machines");
        }
    }

    private void requireNotRevoked(PeerCertificate peerCertificate) throws RefusedException {
        Optional<String> reason = node.contexts().revocations().reason(peerCertificate.chain());
        if (reason.isPresent()) {
            throw new RefusedException(reason.get());
        }
        if (peerCertificate.actor() != null) {
            requireNotRevoked(peerCertificate.actor());
        }
    }

    private void requireNotRevoked(ActorId actor) throws RefusedException {
        Optional<String> reason = node.contexts().revocations().reason(actor);
        if (reason.isPresent()) {
            throw new RefusedException(reason.get());
        }
    }

    /** Closes the link if the peer has been revoked since it was opened. */
    void closeIfRevoked() {
        try {
            if (certificate != null) {
                requireNotRevoked(certificate);
            }
            if (peer != null) {
                requireNotRevoked(peer.actorId());
            }
        } catch (RefusedException e) {
            if (!state.isClosed()) {
                refuse(String.valueOf(e.getMessage()));
            }
        }
    }

    private void readyIfGreeted() {
        if (state != LinkState.OPENING || peer == null || frames == null || !isOpen()) {
            return;
        }
        if (ledToSelf()) {
            if (dialled != null) { // a close by the accepting end could overtake its greeting
                log.debug("{} has led to this node", remote());
                close(ErrorCode.NORMAL, "this is the same node");
            }
            return;
        }
        deadline.cancel(false);
        state = state.to(LinkState.READY);
        readyAt = node.nanoTime().getAsLong();
        exchanges.setPeer(peer);
        node.listener().onLinked(peer, remote);
        owner.onReady(this);
        earlyDatagrams.forEach(this::deliver);
        earlyDatagrams.clear();
        exchanges.start();
        monitor.start(peer);
    }

    private ScheduledFuture<?> closeAfter(Duration delay, ErrorCode code, String reason) {
        return channel.eventLoop().schedule(() -> close(code, reason), delay.toNanos(), TimeUnit.NANOSECONDS);
    }

    void onDatagram(ByteBuf buffer) {
        byte[] payload = new byte[buffer.readableBytes()];
        buffer.readBytes(payload);
        if (state.wasReady()) {
            deliver(payload);
        } else if (earlyDatagrams.size() < MAX_EARLY_DATAGRAMS) {
            earlyDatagrams.add(payload);
        }
    }

    private void deliver(byte[] datagram) {
        node.listener().onDatagram(peer(), datagram);
    }

    @Override
    public CompletionStage<?> onFrame(byte[] frame) {
        if (peer == null) {
            onHello(frame);
            return CompletableFuture.completedFuture(null);
        }
        return node.listener().onFrame(peer, frame);
    }

    /** The peer has ended its frame stream, and all frames were delivered. */
    @Override
    public void onEnd() {
        peerEnded = true;
        if (state == LinkState.RETIRING || owner.isReplaced(this)) {
            retire();
            lingerIfDone();
        } else if (!state.isClosed() && owner.awaitsGreeting() && endChecks++ < MAX_END_CHECKS) {
            // The peer may have replaced this link by one whose greeting is still on its way.
            ScheduledFuture<?> unused = channel.eventLoop().schedule(this::onEnd, 20, TimeUnit.MILLISECONDS);
        } else {
            close(ErrorCode.NORMAL, "");
        }
    }

    @Override
    public void onAborted(Throwable cause) {
        if (state.isClosed()) {
            return;
        }
        if (cause instanceof FrameTooLargeException) {
            node.refusals().reportClosed(remote(), remoteNode(), String.valueOf(cause.getMessage()));
        } else {
            log.debug("Frame stream of {} was aborted: {}", remote(), cause.toString());
        }
        close(ErrorCode.PROTOCOL, String.valueOf(cause.getMessage()));
    }

    /** Ends the frame stream. The peer closes the link after it has received all frames. */
    void closeGracefully() {
        if (state == LinkState.READY && channel.isOpen()) {
            endFrames(LinkState.LEAVING);
        } else if (state != LinkState.LEAVING) {
            close(ErrorCode.NORMAL, "");
        }
    }

    private void endFrames(LinkState next) {
        state = state.to(next);
        Objects.requireNonNull(frames, "not ready").end();
    }

    /**
     * Stops to use this link for new messages because another link replaces it. The link is closed when both sides have
     * sent their queued frames and all exchanges have ended, so that nothing is lost.
     */
    void retire() {
        if (state == LinkState.READY) {
            log.debug("Link to {} is replaced", remote());
            deadline = closeAfter(RETIREMENT, ErrorCode.REPLACED, "this link was replaced");
            endFrames(LinkState.RETIRING);
        }
    }

    private void lingerIfDone() {
        if (state != LinkState.RETIRING || !peerEnded || lingering != null || !exchanges.isIdle()) {
            return;
        }
        lingering = channel.eventLoop().schedule(this::closeIfDone, LINGER.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void closeIfDone() {
        lingering = null;
        if (exchanges.isIdle()) {
            close(ErrorCode.NORMAL, "");
        }
    }

    void close(ErrorCode code, String reason) {
        if (state.isClosed()) {
            return;
        }
        state = state.close();
        timedOut |= code == ErrorCode.TIMEOUT;
        log.debug("Closing the link to {}: {} {}", remote(), code, reason);
        // Deferred, because a codec that is sending now would skip the closing packet, for example the TLS alert that
        // tells the peer the cause.
        EventLoops.submit(
                channel.eventLoop(), () -> ChannelOperations.logFailure("closing a link", sendClose(code, reason)));
    }

    private ChannelFuture sendClose(ErrorCode code, String reason) {
        // A client knows that the server has completed the handshake when its first stream arrives. With an application
        // error before that, quiche sends acknowledgements without end if a retransmission is due.
        if (dialled != null && reader == null) {
            return channel.close();
        }
        return channel.close(true, code.code(), CloseReason.encode(reason));
    }

    /** Called when the connection could not be opened. */
    void onConnectFailed(Throwable cause) {
        onHandshakeFailed(cause);
        close(ErrorCode.NORMAL, "");
    }

    /** Called when the TLS handshake failed on this side, or the connection could not be opened. */
    void onHandshakeFailed(Throwable cause) {
        String reason = PeerCertificate.explain(cause, channel.sslEngine());
        if (reason == null) {
            log.debug("Failed to open a link to {}: {}", remote(), cause.toString());
        } else if (!refused) {
            refused = true;
            storeRevokedCertificate();
            node.refusals().reportRefused(remote(), remoteNode(), reason);
        }
    }

    /** Records the certificate of a revoked peer, so that its actor is excluded from membership, too. */
    private void storeRevokedCertificate() {
        X509Certificate[] revoked = ReportingTrustManager.revoked(channel.sslEngine());
        if (revoked == null) {
            return;
        }
        try {
            ActorUri.find(revoked[0]).ifPresent(actor -> owner.onRevoked(actor, revoked[0]));
        } catch (CertificateException e) {
            log.debug("Revoked certificate has no valid actor ID: {}", e.getMessage());
        }
    }

    /** Called when the peer has closed the connection. */
    void onPeerClosed(boolean byApplication, int error, byte[] reason) {
        if (!byApplication && TlsAlert.isAlert(error)) {
            refused = true;
            node.refusals().reportRefusedBy(remote(), remoteNode(), TlsAlert.explain(TlsAlert.of(error)));
        } else if (byApplication && error == ErrorCode.REFUSED.code()) {
            refused = true;
            node.refusals().reportRefusedBy(remote(), remoteNode(), CloseReason.printable(reason));
        } else {
            timedOut = byApplication && error == ErrorCode.TIMEOUT.code();
            log.debug("{} closed the link: error {} {}", remote(), error, CloseReason.printable(reason));
        }
        // Netty would wait for the draining period, in which everything that is sent is lost.
        close(ErrorCode.NORMAL, "");
    }

    private void refuse(String reason) {
        refused = true;
        node.refusals().reportRefused(remote(), remoteNode(), reason);
        close(ErrorCode.REFUSED, reason);
    }

    private void onClosed() {
        state = state.close();
        deadline.cancel(false);
        monitor.stop();
        exchanges.close(new IOException("the link to " + remote() + " was closed"));
        owner.onClosed(this);
    }
}
