package dev.corrosion.transport.quic;

import dev.corrosion.ActorId;
import dev.corrosion.internal.NettyLoops;
import dev.corrosion.internal.QueuedLog;
import dev.corrosion.transport.Contact;
import dev.corrosion.transport.quic.socket.ChannelOperations;
import dev.corrosion.transport.quic.socket.DialSockets;
import dev.corrosion.transport.quic.socket.ErrorCode;
import dev.corrosion.transport.quic.socket.Probes;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicStreamChannel;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.ScheduledFuture;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * All links of a node, and the routes that use them. Event loop only.
 *
 * <p>A link is found by the address that its peer advertises and by the address to which it was opened. If two nodes
 * open links to each other at the same time, both use the one opened by the smaller actor ID, and the other becomes
 * idle.
 */
final class LinkTable implements QuicLink.Owner {

    /** Maximum number of known addresses. */
    static final int MAX_ROUTES = 8192;

    /** Maximum number of incoming connections without a complete handshake and greeting. */
    static final int MAX_HANDSHAKES = 256;

    /** Number of incomplete handshakes from which on clients must prove their source address. */
    static final int BUSY_HANDSHAKES = 32;

    /**
     * Maximum number of links to a member. Several exist for a short time when two nodes connect to each other or a
     * link is replaced.
     */
    static final int MAX_LINKS_PER_MEMBER = 8;

    /** Maximum number of links. */
    static final int MAX_LINKS = 8192;

    private static final QueuedLog log = new QueuedLog(LinkTable.class);

    private final LocalNode node;
    private final DeadLinks deadLinks;
    private @Nullable DialSockets dialSockets;
    private Set<InetSocketAddress> ownAddresses;
    private final Map<InetSocketAddress, Route> routes = new HashMap<>();
    private final Set<QuicLink> links = new HashSet<>();

    /** Addresses whose route has a link. Read by any thread. */
    private final Set<InetSocketAddress> linked = ConcurrentHashMap.newKeySet();

    private int handshakes;

    /** Set when the transport is closing. */
    private @Nullable Runnable onClosed;

    private @Nullable ScheduledFuture<?> deadline;

    LinkTable(LocalNode node, Set<InetSocketAddress> ownAddresses, Probes probes, EventLoop loop) {
        this.node = node;
        this.deadLinks = new DeadLinks(this, probes, loop);
        this.ownAddresses = ownAddresses;
    }

    /** Sets the sockets from which links are opened, and closes the previous ones. */
    void setDialSockets(DialSockets sockets) {
        DialSockets previous = dialSockets;
        dialSockets = sockets;
        if (previous != null) {
            previous.close();
        }
    }

    private DialSockets dialSockets() {
        return Objects.requireNonNull(dialSockets, "not started");
    }

    /** Sets the addresses at which this node listens. Nothing is sent to them. */
    void setOwnAddresses(Set<InetSocketAddress> addresses) {
        ownAddresses = addresses;
    }

    /** Returns whether this node listens at an address. */
    boolean isOwn(InetSocketAddress address) {
        return ownAddresses.contains(address);
    }

    /** Returns the addresses that the ready links were opened to, or have come from. */
    Set<InetAddress> peerHosts() {
        return links.stream()
                .filter(QuicLink::isReady)
                .map(QuicLink::remoteHost)
                .collect(Collectors.toSet());
    }

    /** See {@link Route#answerer}. */
    Contact answererAt(InetSocketAddress address) {
        Route route = routes.get(address);
        return route == null ? Contact.ANSWERED : route.answerer();
    }

    /** Thread-safe. */
    boolean hasLink(InetSocketAddress address) {
        return linked.contains(address);
    }

    void send(OutgoingMessage message) {
        InetSocketAddress to = message.to();
        if (onClosed != null) {
            message.drop(node, "the transport is closed");
            return;
        }
        if (to.isUnresolved() || to.getPort() == 0 || ownAddresses.contains(to)) {
            log.debug("Not sending to {}, which is unresolved or an address of this node", to);
            message.drop(node, "the address is unresolved or belongs to this node");
            return;
        }
        if (node.options().loopbackOnly() && !to.getAddress().isLoopbackAddress()) {
            node.refusals()
                    .reportRefused(
                            to,
                            "the node at " + NetUtil.toSocketAddressString(to),
                            "it is on another machine, which is not allowed without security: set"
                                    + " corrosion.security.secret on all nodes");
            message.drop(node, "the address is not on this machine");
            return;
        }
        Route route = route(to);
        if (route == null) {
            message.drop(node, "too many addresses are in use");
            return;
        }
        send(message, route);
    }

