package dev.corrosion.transport.quic;

import dev.corrosion.internal.BackOff;
import dev.corrosion.transport.Contact;
import dev.corrosion.transport.quic.socket.DialSockets;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * State of an address: the link to use, the attempt to open one, or the time of the next attempt. The address may be a virtual one, behind
 * which each of the {@link DialSockets} finds another node.
 */
final class Route {

    /** Maximum number of messages that wait for a link, regardless of their size. */
    static final int MAX_WAITING = 1024;

    private static final BackOff RETRY = new BackOff(Duration.ofMillis(250), Duration.ofSeconds(5));
    private static final Duration REFUSED_RETRY = Duration.ofSeconds(15);

    private final InetSocketAddress address;
    private final int maxWaitingBytes;
    private final ArrayDeque<OutgoingMessage> waiting = new ArrayDeque<>();
    private int waitingBytes;
    private @Nullable QuicLink link;
    private boolean dialling;
    private int failures;
    private long retryAt;

    /** Number of the socket of the present or the next attempt. */
    private int socket;

    /** The sockets whose last attempt has led to this node, and those whose last attempt has found no peer. */
    private final BitSet ledToSelf = new BitSet();

    private final BitSet failed = new BitSet();
    private boolean attemptLedToSelf;

    /** What the node that was last found here advertises, and how many attempts in a row have found it. */
    private @Nullable InetSocketAddress found;

    private int timesFound;

    Route(InetSocketAddress address, int maxWaitingBytes) {
        this.address = address;
        this.maxWaitingBytes = maxWaitingBytes;
    }

    InetSocketAddress address() {
        return address;
    }

    @Nullable QuicLink link() {
        return link;
    }

    void use(@Nullable QuicLink next) {
        link = next;
        if (next != null) {
            failures = 0;
            ledToSelf.clear();
            failed.clear();
        }
    }

    boolean isDialling() {
        return dialling;
    }

    boolean canDial(long now) {
        return failures == 0 || now - retryAt >= 0;
    }

    /**
     * Gives up a link of this age if further nodes may be behind the address. Otherwise, groups of nodes that have met through one seed
     * address would never find each other. The link stays in use for the address that its peer advertises.
     */
    void expireLink(long now, Duration age) {
        if (link != null
                && !link.peer().address().equals(address)
                && mayHaveOtherNodes()
                && now - link.readyAt() > age.toNanos()) {
            link = null;
        }
    }

    private boolean mayHaveOtherNodes() {
        return found != null && !found.equals(address) && timesFound < DialSockets.COUNT;
    }

    /** Records an attempt, and returns the number of its socket. */
    int dialStarted() {
        dialling = true;
        attemptLedToSelf = false;
        return socket;
    }

    /** Records that the attempt has found a peer which advertises this address. */
    void dialEnded(InetSocketAddress advertised) {
        dialling = false;
        timesFound = advertised.equals(found) ? timesFound + 1 : 1;
        found = advertised;
        if (mayHaveOtherNodes()) {
            takeNextSocket();
        }
    }

    /** Records why the attempt is going to fail. */
    void dialLedToSelf() {
        attemptLedToSelf = true;
        timesFound = 0;
    }

    private void takeNextSocket() {
        socket = (socket + 1) % DialSockets.COUNT;
    }

    /** Returns what the answer to a probe means: this node may have given it itself, while the others behind the address are silent. */
    Contact answerer() {
        if (ledToSelf.isEmpty()) {
            return Contact.ANSWERED;
        }
        return failed.isEmpty() ? Contact.SELF : Contact.SILENT;
    }

    /** Records a failed attempt and delays the next one, longer each time. */
    void dialFailed(long now, boolean refused) {
        if (dialling && !refused) { // a node that refuses logs each source port
            ledToSelf.set(socket, attemptLedToSelf);
            failed.set(socket, !attemptLedToSelf);
            takeNextSocket();
        }
        dialling = false;
        Duration delay = refused ? REFUSED_RETRY : RETRY.after(failures);
        failures++;
        retryAt = now + delay.toNanos();
    }

    /** Queues a message until there is a link. Returns false if too much is queued. */
    boolean enqueue(OutgoingMessage message) {
        if (waiting.size() >= MAX_WAITING || (!waiting.isEmpty() && waitingBytes + message.size() > maxWaitingBytes)) {
            return false;
        }
        waiting.add(message);
        waitingBytes += message.size();
        return true;
    }

    /** Removes and returns the queued messages in order. */
    List<OutgoingMessage> takeWaiting() {
        List<OutgoingMessage> messages = new ArrayList<>(waiting);
        waiting.clear();
        waitingBytes = 0;
        return messages;
    }

    /**
     * Returns whether there is neither a link nor an attempt to open one, so that only the time of the next attempt is
     * lost if the route is removed.
     */
    boolean isIdle() {
        return link == null && !dialling;
    }

    boolean isUnused() {
        return isIdle() && failures == 0 && !mayHaveOtherNodes();
    }
}
