package dev.corrosion.transport.quic.socket;

import dev.corrosion.internal.FailureLog;
import dev.corrosion.transport.network.AdvertisedHost;
import io.netty.channel.EventLoop;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Periodically checks the addresses of this machine, which change if a virtual IP moves, DHCP assigns another address
 * or the network starts after the application. Checks run outside the event loop, since they take milliseconds on
 * machines with many interfaces.
 */
public final class AddressMonitor {

    static final Duration INTERVAL = Duration.ofSeconds(5);

    /** Number of consecutive checks without the advertised address after which another one is advertised. */
    private static final int MAX_MISSES = 2;

    private static final Logger log = LoggerFactory.getLogger(AddressMonitor.class);

    /** Called on the event loop. */
    public interface Listener {

        /** Called after each check with the current addresses of this machine. */
        void onAddresses(List<InetAddress> present);

        /** Called when another address must be used, and again after the next check if the result fails. */
        CompletableFuture<Void> onMoved(InetAddress to);
    }

    private record Result(List<InetAddress> present, InetAddress advertised) {}

    private final AdvertisedHost host;
    private final InetAddress bound;
    private final EventLoop loop;
    private final Listener listener;
    private InetAddress advertised;
    private int misses;
    private final FailureLog failedMoves = new FailureLog(log);

    /** @param advertised address of this machine that is used at first */
    public AddressMonitor(
            AdvertisedHost host, InetAddress bound, InetAddress advertised, EventLoop loop, Listener listener) {
        this.host = host;
        this.bound = bound;
        this.advertised = advertised;
        this.loop = loop;
        this.listener = listener;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the task runs unless the loop has stopped
    public void start() {
        loop.schedule(this::checkRepeatedly, INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // both outcomes are handled
    private void checkRepeatedly() {
        check().whenComplete((done, failure) -> EventLoops.submit(loop, this::start));
    }

    /** Checks the addresses once. Completes after the listener was called. */
    public CompletableFuture<Void> check() {
        InetAddress before = advertised;
        return CompletableFuture.supplyAsync(() -> determine(before)).thenComposeAsync(this::found, loop);
    }

    private Result determine(InetAddress before) {
        List<InetAddress> present = host.network().addresses();
        return new Result(present, host.follow(before, bound, present));
    }

    private CompletableFuture<Void> found(Result result) {
        listener.onAddresses(result.present());
        InetAddress found = result.advertised();
        if (found.equals(advertised)) {
            misses = 0;
            failedMoves.succeeded();
        } else if (advertised.isLoopbackAddress() || ++misses >= MAX_MISSES) {
            return listener.onMoved(found).whenCompleteAsync((done, failure) -> moved(found, failure), loop);
        }
        return CompletableFuture.completedFuture(null);
    }

    private void moved(InetAddress to, @Nullable Throwable failure) {
        if (failure == null) {
            log.info(
                    "Using {} instead of {}, because the addresses of this machine have changed",
                    to.getHostAddress(),
                    advertised.getHostAddress());
            misses = 0;
            advertised = to;
            failedMoves.succeeded();
        } else {
            failedMoves.failed(
                    "Failed to move to {}, the new address of this machine; retrying every {} s",
                    to.getHostAddress(),
                    INTERVAL.toSeconds(),
                    failure);
        }
    }
}