    private void send(OutgoingMessage message, Route route) {
        route.expireLink(node.nanoTime().getAsLong(), node.options().connectTimeout());
        QuicLink link = route.link();
        if (link != null && link.isOpen()) {
            message.sendOn(link, node);
            return;
        }
        if (!route.isDialling()) {
            if (!route.canDial(node.nanoTime().getAsLong())) {
                message.drop(node, "the peer was unreachable a moment ago");
                return;
            }
            dial(route);
        }
        if (!route.enqueue(message)) {
            message.drop(node, "too many messages wait for the link");
        }
    }

    private @Nullable Route route(InetSocketAddress address) {
        Route known = routes.get(address);
        if (known != null) {
            return known;
        }
        if (routes.size() >= MAX_ROUTES) {
            routes.values().removeIf(Route::isIdle);
            if (routes.size() >= MAX_ROUTES) {
                return null;
            }
        }
        Route added = new Route(address, node.limits().connectingBytes());
        routes.put(address, added);
        return added;
    }

    /** See {@link DeadLinks#check}. */
    void check(InetSocketAddress address) {
        Route route = routes.get(address);
        if (route != null) {
            deadLinks.check(route);
        }
    }

    /** Opens a further link, unless an attempt has just failed. Returns whether it has begun. */
    boolean redial(Route route) {
        boolean allowed = onClosed == null && route.canDial(node.nanoTime().getAsLong());
        if (allowed) {
            dial(route);
        }
        return allowed;
    }

    private void dial(Route route) {
        dialSockets().use(route.dialStarted(), socket -> dial(route, socket));
    }

