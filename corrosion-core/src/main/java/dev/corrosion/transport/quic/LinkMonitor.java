package dev.corrosion.transport.quic;

import dev.corrosion.internal.Errors;
import dev.corrosion.internal.NodeLog;
import dev.corrosion.internal.Ticks;
import dev.corrosion.transport.Peer;
import dev.corrosion.transport.quic.socket.ChannelOperations;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicConnectionPathStats;
import io.netty.handler.codec.quic.QuicConnectionStats;
import io.netty.handler.codec.quic.QuicStreamChannel;
import io.netty.handler.codec.quic.QuicStreamType;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.ScheduledFuture;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Measures the round trip of a link, and finds out whether the peer still answers on it. Event loop only. */
final class LinkMonitor {

    /** Checks of the packet counters during the time after which a silent peer is considered lost. */
    private static final int CHECKS_PER_SILENCE = 10;

    /** Time after which a silent peer is considered lost, as a multiple of the connect timeout. */
    private static final int SILENCE_PER_CONNECT_TIMEOUT = 2;

    private static final NodeLog log = new NodeLog(LinkMonitor.class);

    private final LocalNode node;
    private final QuicChannel channel;
    private final Runnable onLost;
    private final SilenceDetector silence;
    private final long checkNanos;
    private @Nullable ScheduledFuture<?> nextCheck;
    private long receivedAtCheck;

    /** @param onLost called when the peer is considered lost */
    LinkMonitor(LocalNode node, QuicChannel channel, Runnable onLost) {
        this.node = node;
        this.channel = channel;
        this.onLost = onLost;
        Duration timeout = node.options().connectTimeout().multipliedBy(SILENCE_PER_CONNECT_TIMEOUT);
        this.silence = new SilenceDetector(timeout);
        this.checkNanos = timeout.toNanos() / CHECKS_PER_SILENCE;
    }

    void start(Peer peer) {
        measureRoundTrip(peer);
        checkLater(peer);
    }

    void stop() {
        if (nextCheck != null) {
            nextCheck.cancel(false);
        }
    }

    /**
     * Sends an exchange without a request, which the peer answers with the end of the stream. The
     * packet counters would not show a link that is dead in one direction, and Netty cannot send a PING frame.
     *
     * @return tells whether the link is open and the answer is missing
     */
    BooleanSupplier ping() {
        Future<QuicStreamChannel> opened =
                ChannelOperations.openStream(channel, QuicStreamType.BIDIRECTIONAL, new CloseOnReset());
        opened.addListener(done -> {
            if (done.isSuccess()) {
                ChannelOperations.logFailure("sending a ping", opened.getNow().shutdownOutput());
            }
        });
        return () -> opened.isSuccess() && opened.getNow().isOpen();
    }

    /** Returns the number of packets that have arrived, or -1 if the link is closed. */
    long receivedPackets() {
        QuicConnectionStats stats = stats();
        return stats == null ? -1 : stats.recv();
    }

    /** On the event loop, Netty collects the counters at once. */
    private @Nullable QuicConnectionStats stats() {
        return channel.isOpen() ? channel.collectStats().getNow() : null;
    }

    private static final class CloseOnReset extends ChannelInboundHandlerAdapter {

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            Errors.note(cause);
            ChannelOperations.logFailure("closing a stream", context.close());
        }
    }

    private void measureRoundTrip(Peer peer) {
        channel.collectPathStats(0).addListener((Future<QuicConnectionPathStats> collected) -> {
            if (collected.isSuccess()) {
                node.roundTrips()
                        .measured(
                                peer.address(),
                                Duration.ofNanos(collected.getNow().rtt()));
            } else {
                log.debug(
                        "Failed to measure the round trip to {}: {}",
                        peer.address(),
                        String.valueOf(collected.cause()));
            }
        });
    }

    private void checkLater(Peer peer) {
        long untilNext = Ticks.untilNext(checkNanos, node.nanoTime().getAsLong());
        nextCheck = channel.eventLoop().schedule(() -> check(peer), untilNext, TimeUnit.NANOSECONDS);
    }

    private void check(Peer peer) {
        QuicConnectionStats stats = stats();
        if (stats == null) {
            return;
        }
        boolean wasUnanswered = silence.isUnanswered();
        if (silence.isSilent(stats.sent(), stats.recv(), node.nanoTime().getAsLong())) {
            onLost.run();
            return;
        }
        if (silence.isUnanswered() && !wasUnanswered) {
            node.listener().onLinkSilent(peer);
        }
        if (stats.recv() != receivedAtCheck) {
            receivedAtCheck = stats.recv();
            measureRoundTrip(peer);
        }
        checkLater(peer);
    }
}
