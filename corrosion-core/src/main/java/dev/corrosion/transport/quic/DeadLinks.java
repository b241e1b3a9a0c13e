package dev.corrosion.transport.quic;

import dev.corrosion.internal.NodeLog;
import dev.corrosion.transport.Contact;
import dev.corrosion.transport.quic.socket.Probes;
import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds the links that get no answer although their peer is reachable, as after a NAT has changed a source port. The old link stays in use
 * until a new one is ready, and stays open for its exchanges as long as packets arrive on it. Event loop only.
 */
final class DeadLinks {

    /** Probes in a row that must be answered. A path that loses half of all packets passes them in one of 64 checks. */
    private static final int PROBES = 3;

    /** Pause between these probes, in which a peer that has stalled reads the packets of the link. */
    private static final Duration PAUSE = Duration.ofMillis(50);

    /** Time for which a check waits for the answer to a probe. */
    private static final Duration PROBE_TIMEOUT = Duration.ofMillis(1500);

    /** Time for which a link may be silent after a later one has opened, in addition to twice the time of that handshake. */
    private static final Duration PATIENCE = Duration.ofSeconds(1);

    private static final NodeLog log = new NodeLog(DeadLinks.class);

    private record Replacement(Route route, QuicLink link, BooleanSupplier isSilent) {}

    private final LinkTable links;
    private final Probes probes;
    private final EventLoop loop;
    private @Nullable Replacement last;

    DeadLinks(LinkTable links, Probes probes, EventLoop loop) {
        this.links = links;
        this.probes = probes;
        this.loop = loop;
    }

    /**
     * Opens another link if the address answers probes while its link stays silent. A crash or a partition thus causes no handshake, and
     * a lossy path rarely does. Only one link is replaced at a time.
     */
    void check(Route route) {
        QuicLink link = route.link();
        if (link == null || !link.isOpen() || route.isDialling()) {
            return;
        }
        probe(new Replacement(route, link, link.monitor().ping()), 1);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // a probe does not fail
    private void probe(Replacement replacement, int number) {
        probes.send(replacement.route().address(), PROBE_TIMEOUT).thenAccept(contact -> {
            if (contact != Contact.ANSWERED || !isNeeded(replacement)) {
                return;
            }
            if (number == PROBES) {
                begin(replacement);
            } else {
                after(PAUSE, () -> probe(replacement, number + 1));
            }
        });
    }

    private static boolean isNeeded(Replacement replacement) {
        return replacement.route().link() == replacement.link()
                && replacement.isSilent().getAsBoolean();
    }

    private void begin(Replacement replacement) {
        if (!isNeeded(replacement) || replacement.route().isDialling()) {
            return;
        }
        if (last != null && last.route().isDialling()) {
            after(PAUSE, () -> begin(replacement));
        } else if (links.redial(replacement.route())) {
            log.debug(
                    "Replacing the link to {}, which is silent although the peer answers",
                    replacement.link().remote());
            last = replacement;
        }
    }

    /** Returns whether a check has found a link dead, and the link has stayed silent. */
    boolean contains(QuicLink link) {
        return last != null && last.link() == link && last.isSilent().getAsBoolean();
    }

    /**
     * Checks a link after which another to the same process has opened, since either side may have found the first one dead. After an
     * outage, a full congestion window can hold back the answer for seconds. So both sides go on pinging, and any packet is a sign of life.
     */
    void checkOlder(QuicLink older, QuicLink newer, Runnable ifDead) {
        LinkMonitor monitor = older.monitor();
        Duration patience = PATIENCE.plusNanos(2 * (newer.readyAt() - newer.begunAt()));
        BooleanSupplier isSilent = monitor.ping();
        long received = monitor.receivedPackets();
        after(patience.dividedBy(2), () -> {
            if (isSilent.getAsBoolean()) {
                monitor.ping(); // so that one arrives within the patience of the peer
            }
        });
        after(patience, () -> {
            if (!isSilent.getAsBoolean() || !newer.isOpen()) {
                return;
            }
            if (monitor.receivedPackets() == received) {
                ifDead.run();
            } else {
                checkOlder(older, newer, ifDead);
            }
        });
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the task runs unless the loop has stopped
    private void after(Duration delay, Runnable task) {
        loop.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
    }
}