    private void dial(Route route, Channel socket) {
        InetSocketAddress to = route.address();
        int timeout = Math.toIntExact(node.options().connectTimeout().toMillis());
        QuicChannel.newBootstrap(socket)
                .handler(connections(to))
                .streamHandler(streams())
                .option(ChannelOption.ALLOCATOR, NettyLoops.ALLOCATOR)
                .streamOption(ChannelOption.ALLOCATOR, NettyLoops.ALLOCATOR)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, timeout)
                .remoteAddress(to)
                .connect()
                .addListener((Future<QuicChannel> connected) -> {
                    if (!connected.isSuccess()) {
                        dialFailed(route, connected.cause());
                    }
                });
    }

    private void dialFailed(Route route, Throwable cause) {
        for (QuicLink link : new ArrayList<>(links)) {
            if (route.address().equals(link.dialled()) && !link.isReady()) {
                link.onConnectFailed(cause);
            }
        }
        // Usually done when the link is closed, but there is none if the channel was never created.
        if (route.isDialling()) {
            dialFailed(route, false);
        }
    }

    /** Returns whether an unusual number of handshakes is in progress. */
    boolean isBusy() {
        return handshakes >= BUSY_HANDSHAKES;
    }

    /** Returns the handler that initializes incoming connections. */
    ChannelHandler accepted() {
        return connections(null);
    }

    private ChannelHandler connections(@Nullable InetSocketAddress dialled) {
        return new ChannelInitializer<QuicChannel>() {
            @Override
            protected void initChannel(QuicChannel channel) {
                connection(channel, dialled);
            }
        };
    }

    private void connection(QuicChannel channel, @Nullable InetSocketAddress dialled) {
        if (dialled == null && (onClosed != null || handshakes >= MAX_HANDSHAKES || links.size() >= MAX_LINKS)) {
            log.debug(
                    "Refusing a connection, because there are {} incomplete handshakes and {} links",
                    handshakes,
                    links.size());
            ChannelOperations.logFailure("closing a connection", channel.close());
            return;
        }
        QuicLink link = new QuicLink(node, channel, dialled, this);
        links.add(link);
        if (dialled == null) {
            handshakes++;
        }
        channel.pipeline().addLast(new LinkEvents(link));
    }

    /** Returns the handler that initializes streams opened by peers. */
    ChannelHandler streams() {
        return new ChannelInitializer<QuicStreamChannel>() {
            @Override
            protected void initChannel(QuicStreamChannel stream) {
                LinkEvents events = stream.parent().pipeline().get(LinkEvents.class);
                if (events == null || stream.isLocalCreated()) {
                    ChannelOperations.logFailure("closing a stream", stream.close());
                } else {
                    events.link().onStream(stream);
                }
            }
        };
    }

    @Override
    public void onReady(QuicLink link) {
        handshakeEnded(link);
        node.counters().connections.incrementAndGet();
        node.counters().connectionsOpened.increment();
        log.debug("Link to {} is ready", link.peer());
        if (link.dialled() == null && linksOf(link.peer().actorId()) > MAX_LINKS_PER_MEMBER) {
            link.close(ErrorCode.BUSY, "this member already has " + MAX_LINKS_PER_MEMBER + " links");
            return;
        }
        InetSocketAddress advertised = link.peer().address();
        Route route = route(advertised);
        QuicLink chosen = route == null ? link : choose(route, link);
        InetSocketAddress dialled = link.dialled();
        if (dialled != null) {
            Route via = route(dialled);
            if (via != null) {
                via.dialEnded(advertised);
                assign(via, chosen);
            }
        }
        if (route != null) {
            assign(route, chosen);
        }
        if (onClosed != null) {
            link.closeGracefully();
        }
    }

    private long linksOf(ActorId member) {
        return links.stream()
                .filter(link -> link.isReady() && link.peer().actorId().equals(member))
                .count();
    }

    private QuicLink choose(Route route, QuicLink candidate) {
        QuicLink current = route.link();
        if (current == null || !current.isOpen()) {
            return candidate;
        }
        if (current.peerInstance() != candidate.peerInstance()) {
            log.debug("Node at {} was restarted or replaced", route.address());
            current.close(ErrorCode.REPLACED, "another process uses this address now");
            return candidate;
        }
        // Each node retires the links with its own previous identity: it cannot tell which one of the peer is newer.
        if (candidate.generation() != current.generation()) {
            return candidate.generation() < current.generation() ? current : replaced(current, candidate);
        }
        if (current.hasOldAddress() && !candidate.hasOldAddress()) {
            return replaced(current, candidate);
        }
        boolean isDead = deadLinks.contains(current);
        boolean isLater = candidate.begunAt() - current.readyAt() > 0;
        if (isDead || isLater) {
            deadLinks.checkOlder(current, candidate, () -> abandon(current, candidate));
        }
        if (isDead) {
            reroute(current, candidate);
            return candidate;
        }
        // The peer has lost the first link if it opens a second one much later, or after one of its own.
        long age = node.nanoTime().getAsLong() - current.readyAt();
        int order = candidate.initiator().compareTo(current.initiator());
        return age > node.options().connectTimeout().toNanos() || order < 0 || (order == 0 && isLater)
                ? candidate
                : current;
    }

    /** Closes a dead link at once, so that its exchanges fail and are repeated. */
    private void abandon(QuicLink dead, QuicLink link) {
        reroute(dead, link);
        dead.close(ErrorCode.TIMEOUT, "no answer");
    }

    private QuicLink replaced(QuicLink old, QuicLink link) {
        reroute(old, link);
        old.retire();
        return link;
    }

    private void reroute(QuicLink old, QuicLink link) {
        for (Route route : routes.values()) {
            if (route.link() == old) {
                assign(route, link);
            }
        }
    }

    @Override
    public boolean awaitsGreeting() {
        return links.stream().anyMatch(QuicLink::awaitsGreeting);
    }

    @Override
    public boolean isReplaced(QuicLink link) {
        return isReplaced(link, 0);
    }

    private boolean isReplaced(QuicLink link, int minGeneration) {
        Optional<QuicLink> other = links.stream()
                .filter(known -> known != link && known.isReady() && known.isOpen())
                .filter(known -> known.peerInstance() == link.peerInstance() && known.generation() >= minGeneration)
                .max(Comparator.comparingInt(QuicLink::generation));
        other.ifPresent(used -> replaced(link, used));
        return other.isPresent();
    }

    @Override
    public void onRevoked(ActorId actor, X509Certificate certificate) {
        // An actor that is connected has another certificate by now, and must stay a member.
        if (linksOf(actor) == 0) {
            node.seen().put(actor, certificate);
        }
    }

    /**
     * Replaces one of the links that were opened with a previous identity, beginning with the fewest attempts. Closes
     * links that have already been replaced or cannot be replaced.
     *
     * @return whether there may be more links to replace, including those whose handshake is still in progress
     */
    boolean replaceNext() {
        int current = node.contexts().generation();
        List<QuicLink> stale = links.stream()
                .filter(link -> link.isOpen() && link.generation() < current)
                .sorted(Comparator.comparingInt(QuicLink::attempts))
                .toList();
        for (QuicLink link : stale) {
            if (!link.isReady() || isReplaced(link, current)) {
                continue;
            }
            InetSocketAddress dialled = link.dialled();
            Route route = route(dialled != null ? dialled : link.peer().address());
            if (route == null
                    || (!route.isDialling() && route.canDial(node.nanoTime().getAsLong()))) {
                replace(link, route);
                break;
            }
        }
        return onClosed == null && !stale.isEmpty();
    }

    private void replace(QuicLink old, @Nullable Route route) {
        if (route == null || old.nextAttempt() > LinkRenewer.MAX_ATTEMPTS) {
            log.warn(
                    "Closing the link to {}, which could not be replaced after the certificate of this node changed",
                    old.peer());
            old.closeGracefully();
        } else {
            dial(route);
        }
    }

    /** Closes the links to revoked nodes. */
    void closeRevoked() {
        new ArrayList<>(links).forEach(QuicLink::closeIfRevoked);
    }

    private void assign(Route route, QuicLink link) {
        route.use(link);
        node.seen().put(link.peer().actorId(), link.leaf());
        linked.add(route.address());
        route.takeWaiting().forEach(message -> message.sendOn(link, node));
    }

    @Override
    public void onClosed(QuicLink link) {
        links.remove(link);
        if (link.isReady()) {
            node.counters().connections.decrementAndGet();
        } else {
            handshakeEnded(link);
            node.counters().handshakesFailed.increment();
        }
        for (Route route : new ArrayList<>(routes.values())) {
            if (route.link() == link) {
                route.use(null);
                linked.remove(route.address());
            }
        }
        if (link.hasTimedOut() && linksOf(link.peer().actorId()) > 0) {
            node.listener().onLinkReplaced(link.peer());
        }
        retryLater(link);
        routes.values().removeIf(Route::isUnused);
        completeIfClosed();
    }

    private void retryLater(QuicLink link) {
        InetSocketAddress dialled = link.dialled();
        Route route = dialled == null ? null : routes.get(dialled);
        if (route == null || (link.isReady() && !link.wasRefused())) {
            return;
        }
        if (link.ledToSelf()) {
            route.dialLedToSelf();
        }
        dialFailed(route, link.wasRefused());
    }

    private void dialFailed(Route route, boolean refused) {
        route.dialFailed(node.nanoTime().getAsLong(), refused);
        if (route.link() == null) {
            route.takeWaiting().forEach(message -> message.drop(node, "the peer is unreachable"));
        }
    }

    private void handshakeEnded(QuicLink link) {
        if (link.dialled() == null) {
            handshakes--;
        }
    }

    /**
     * Closes all links after queued messages have been sent, at the latest after a timeout. Must be called once.
     *
     * @param graceMillis timeout in milliseconds
     * @param whenClosed called when all links are closed
     */
    void close(long graceMillis, Runnable whenClosed) {
        onClosed = whenClosed;
        for (Route route : new ArrayList<>(routes.values())) {
            route.takeWaiting().forEach(message -> message.drop(node, "the transport is closed"));
        }
        new ArrayList<>(links).forEach(QuicLink::closeGracefully);
        deadline = dialSockets().first().eventLoop().schedule(this::closeAll, graceMillis, TimeUnit.MILLISECONDS);
        completeIfClosed();
    }

    private void closeAll() {
        new ArrayList<>(links).forEach(link -> link.close(ErrorCode.NORMAL, ""));
    }

    private void completeIfClosed() {
        if (onClosed != null && deadline != null && links.isEmpty() && !deadline.isCancelled()) {
            deadline.cancel(false);
            onClosed.run();
        }
    }
}
